import RaftExperiment
import RaftExperimentEngine
import RaftNetns
import RaftTraces

/// Runs a spec with real processes.
package enum ProcessRun {
  /// Runs a spec to its end, or until `isInterrupted` returns true; no process is left. `executable` is the path of this
  /// program, `keepsFiles` leaves the processes' files in the run directory, and `begins` is given the traces.
  package static func run(
    _ spec: ExperimentSpec, directory: String, executable: String, keepsFiles: Bool, begins: (RunTraces) -> Void,
    isInterrupted: () -> Bool, progress: (RunProgress) -> Void
  ) throws -> (outcome: RunOutcome, links: LinkReport?) {
    var world: ProcessWorld?
    defer { world?.tearDown() }
    let run = try ExperimentRun(spec, directory: directory) { plan, openRecording in
      let made = try ProcessWorld(plan, executable: executable, keepsFiles: keepsFiles, openRecording: openRecording)
      world = made
      return made
    }
    begins(run.traces)
    let outcome = try run.run(isInterrupted: isInterrupted, progress: progress)
    if let reason = world?.haltReason { throw RunError(reason) }
    guard spec.record.packets else { return (outcome, nil) }
    let links = try LinkVerification.verify(run: outcome.directory)
    try links.write(to: run.traces.directory)
    return (outcome, links)
  }
}
