import Foundation
import RaftBase
import RaftExperiment
import RaftExperimentEngine
import RaftNetns
import RaftProcessWorlds
import RaftTraces

/// What the captured packets of a run say of its links.
struct LinkFindings {
  /// The table of the links, with a verdict.
  var text: String
  /// What makes it say less than it seems to.
  var remarks: [String]
  /// Whether the links were not what the spec says.
  var areWrong: Bool
}

/// A run whose nodes are processes.
enum RealRun {
  /// Why this machine cannot make a world; nil when it can. Someone who may not make network namespaces gets the program again, as the
  /// root of a user namespace.
  static func refusal(of world: WorldKind) -> String? {
    guard world == .netns, let refusal = NamespaceNetwork.refusal() else { return nil }
    tryWithoutRoot()
    return "\(refusal)"
  }

  /// What this machine cannot do as a spec asks.
  static func warnings(for spec: ExperimentSpec) -> [String] { spec.machineLimitations }

  /// Runs a spec to its end; `begins` is given its traces.
  static func run(
    _ spec: ExperimentSpec, directory: String, keepsFiles: Bool, begins: (RunTraces) -> Void,
    isInterrupted: () -> Bool, progress: (RunProgress) -> Void
  ) throws -> (outcome: RunOutcome, links: LinkFindings?) {
    let (outcome, links) = try ProcessRun.run(
      spec, directory: directory, executable: CurrentExecutable.path, keepsFiles: keepsFiles, begins: begins,
      isInterrupted: isInterrupted, progress: progress)
    return (
      outcome,
      links.map {
        LinkFindings(text: CaptureRendering.text(of: $0), remarks: $0.remarks, areWrong: $0.outcome == .wrong)
      }
    )
  }

  private static func tryWithoutRoot() {
    let mark = "ERAFT_ROOTLESS"
    guard geteuid() != 0, getenv(mark) == nil else { return }
    setenv(mark, "1", 1)
    _ = replaceProcess(
      with: NamespaceNetwork.rootless([CurrentExecutable.path] + CommandLine.arguments.dropFirst()))
  }
}
