import Raft

extension Instant {
  /// The instant as files show it, in whole microseconds: what is counted by this follows from them to the last digit.
  package var inMicroseconds: Instant { Instant(nanoseconds: Fixed.microseconds(nanoseconds) * 1_000) }
}
