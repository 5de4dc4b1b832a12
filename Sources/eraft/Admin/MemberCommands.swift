import ArgumentParser
import Raft
import RaftBase
import RaftExperiment
import RaftKeyValue
import RaftKeyValueNode
import RaftRuntime
import RaftWire

/// `eraft admin add`: adds a voter or a learner.
struct AddCommand: GroupCommand {
  static let configuration = CommandConfiguration(
    commandName: "add",
    abstract: "Add a member: as a learner first, and as a voter once it has caught up.",
    discussion: """
      The node must be running, with a file from `eraft admin new-node`: one that does not list it under `nodes`. \
      Catch-up has no overall time limit. The node is removed if it makes no progress for 30 s, or on Ctrl-C.
      """)

  @OptionGroup var options: AdminOptions
  @OptionGroup var newcomer: NewcomerOptions
  @Flag(help: "Do not promote the learner.")
  var learner = false
  @Flag(help: "Add a witness: it stores the log but no state, and serves no client.")
  var witness = false

  func outcome(_ group: AdministeredGroup) async throws -> CommandOutcome {
    var node = try newcomer.known(role: learner ? .learner : .voter, in: group)
    node.isWitness = witness
    return CommandOutcome(try await stoppable { [node] in try await group.add(node, asVoter: !learner) })
  }
}

/// `eraft admin promote`: promotes a learner to a voter.
struct PromoteCommand: GroupCommand {
  static let configuration = CommandConfiguration(
    commandName: "promote", abstract: "Promote a learner that has caught up to voter.")

  @OptionGroup var options: AdminOptions
  @Argument(help: "The node's number.")
  var node: UInt32

  func outcome(_ group: AdministeredGroup) async throws -> CommandOutcome {
    CommandOutcome(try await group.promote(NodeID(node)))
  }
}

/// `eraft admin remove`: removes a member.
struct RemoveCommand: GroupCommand {
  static let configuration = CommandConfiguration(
    commandName: "remove", abstract: "Remove a member; its machine may be switched off afterwards.",
    discussion: """
      A leader transfers leadership first. The command succeeds when a quorum of the remaining voters knows of the \
      removal, and is rejected if no such quorum is reachable. The removed node stops serving clients.
      """)

  @OptionGroup var options: AdminOptions
  @Argument(help: "The node's number.")
  var node: UInt32
  @Flag(help: "Remove it even if no quorum of the remaining voters is reachable.")
  var force = false
  @Option(
    help: ArgumentHelp(
      "Keep a voter if fewer than this many would remain. By default, the other voters that the command finds at its start.",
      valueName: "count"))
  var minVoters: UInt16?

  func outcome(_ group: AdministeredGroup) async throws -> CommandOutcome {
    CommandOutcome(try await group.remove(NodeID(node), isForced: force, minimumVoters: minVoters.map(Int.init)))
  }
}

/// `eraft admin replace`: replaces a voter with a new one.
struct ReplaceCommand: GroupCommand {
  static let configuration = CommandConfiguration(
    commandName: "replace", abstract: "Replace a voter, alive or dead, with a new node.",
    discussion: """
      The new node must be running, as for `eraft admin add`. It catches up as a learner, and then takes over the old \
      voter's vote in one change. The old machine may be shut down when the command has succeeded.
      """)

  @OptionGroup var options: AdminOptions
  @Argument(help: "The ID of the voter to replace.")
  var old: UInt32
  @OptionGroup var newcomer: NewcomerOptions
  @Flag(inversion: .prefixedNo, help: "Whether the new node is a witness; by default, if the old one is.")
  var witness: Bool?

  func outcome(_ group: AdministeredGroup) async throws -> CommandOutcome {
    let (old, node) = (NodeID(old), try newcomer.known(role: .voter, in: group))
    return CommandOutcome(try await stoppable { try await group.replace(old, with: node, asWitness: witness) })
  }
}

/// `eraft admin transfer`: transfers leadership to another voter.
struct TransferCommand: GroupCommand {
  static let configuration = CommandConfiguration(
    commandName: "transfer", abstract: "Transfer leadership to another voter.")

  @OptionGroup var options: AdminOptions
  @Argument(help: "The voter's number.")
  var node: UInt32

  func outcome(_ group: AdministeredGroup) async throws -> CommandOutcome {
    let leader = try await group.leader()
    guard leader.node.node != NodeID(node) else { return CommandOutcome(output: ["node \(node) leads already"]) }
    let term = try await group.transfer(to: NodeID(node))
    return CommandOutcome(output: ["node \(node) leads in term \(term)"])
  }
}

/// `eraft admin priority`: sets a member's priority as leader.
struct PriorityCommand: GroupCommand {
  static let configuration = CommandConfiguration(
    commandName: "priority", abstract: "Set a member's priority as leader, until it restarts.",
    discussion:
      "Leadership moves to the healthy voter with the highest priority. To keep the value, set `priority` in the node's file."
  )

  @OptionGroup var options: AdminOptions
  @Argument(help: "The member's number.")
  var node: UInt32
  @Argument(help: "From 0 to 255; nodes start with 1. A voter with 0 leads only until another can.")
  var priority: UInt8

  func outcome(_ group: AdministeredGroup) async throws -> CommandOutcome {
    try await group.setPriority(priority, of: NodeID(node))
    return CommandOutcome(output: [
      "node \(node) has priority \(priority) until it restarts; set `priority` in its file to keep it"
    ])
  }
}

/// `eraft admin commit-quorum`: sets how many voters commit a write.
struct CommitQuorumCommand: GroupCommand {
  static let configuration = CommandConfiguration(
    commandName: "commit-quorum", abstract: "Set how many voters must store a write.",
    discussion: """
      With 2 of 5, a write waits only for the nearest voter, but an election needs 4, so the group survives one failure \
      instead of two.
      """)

  @OptionGroup var options: AdminOptions
  @Argument(help: "A number of voters from 2, or `majority`.", transform: CommitQuorum.argument)
  var size: CommitQuorum

  func outcome(_ group: AdministeredGroup) async throws -> CommandOutcome {
    CommandOutcome(try await group.setCommitQuorum(size))
  }
}

extension CommitQuorum {
  @Sendable static func argument(_ text: String) throws -> CommitQuorum {
    guard let quorum = CommitQuorum(text) else {
      throw ValidationError(
        "expected majority, or a number from 2: with 1, a single lost disk would lose acknowledged writes")
    }
    return quorum
  }
}

extension GroupCommand {
  /// Runs an operation that Ctrl-C cancels cleanly.
  fileprivate func stoppable<Value: Sendable>(_ work: @escaping @Sendable () async throws -> Value) async throws
    -> Value
  {
    let interruption = Interruption()
    let work = Task { try await work() }
    let watch = Task {
      while !interruption.wasAsked { try await Task.sleep(for: .milliseconds(100)) }
      work.cancel()
    }
    defer { watch.cancel() }
    do { return try await work.value } catch let problem as GroupProblem { throw problem } catch {
      guard interruption.wasAsked else { throw error }
      throw CommandProblem(text: "interrupted before the group was changed")
    }
  }
}

extension CommandOutcome {
  fileprivate init(_ result: AdministeredGroup.ChangeResult) {
    self.init(output: ["configuration: \(Render.text(result.configuration))"])
    if !result.isConfirmed {
      errors.append(
        "eraft: warning: no quorum of these voters has confirmed the change; the group is down unless one is reachable"
      )
    }
  }
}
