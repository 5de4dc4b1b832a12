import Raft
import RaftExperiment
import RaftTraces
import RaftWorkload

/// Where a world reports what clients did: the run's traces, and the statistics that policies observe.
package final class RunRecording {
  package let traces: RunTraces
  /// Nil in runs without epochs.
  var statistics: EpochStatistics?
  /// The operations of each epoch that was closed.
  private(set) var epochTotals: [EpochRow.Operations] = []
  /// The last epoch, until an operation ends after it. Traces round to microseconds, so an operation that ends just after
  /// the engine closed the epoch may still belong to it.
  private var closing: (end: Instant, statistics: EpochStatistics)?

  /// Creates the run directory.
  init(_ plan: RunPlan, directory: String) throws {
    let spec = plan.spec
    traces = try RunTraces(
      path: directory,
      manifest: Manifest(
        name: spec.name, world: spec.world.rawValue, seed: spec.seed, spec: spec.canonicalYAML, version: Version.current
      ),
      recorder: Recorder(
        names: plan.names, settings: try plan.recorderSettings, clock: RunClock(isSampled: spec.sampling != nil)),
      history: spec.record.history,
      initial: plan.keys, switchOrders: spec.world == .netns)
    if spec.hasEpochs { statistics = EpochStatistics(sites: spec.sites.count, objectives: spec.objectives) }
  }

  /// Records an operation, in the order in which operations end.
  package func record(_ operation: OperationRecord, group: Int) throws {
    try traces.record(operation, group: group)
    var weight: Int { traces.clock.weight(at: operation.intended.inMicroseconds) }
    if var last = closing.take(), operation.ended.inMicroseconds <= last.end {
      last.statistics.record(operation, weight: weight)
      (epochTotals[epochTotals.count - 1], closing) = (last.statistics.operations, last)
    } else {
      statistics?.record(operation, weight: weight)
    }
  }

  /// Starts the statistics of the next epoch, and returns those of the one that ends.
  func closeEpoch(at end: Instant) -> EpochStatistics? {
    guard let closed = statistics else { return nil }
    epochTotals.append(closed.operations)
    closing = (traces.clock.simulated(end).inMicroseconds, closed)
    statistics?.removeAll()
    return closed
  }

  /// Counts a command toward the load of the node that served it.
  package func count(_ command: CommandRecord) {
    statistics?.record(command, weight: traces.clock.weight(at: command.started))
  }
}
