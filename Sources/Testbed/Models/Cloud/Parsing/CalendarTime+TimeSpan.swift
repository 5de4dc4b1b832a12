import Raft
import RaftBase

extension CalendarTime {
  /// The span from `right` to `left`.
  package static func - (left: CalendarTime, right: CalendarTime) -> TimeSpan {
    TimeSpan(nanoseconds: left.nanoseconds - right.nanoseconds)
  }
}
