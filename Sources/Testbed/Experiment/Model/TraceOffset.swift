import Raft
import RaftCloud

/// Where in something that was recorded a run begins.
package enum TraceOffset: Hashable, Sendable {
  /// This long after its start.
  case fixed(TimeSpan)
  /// Where the seed says: anywhere in what repeats, and else so that the run ends within it.
  case drawn

  /// At its start.
  package static let start = TraceOffset.fixed(.zero)
}

extension ExperimentSpec {
  /// A site's series from where the run begins in it.
  ///
  /// All that is recorded takes the same share of the room that it has: a seed that begins in the middle of the recorded
  /// prices begins in the middle of the revocations of the same time, too.
  package func begin<Value>(_ series: StepSeries<Value>, at offset: TraceOffset) -> StepSeries<Value> {
    switch offset {
    case .fixed(let span): return series.shifted(by: span)
    case .drawn:
      guard let room = room(in: series), room > .zero else { return series }
      var random = RandomSource(seed: seed, stream: 0x0FF5_E7)
      return series.shifted(by: TimeSpan(nanoseconds: Int64(random.next(below: UInt64(room.nanoseconds)))))
    }
  }

  /// How much later than at its start a run may begin in a series; nil when that is over before the run is.
  func room<Value>(in series: StepSeries<Value>) -> TimeSpan? {
    if let period = series.period { return period }
    // The last step is the end of what is known.
    guard let end = series.steps.last?.at, end >= duration else { return nil }
    return end - duration
  }
}
