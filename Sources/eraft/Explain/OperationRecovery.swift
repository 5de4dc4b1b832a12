import Raft
import RaftExperiment
import RaftExperimentEngine
import RaftSimulatedWorld
import RaftTraces
import RaftWorkload

/// Repeats the beginning of a run that has no `latency.csv`, such as one of the benchmark, to find an operation to explain.
struct OperationRecovery {
  let run: String
  let spec: ExperimentSpec

  /// Records all operations that start by `time` in another directory. Throws if the policy acts differently than in the run.
  func record(through time: Instant, in directory: String, isInterrupted: () -> Bool, progress: (RunProgress) -> Void)
    throws
  {
    var recorded = spec
    recorded.record.latencyRatio = 1
    // An interruption changes the operations in flight, and in a sampled run those may be from before a skip.
    let end =
      spec.sampling == nil ? time + spec.clients.operationDeadline + spec.clients.attemptTimeout : .distantFuture
    var now = Instant.zero
    _ = try ExperimentRun(recorded, directory: directory).run(
      isInterrupted: { now > end || isInterrupted() },
      progress: { step in
        now = .zero + step.done
        progress(step)
      })
    if isInterrupted() { throw RunError("interrupted") }
    guard try actions(in: directory, before: time) == actions(in: run, before: time) else {
      throw RunError("the replay does not match the run: its policy has changed, or is not deterministic")
    }
  }

  private func actions(in directory: String, before time: Instant) throws -> [[String?]] {
    try CSVReader<ActionRow>.readAll(path: "\(directory)/\(ActionRow.schema.file.name)").rows.filter { $0.at < time }
      .map { ["\($0.at)", $0.action, $0.target] }
  }
}
