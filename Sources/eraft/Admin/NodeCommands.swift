import ArgumentParser
import Raft
import RaftExperiment
import RaftKeyValue
import RaftKeyValueNode
import RaftRuntime
import RaftWire

/// `eraft admin snapshot`: a member takes a snapshot now.
struct SnapshotCommand: GroupCommand {
  static let configuration = CommandConfiguration(
    commandName: "snapshot", abstract: "Make a member take a snapshot now.")

  @OptionGroup var options: AdminOptions
  @Argument(help: "The member's node ID.")
  var node: UInt32

  func outcome(_ group: AdministeredGroup) async throws -> CommandOutcome {
    try await group.carryOut(.takeSnapshot, by: group.known(NodeID(node)), called: "snapshot")
    return CommandOutcome(output: ["node \(node) is taking a snapshot"])
  }
}

/// `eraft admin hire`: announces a secretary or an observer to the group.
struct HireCommand: GroupCommand {
  static let configuration = CommandConfiguration(
    commandName: "hire", abstract: "Announce the address of a running secretary or observer to the group.",
    discussion: """
      Fails unless the node and a member respond. A fleet node that knows one member discovers the others by itself; this \
      command checks that it runs, and skips the discovery.
      """)

  @OptionGroup var options: AdminOptions
  @OptionGroup var newcomer: NewcomerOptions
  @Flag(help: "The node is an observer, not a secretary. Optional: the node reports its role and site.")
  var observer = false

  func outcome(_ group: AdministeredGroup) async throws -> CommandOutcome {
    let node = try await group.hire(newcomer.known(role: observer ? .observer : .secretary, in: group))
    return CommandOutcome(output: ["the nodes know node \(node.node.rawValue) at \(node.address)"])
  }
}

/// `eraft admin dismiss`: retires a secretary or an observer.
struct DismissCommand: GroupCommand {
  static let configuration = CommandConfiguration(
    commandName: "dismiss", abstract: "Make a secretary or an observer hand over its work.")

  @OptionGroup var options: AdminOptions
  @OptionGroup var target: TargetOptions

  func outcome(_ group: AdministeredGroup) async throws -> CommandOutcome {
    try await group.carryOut(.retire, by: target.known(in: group), called: "dismissal")
    return CommandOutcome(output: ["node \(target.node) is handing over its work"])
  }
}

/// `eraft admin notice`: sends a node a termination notice for its machine.
struct NoticeCommand: GroupCommand {
  static let configuration = CommandConfiguration(
    commandName: "notice", abstract: "Send a node a termination notice for its machine.")

  @OptionGroup var options: AdminOptions
  @OptionGroup var target: TargetOptions
  @Option(help: "The seconds until termination. An observer serves until 5 s before it.")
  var seconds: UInt32 = 120

  func outcome(_ group: AdministeredGroup) async throws -> CommandOutcome {
    let notice = InterruptionNotice(action: .terminate, timeLeft: .seconds(Int64(seconds)))
    try await group.carryOut(.interrupt(notice), by: target.known(in: group), called: "notice")
    return CommandOutcome(output: ["node \(target.node) received the termination notice"])
  }
}

/// `eraft admin stop`: shuts a node down gracefully.
struct StopCommand: GroupCommand {
  static let configuration = CommandConfiguration(commandName: "stop", abstract: "Stop a node gracefully.")

  @OptionGroup var options: AdminOptions
  @OptionGroup var target: TargetOptions

  func outcome(_ group: AdministeredGroup) async throws -> CommandOutcome {
    try await group.carryOut(.stop, by: target.known(in: group), called: "stop")
    return CommandOutcome(output: ["node \(target.node) stops"])
  }
}
