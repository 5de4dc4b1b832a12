import Raft
import RaftExperiment
import RaftTraces
import RaftWorkload

/// The operations of each epoch, for `epochs.csv`.
///
/// An operation counts in the epoch in which it ends. Those of a steady window count in every epoch that the window stands for,
/// in proportion to the overlap.
struct EpochLedger {
  private struct Window {
    let simulated: Range<Instant>
    /// The span that the window stands for, on the run's clock.
    let span: Range<Instant>
    var tally = ReadWriteTally()

    /// How many repetitions of the window have elapsed by an instant.
    func repetitions(until instant: Instant) -> Double {
      let elapsed = min(max(instant, span.lowerBound), span.upperBound) - span.lowerBound
      let length = simulated.upperBound - simulated.lowerBound
      let parts = Int128(elapsed.nanoseconds) * Int128(OperationTally.parts) / Int128(length.nanoseconds)
      return Double(parts) / Double(OperationTally.parts)
    }
  }

  private let clock: RunClock
  private let objectives: SLOSpec
  private let length: TimeSpan
  private let loadEnd: Instant
  /// How long after its intended start an operation may end.
  private let horizon: TimeSpan
  /// The epochs whose counts are final.
  private var settled: [EpochRow.Operations] = []
  /// The epochs that wait for the operations of a window, by number.
  private var pending: [Int: ReadWriteTally] = [:]
  private var current = (number: 0, tally: ReadWriteTally())
  private var windows: [Window] = []

  init(_ spec: ExperimentSpec, clock: RunClock, horizon: TimeSpan) {
    (self.clock, self.horizon) = (clock, horizon)
    (objectives, length, loadEnd) = (spec.objectives, spec.epochLength, .zero + spec.duration)
  }

  mutating func addWindow(_ simulated: Range<Instant>) {
    windows.append(
      Window(simulated: simulated, span: clock.run(simulated.lowerBound)..<clock.run(simulated.upperBound)))
  }

  /// Records an operation, in the order in which operations end.
  mutating func record(_ operation: OperationRecord) {
    let intended = operation.intended.inMicroseconds
    if let index = windows.lastIndex(where: { $0.simulated.lowerBound <= intended }),
      intended < windows[index].simulated.upperBound
    {
      return windows[index].tally.record(operation, objectives: objectives)
    }
    let ended = clock.run(end: operation.ended.inMicroseconds)
    guard ended <= loadEnd.inMicroseconds else { return }
    if ended > end(of: current.number) {
      pending[current.number] = current.tally
      current.tally = ReadWriteTally()
      while ended > end(of: current.number) { current.number += 1 }
      finalizeEpochs(before: current.number, completeUntil: operation.ended - horizon)
    }
    current.tally.record(operation, objectives: objectives)
  }

  /// The operations of the first `count` epochs, at the end of the run.
  mutating func finish(count: Int) -> [EpochRow.Operations] {
    pending[current.number] = current.tally
    finalizeEpochs(before: count, completeUntil: .distantFuture)
    return settled
  }

  private func end(of epoch: Int) -> Instant { (Instant.zero + length * Int64(epoch + 1)).inMicroseconds }

  /// All operations that were meant to start before `complete`, in simulated time, have ended.
  private mutating func finalizeEpochs(before epoch: Int, completeUntil complete: Instant) {
    while settled.count < epoch {
      let (start, end) = (end(of: settled.count - 1), end(of: settled.count))
      let overlapping = windows.prefix { $0.span.lowerBound < end }
      if let last = overlapping.last, last.simulated.upperBound > complete { return }
      var tally = pending.removeValue(forKey: settled.count) ?? ReadWriteTally()
      for window in overlapping {
        tally.add(window.tally, times: window.repetitions(until: end) - window.repetitions(until: start))
      }
      settled.append(EpochRow.Operations(tally))
      windows.removeAll { $0.span.upperBound <= end }
    }
  }
}

extension EpochRow.Operations {
  fileprivate init(_ tally: ReadWriteTally) {
    self.init()
    let (reads, writes) = (tally.reads, tally.writes)
    offered = Int(tally.offered.rounded())
    (ok, good) = (Int((reads.ok + writes.ok).rounded()), Int((reads.good + writes.good).rounded()))
    (readP50, readP95) = (reads.latencies.percentile(perMille: 500), reads.latencies.percentile(perMille: 950))
    (writeP50, writeP95) = (writes.latencies.percentile(perMille: 500), writes.latencies.percentile(perMille: 950))
  }
}
