import ArgumentParser
import Foundation
import RaftBase
import RaftExperiment
import RaftProcessWorlds

/// `eraft machines`: lists and terminates what earlier runs have left with their providers.
struct MachinesCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "machines",
    abstract: "List and terminate the machines that runs have left.",
    discussion: """
      It asks the provider of every run on this computer that is in progress or did not end cleanly, and sees only \
      machines with eraft's tags and your user name. A machine is abandoned if its run has ended or its deadline has \
      passed. See docs/guides/providers.md. Exit codes: 0 success; 1 a provider failed, so machines may be left; 2 invalid \
      spec or command line.
      """
  )

  @Argument(
    help: "Also ask this spec's provider, for the runs of other computers.",
    completion: .file(extensions: ["yaml", "yml"]), transform: { try BuiltInSpecs.installed.path(of: $0) })
  var spec: String?

  @Option(help: ArgumentHelp("A file that replaces the spec's hosts key.", valueName: "file"), completion: .file())
  var hosts: String?

  @Flag(help: "Terminate the abandoned machines.")
  var reap = false

  @Option(
    name: .customLong("run"),
    help: ArgumentHelp("Treat this run of another computer as abandoned. Can be repeated.", valueName: "id"))
  var runs: [String] = []

  func validate() throws {
    if spec == nil, hosts != nil || !runs.isEmpty { throw ValidationError("--hosts and --run require a spec") }
  }

  func run() throws {
    var other: ProviderScope?
    if let spec {
      do {
        other = ProviderScope(try SpecLoader.load(path: spec, hosts: hosts).spec)
      } catch {
        return try CommandOutcome(errors: error.problems.map(\.description), code: .unusable).deliver()
      }
      guard other != nil else {
        return try CommandOutcome(errors: ["\(spec): hosts.provider: found none, expected a provider"], code: .unusable)
          .deliver()
      }
    }
    let survey = MachineSurvey(other: other, reaps: reap, givingUp: runs, executable: CurrentExecutable.path)
    try CommandOutcome(
      output: survey.findings.isEmpty && !survey.problems.isEmpty ? [] : lines(survey.findings),
      errors: survey.problems.map { "eraft: \($0)" }, code: survey.problems.isEmpty ? .success : .violation
    ).deliver()
  }

  private func lines(_ findings: [MachineSurvey.Finding]) -> [String] {
    guard !findings.isEmpty else { return ["no machine is running"] }
    var table = TextTable(["provider", "machine", "run", "site", "deadline", "status"].map(TextTable.Column.left))
    for found in findings {
      let deadline = found.deadline.map(ISO8601DateFormatter().string) ?? ""
      table.add([found.provider, found.id, found.run, found.site ?? "", deadline, found.status.rawValue])
    }
    let needsReaping = !reap && findings.contains { $0.status == .abandoned }
    return [table.text] + (needsReaping ? ["Add --reap to terminate the abandoned machines."] : [])
  }
}
