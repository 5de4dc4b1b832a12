import ArgumentParser
import Foundation
import Raft
import RaftExperiment
import RaftKeyValueNode
import RaftRecovery
import RaftRuntime
import RaftWire

/// `eraft admin recover`: forms a new group from the survivors of one that lost its majority.
struct RecoverCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "recover",
    abstract: "Create a new group from the survivors of one that permanently lost its quorum.",
    discussion: """
      FILES are the configurations of all nodes whose disks survive. The nodes must be stopped. The state of the \
      survivor with the most up-to-date log is copied to all of them, and they form a new group that rejects \
      members of the old one. Writes that only lost members acknowledged are lost. The command prints its plan, and \
      executes it only with --yes or after confirmation at the terminal. Old files and directories are kept. See \
      docs/guides/service/operations.md.

      Exit codes: 0 success; 1 recovery was refused, or the plan was not confirmed; 2 invalid command line or file.
      """)

  @Argument(help: "The configuration files of the surviving nodes.", completion: .file(extensions: ["yaml"]))
  var files: [String]
  @Flag(help: "Execute the plan without asking for confirmation.")
  var yes = false

  func run() async throws {
    do {
      if let interrupted = try InterruptedRecovery(at: files, format: NodeFile.self) {
        try agree(to: Render.plan(interrupted))
        try interrupted.finish()
        return try CommandOutcome(output: [Render.nextSteps(cluster: interrupted.cluster)]).deliver()
      }
      let recovery = try GroupRecovery(files: files, answers: try await answers(), format: NodeFile.self)
      try agree(to: Render.plan(recovery))
      try recovery.carryOut()
      try CommandOutcome(output: [Render.nextSteps(cluster: recovery.cluster)]).deliver()
    } catch let refusal as GroupRecoveryError {
      let code: ExitCode = if case .unusable = refusal { .unusable } else { .violation }
      try CommandOutcome(errors: ["eraft: \(refusal)"], code: code).deliver()
    } catch let problem as CommandProblem {
      try CommandOutcome(errors: ["eraft: \(problem.text)"], code: problem.code).deliver()
    }
  }

  /// Prints a plan, and throws unless it is confirmed.
  private func agree(to plan: String) throws {
    try CommandOutcome(output: [plan]).deliver()
    if yes { return }
    guard isatty(STDIN_FILENO) == 1 else {
      throw CommandProblem(text: "nothing was done: pass --yes to execute this plan")
    }
    try? FileHandle.standardOutput.write(contentsOf: Data("Type yes to execute this plan: ".utf8))
    guard readLine() == "yes" else { throw CommandProblem(text: "nothing was done") }
  }

  /// The statuses of the nodes that respond: those in the files, and the members that they report.
  private func answers() async throws -> [NodeStatus] {
    var found: [NodeID: NodeStatus] = [:]
    for file in files {
      let group: AdministeredGroup
      do {
        group = try AdministeredGroup(Survivor.configuration(in: file, format: NodeFile.self), file: file)
      } catch let refusal as GroupRecoveryError {
        throw refusal
      } catch {
        throw CommandProblem(text: "\(file): cannot query the other nodes: \(error)", code: .unusable)
      }
      for entry in await group.roster().entries where entry.isMember || entry.isInFile {
        if let status = entry.status { found[entry.node] = status }
      }
    }
    return found.values.sorted { $0.node.node < $1.node.node }
  }
}
