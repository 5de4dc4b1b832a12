import ArgumentParser
import Foundation
import Logging
import Raft
import RaftBase
import RaftExperiment
import RaftKeyValueNode
import RaftNodeHarness
import RaftRuntime
import RaftStorage

/// `eraft node`: runs a node of a real group until it is told to stop.
struct NodeCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "node",
    abstract: "Run one node of a real group.",
    discussion: """
      The configuration file sets the node's identity, its own and its peers' addresses, and its settings; `eraft \
      admin new` and `new-node` write such files; see docs/reference/service/node-files.md. \
      Once the node is listening, it prints its addresses as one \
      line of JSON on standard output. It logs to standard error.

      A member's first start needs --create, which initialises its directory. Never recreate a lost directory under \
      the same node ID: the member would forget its votes and acknowledgements.

      SIGTERM and Ctrl-C stop the node gracefully; a leader transfers leadership first. SIGUSR1 is a termination \
      notice for the machine. Exit codes: 0 stopped on request; 1 the node failed; 2 the file or the directory is \
      invalid. A directory that peers reject, such as a restored disk image, is marked and stays rejected.
      """
  )

  @Option(help: ArgumentHelp("The node's configuration.", valueName: "file"), completion: .file(extensions: ["yaml"]))
  var config: String

  @Flag(help: "Initialise the member's directory if it does not exist, for its first start.")
  var create = false

  @Option(help: "The log level: trace, debug, info, notice, warning, error or critical.")
  var logLevel: Logger.Level = .info

  #if Mutants
    @Option(help: .hidden)
    var mutant: StorageMutant?
  #endif
  @Flag(help: .hidden)
  var driven = false
  @Flag(help: .hidden)
  var reportApplied = false

  func run() async throws {
    let configuration: NodeConfiguration
    do {
      configuration = try NodeFile.load(path: config)
    } catch {
      try CommandOutcome(errors: error.problems.map(\.description), code: .unusable).deliver()
      return
    }
    ProcessHeap.growInLargeSteps()
    var log = Logger(label: "eraft.n\(configuration.node.rawValue)") { StreamLogHandler.standardError(label: $0) }
    log.logLevel = logLevel
    if driven {
      await DrivenNode(configuration, creates: create, reportsApplied: reportApplied, log: log).run()
      return
    }
    var service = NodeService(configuration, creates: create, log: log, makeShaper: NodeShaper.make) { node in
      CommandOutcome.line(Self.readyLine(configuration, node))
    }
    #if Mutants
      service.mutant = mutant
    #endif
    do {
      try await service.run()
    } catch let refusal as NodeStartError {
      try CommandOutcome(errors: ["\(config): \(refusal)"], code: .unusable).deliver()
    } catch {
      try CommandOutcome(errors: ["eraft: \(ErrorText.message(error))"], code: .violation).deliver()
    }
  }

  private static func readyLine(_ configuration: NodeConfiguration, _ node: RunningNode) -> String {
    func quoted(_ address: NetworkAddress?) -> String { address.map { "\"\($0)\"" } ?? "null" }
    return "{\"ready\":true,\"node\":\(configuration.node.rawValue),\"listen\":\(quoted(node.address)),"
      + "\"clients\":\(quoted(node.clients)),\"status\":\(quoted(node.status))}"
  }
}

extension Logger.Level: @retroactive ExpressibleByArgument {}

#if Mutants
  extension StorageMutant: ExpressibleByArgument {}
#endif

extension CommandOutcome {
  /// Prints a line immediately, while the command is still running.
  static func line(_ text: String) {
    try? FileHandle.standardOutput.write(contentsOf: Data((text + "\n").utf8))
  }
}
