import Raft
import RaftExperiment
import RaftKeyValue
import RaftKeyValueNode
import RaftRuntime
import RaftWire

extension Render {
  /// The status of all nodes as a table; the last two columns are the leader's view of the members.
  static func table(_ roster: GroupRoster) -> String {
    var table = TextTable([
      .right("node"), .left("role"), .left("part"), .left("site"), .right("term"), .right("leader"), .right("last"),
      .right("commit"), .right("applied"), .right("snapshot"), .right("behind"), .left("sent"),
    ])
    let leader = roster.leader
    for entry in roster.current {
      let node = entry.node
      let isOutside = entry.place.role.isMember && !entry.isMember && roster.configuration != nil
      guard let status = entry.status else {
        table.add(
          ["\(node.rawValue)", "", isOutside ? "not a member" : "does not respond"] + repeatElement("", count: 7)
            + lag(of: node, by: leader))
        continue
      }
      table.add(
        [
          "\(node.rawValue)", "\(entry.place.role)", part(of: status, isOutside: isOutside), status.node.site,
          "\(status.term.rawValue)",
          status.leader.map { "\($0.rawValue)" } ?? "none", "\(status.lastIndex.rawValue)",
          "\(status.commitIndex.rawValue)", "\(status.appliedIndex.rawValue)", "\(status.snapshotIndex.rawValue)",
        ] + lag(of: node, by: leader))
    }
    return table.text
  }

  /// How many entries a member lags by, and its replication state, according to the leader; empty for other nodes.
  private static func lag(of node: NodeID, by leader: NodeStatus?) -> [String] {
    guard let leader, let member = leader.members.first(where: { $0.node == node }), node != leader.node.node else {
      return ["", ""]
    }
    let way =
      switch member.sending {
      case _ where !member.isActive: "silent"
      case nil: ""
      case .probing: "probing"
      case .replicating: "replicating"
      case .snapshot(let received, let size): "snapshot, \(megabytes(received)) of \(megabytes(size)) MB"
      }
    return ["\(leader.lastIndex - member.match)", way]
  }

  private static func megabytes(_ bytes: UInt64) -> String { "\(bytes / 1_000_000).\(bytes / 100_000 % 10)" }

  private static func part(of status: NodeStatus, isOutside: Bool) -> String {
    if let fault = status.fault { return "stopped: \(fault)" }
    if status.isRemoved { return "removed" }
    if isOutside { return "not a member" }
    let priority = status.priority.flatMap { $0 == RaftNode.defaultPriority ? nil : ", priority \($0)" }
    let witness = status.configuration?.isWitness(status.node.node) == true ? ", witness" : ""
    return status.part.word + witness + (priority ?? "") + (status.isRetiring ? ", leaving" : "")
  }

  /// The configuration in a leader's status, as the membership commands print it.
  static func configuration(of status: NodeStatus) -> String {
    status.configuration.map { "configuration: \(text($0))" } ?? "done"
  }

  /// The line on fault tolerance; nil stands for a group without a leader.
  static func text(_ tolerance: FaultTolerance?) -> String {
    guard let tolerance else { return "fault tolerance: none, since no leader responds" }
    let figure =
      tolerance.failures.map { "\($0) more voter\($0 == 1 ? "" : "s") may fail" } ?? "none, the group cannot commit"
    let others = tolerance.ineffective.map { "\($0.rawValue)" }.joined(separator: " ")
    return "fault tolerance: \(figure)"
      + (others.isEmpty ? "" : " (down, unreachable, behind or out of disk space: \(others))")
  }

  /// A configuration in words.
  static func text(_ configuration: Configuration) -> String {
    func list(_ nodes: [NodeID]) -> String { nodes.map { "\($0.rawValue)" }.joined(separator: " ") }
    var text = "voters \(list(configuration.voters))"
    if configuration.isJoint { text += ", outgoing voters \(list(configuration.outgoing))" }
    if !configuration.learners.isEmpty { text += ", learners \(list(configuration.learners))" }
    if !configuration.witnesses.isEmpty { text += ", witnesses \(list(configuration.witnesses))" }
    if let size = configuration.commitQuorum.voters { text += ", commit quorum \(size)" }
    return text
  }
}
