import RaftExperiment
import RaftTraces
import RaftWorkload

/// Where a world reports what clients did: the run's traces, and the statistics that policies observe.
package final class RunRecording {
  package let traces: RunTraces
  /// Nil in runs without epochs.
  var statistics: EpochStatistics?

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
    statistics?.record(operation, weight: traces.clock.weight(at: operation.intended.inMicroseconds))
  }

  /// Counts a command toward the load of the node that served it.
  package func count(_ command: CommandRecord) {
    statistics?.record(command, weight: traces.clock.weight(at: command.started))
  }
}
