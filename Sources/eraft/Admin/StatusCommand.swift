import ArgumentParser
import Raft
import RaftExperiment
import RaftKeyValue
import RaftKeyValueNode
import RaftRuntime
import RaftWire

/// `eraft admin status`: shows the status of all nodes.
struct StatusCommand: GroupCommand {
  static let configuration = CommandConfiguration(
    commandName: "status",
    abstract:
      "Show the group's members, secretaries and observers, their replication progress, and its fault tolerance.")

  @OptionGroup var options: AdminOptions

  func outcome(_ group: AdministeredGroup) async throws -> CommandOutcome {
    let roster = await group.roster()
    var lines = [Render.table(roster)]
    for entry in roster.entries {
      if let trouble = entry.status?.diskTrouble { lines.append("node \(entry.node.rawValue): \(trouble)") }
    }
    if let leader = roster.leader {
      lines.append(Render.configuration(of: leader))
      if leader.isWitnessFull {
        lines.append(
          "writes are rejected, since a witness's log is full: restart or replace the full voter that is behind")
      }
      let fleet = leader.fleet.map { "\($0.node.rawValue) (serves \($0.serves)\($0.isRetiring ? ", leaving" : ""))" }
      if !fleet.isEmpty { lines.append("active secretaries: \(fleet.joined(separator: ", "))") }
    }
    if roster.configuration != nil { lines.append(Render.text(try await group.faultTolerance(given: roster))) }
    let absent = roster.absentFleet.map { "\($0.place.role) \($0.node.rawValue)" }
    if !absent.isEmpty { lines.append("stopped or unreachable: \(absent.joined(separator: ", "))") }
    let answers = roster.entries.contains { $0.status != nil }
    return CommandOutcome(output: lines, code: answers ? .success : .unusable)
  }
}
