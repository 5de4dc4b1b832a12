import ArgumentParser
import Raft
import RaftBase
import RaftExperiment
import RaftKeyValueNode
import RaftRuntime
import RaftWire

/// `eraft admin`: shows the status of a real group's nodes, and changes its membership.
struct AdminCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "admin",
    abstract: "Show a real group's status, and change its members.",
    discussion: """
      --config names the configuration of any node of the group, which gives the cluster ID and the nodes to contact \
      first. Members that joined later or moved are discovered through the nodes that respond. With TLS, \
      admin.pem and admin.key are read from the directory of the node's certificate. Exit codes: 0 success; 1 rejected or \
      timed out; 2 invalid command line or file, or no node responds.
      """,
    subcommands: [
      NewGroupCommand.self, NewNodeCommand.self, StatusCommand.self, AddCommand.self, PromoteCommand.self,
      RemoveCommand.self,
      ReplaceCommand.self, TransferCommand.self, PriorityCommand.self, CommitQuorumCommand.self,
      SnapshotCommand.self, HireCommand.self, DismissCommand.self, NoticeCommand.self, StopCommand.self,
      BackupCommand.self, RestoreCommand.self, RecoverCommand.self,
    ],
    defaultSubcommand: StatusCommand.self
  )
}

/// The options that all `eraft admin` commands share.
struct AdminOptions: ParsableArguments {
  @Option(
    help: ArgumentHelp("The configuration of any node of the group.", valueName: "file"),
    completion: .file(extensions: ["yaml"]))
  var config: String

  /// The group that the file describes.
  func group() throws -> AdministeredGroup {
    do {
      let configuration = try NodeFile.load(path: config)
      try configuration.checkIsolation()
      return try AdministeredGroup(configuration, file: config)
    } catch let refusal as SpecError {
      try CommandOutcome(errors: refusal.problems.map(\.description), code: .unusable).deliver()
    } catch {
      try CommandOutcome(errors: ["\(config): \(ErrorText.message(error))"], code: .unusable).deliver()
    }
    throw ExitCode.unusable
  }
}

/// An `eraft admin` command that runs against a group and prints its outcome.
protocol GroupCommand: AsyncParsableCommand {
  var options: AdminOptions { get }
  func outcome(_ group: AdministeredGroup) async throws -> CommandOutcome
}

extension GroupCommand {
  func run() async throws {
    let group = try options.group()
    do {
      try await outcome(group).deliver()
    } catch let error as AdministrationError {
      try CommandOutcome(errors: ["eraft: \(error)"], code: .unusable).deliver()
    } catch let problem as GroupProblem {
      try CommandOutcome(errors: ["eraft: \(problem)"], code: problem.isOfNoUse ? .unusable : .violation).deliver()
    } catch let problem as CommandProblem {
      try CommandOutcome(errors: ["eraft: \(problem.text)"], code: problem.code).deliver()
    }
  }
}
