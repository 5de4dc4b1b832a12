import ArgumentParser
import RaftExperiment

/// `eraft adapter NAME`: the command of a built-in adapter, which is part of the analysis.
struct AdapterCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "adapter", abstract: "Run a built-in adapter; see docs/guides/adapters.md.", shouldDisplay: false)

  @Argument(help: "One of \(AdapterPlan.bundled.joined(separator: ", ")).")
  var name: String

  func run() throws {
    guard AdapterPlan.bundled.contains(name) else { throw ValidationError("there is no built-in adapter \(name)") }
    let problem = Analysis.installed.map {
      "eraft: \($0.command[0]): " + replaceProcess(with: $0.command + ["adapter", name])
    }
    try CommandOutcome(errors: [problem ?? Analysis.refusal], code: .unusable).deliver()
  }
}
