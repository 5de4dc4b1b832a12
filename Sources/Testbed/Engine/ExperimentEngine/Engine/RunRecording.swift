import Raft
import RaftExperiment
import RaftTraces
import RaftWorkload

/// The sink for a world's client operations. It feeds the run's traces, and the statistics that policies observe.
package final class RunRecording {
  package let traces: RunTraces
  /// Nil in runs without a policy.
  var statistics: ClientStatistics?
  /// Nil in runs without epochs.
  var epochs: EpochLedger?
  /// Nil unless the run is sampled.
  package var transfer: TransferSample?

  /// Creates the run directory.
  init(_ plan: RunPlan, directory: String) throws {
    let spec = plan.spec
    var settings = try plan.recorderSettings
    if plan.weights.isWeighted {
      settings.weights = .init(read: plan.weights.read, write: plan.weights.write, resolution: plan.weights.resolution)
    }
    let stored = StoredSpec(spec)
    traces = try RunTraces(
      path: directory,
      manifest: Manifest(
        name: spec.name, world: spec.world.rawValue, seed: spec.seed, spec: stored.yaml, version: Version.current
      ),
      recorder: Recorder(
        names: plan.names, settings: settings, clock: RunClock(isSampled: spec.sampling != nil)),
      history: spec.record.history,
      initial: plan.keys, switchCommands: spec.world == .netns, stops: spec.stopsInstances)
    if spec.policy.choice != .none {
      statistics = ClientStatistics(sites: spec.sites.count, objectives: spec.objectives)
    }
    if spec.hasEpochs { epochs = EpochLedger(spec, clock: traces.clock, horizon: settings.horizon) }
    if spec.sampling != nil { transfer = TransferSample(sites: spec.sites.count) }
    try traces.directory.store(stored.inputs)
  }

  /// Records an operation, in the order in which operations end.
  package func record(_ operation: OperationRecord, group: Int) throws {
    try traces.record(operation, group: group)
    statistics?.record(operation)
    epochs?.record(operation)
  }

  /// Counts a command toward the load of the node that served it.
  package func count(_ command: CommandRecord) { statistics?.record(command) }

  /// Assigns a weight to a span of simulated time, which must begin after everything recorded so far.
  package func beginSteadyWindow(_ span: Range<Instant>, weight: Int) {
    traces.recorder.beginSteadyWindow(from: span.lowerBound, to: span.upperBound, weight: weight)
    epochs?.addWindow(span)
  }
}
