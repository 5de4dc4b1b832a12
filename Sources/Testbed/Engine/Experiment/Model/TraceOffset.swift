import Raft
import RaftCloud

/// The offset into a recorded trace at which a run starts.
package enum TraceOffset: Hashable, Sendable {
  /// A fixed time after the start of the trace.
  case fixed(TimeSpan)
  /// Drawn from the seed: anywhere in a repeating trace, otherwise early enough for the run to end within the trace.
  case drawn

  /// The start of the trace.
  package static let start = TraceOffset.fixed(.zero)
}

extension ExperimentSpec {
  /// A site's series, shifted to the offset at which the run starts.
  ///
  /// A drawn offset is the same fraction of every trace's available range: a seed that starts in the middle of the
  /// recorded prices also starts in the middle of the revocations recorded over the same period.
  package func begin<Value>(_ series: StepSeries<Value>, at offset: TraceOffset) -> StepSeries<Value> {
    switch offset {
    case .fixed(let span): return series.shifted(by: span)
    case .drawn:
      guard let room = room(in: series), room > .zero else { return series }
      var random = RandomSource(seed: seed, stream: 0x0FF5_E7)
      return series.shifted(by: TimeSpan(nanoseconds: Int64(random.next(below: UInt64(room.nanoseconds)))))
    }
  }

  /// The largest start offset into a series; nil if the series is shorter than the run.
  func room<Value>(in series: StepSeries<Value>) -> TimeSpan? {
    if let period = series.period { return period }
    // The last step marks the end of the recording.
    guard let end = series.steps.last?.at, end >= duration else { return nil }
    return end - duration
  }
}
