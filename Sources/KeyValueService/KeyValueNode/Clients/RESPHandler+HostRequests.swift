import Raft
import RaftKeyValue
import RaftNodeConfig
import RaftRESP
import RaftRuntime
import RaftWire

/// The commands that query the node rather than the store.
extension RESPHandler {
  func clientEndpoint(of node: NodeID) -> ClientEndpoint? {
    host.peers[node]?.clients.map { ClientEndpoint(host: $0.host, port: $0.port) }
  }

  /// Handles a query about the node.
  func answer(_ question: HostRequest) -> RequestOutcome {
    switch question {
    case .clientList:
      .text(
        Array(
          host.clients.addresses.endpoints.compactMap { endpoint -> String? in
            guard case .service(let client as RESPHandler) = endpoint else { return nil }
            return client.line + "\n"
          }.joined().utf8))
    case .information(let sections): .text(Array(information(sections).utf8))
    case .role: .role(servedRole)
    }
  }

  private var servedRole: ServedRole {
    let status = host.replica.status
    return ServedRole(
      takesWrites: takesWrites, leader: status.leader.flatMap(clientEndpoint),
      offset: Int64(clamping: status.appliedIndex.rawValue))
  }

  /// Whether clients may send writes here, because the node is the leader or forwards them. It then reports itself as a
  /// master, whatever its Raft role.
  private var takesWrites: Bool { !host.isRemoved && (host.configuration.writes == .forward || host.isLeading) }

  private func information(_ sections: [String]) -> String {
    func wants(_ section: String) -> Bool {
      sections.isEmpty || sections.contains { [section, "all", "default", "everything"].contains($0) }
    }
    let status = host.replica.status
    var lines: [String] = []
    if wants("server") {
      lines += [
        "# Server", "redis_version:\(ReplyWriter.likeRedis)", "redis_mode:standalone", "server_name:eraft",
        "run_id:\(host.configuration.cluster)-\(host.introduction.node.rawValue)",
        "tcp_port:\(host.configuration.clients?.port ?? 0)", "",
      ]
    }
    if wants("clients") { lines += ["# Clients", "connected_clients:\(host.clients.addresses.count)", ""] }
    if wants("replication") {
      lines += [
        "# Replication", "role:\(takesWrites ? "master" : "slave")",
      ]
      if !takesWrites {
        // Clients connect to the master at the address that a replica reports.
        let leader = status.leader.flatMap(clientEndpoint)
        lines += [
          "master_host:\(leader?.host ?? "")", "master_port:\(leader?.port ?? 0)",
          "master_link_status:\(leader == nil ? "down" : "up")",
        ]
      }
      lines += [
        "connected_slaves:0",
        "raft_part:\(status.part.word)",
        "raft_term:\(status.term.rawValue)", "raft_leader:\(status.leader.map { "\($0.rawValue)" } ?? "none")",
        "raft_commit_index:\(status.commitIndex.rawValue)", "raft_applied_index:\(status.appliedIndex.rawValue)", "",
      ]
    }
    if wants("stats") {
      lines += [
        "# Stats", "total_commands_processed:\(host.metrics.operations)", "raft_turns:\(host.metrics.turns)",
        "raft_forwarded:\(host.metrics.forwarded)", "",
      ]
    }
    return lines.joined(separator: "\r\n")
  }
}
