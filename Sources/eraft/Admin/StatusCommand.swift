import ArgumentParser
import Raft
import RaftExperiment
import RaftKeyValue
import RaftKeyValueNode
import RaftRuntime
import RaftWire

/// `eraft admin status`: how all nodes stand.
struct StatusCommand: GroupCommand {
  static let configuration = CommandConfiguration(
    commandName: "status", abstract: "Show the group's leader and each node's replication progress.")

  @OptionGroup var options: AdminOptions

  func outcome(_ group: AdministeredGroup) async throws -> CommandOutcome {
    let statuses = await group.roll()
    var lines = [Render.table(statuses)]
    for (node, status) in statuses {
      if let trouble = status?.diskTrouble { lines.append("node \(node.rawValue): \(trouble)") }
    }
    if let leader = statuses.compactMap(\.status).first(where: { $0.part == .leader }) {
      lines.append(Render.configuration(of: leader))
      let fleet = leader.fleet.map { "\($0.node.rawValue) (serves \($0.serves)\($0.isRetiring ? ", leaving" : ""))" }
      if !fleet.isEmpty { lines.append("active secretaries: \(fleet.joined(separator: ", "))") }
    }
    let answers = statuses.contains { $0.status != nil }
    return CommandOutcome(output: lines, code: answers ? .success : .unusable)
  }
}
