import Raft
import RaftKeyValue
import RaftNodeConfig
import RaftReplica
import RaftWire

/// What clients that speak RESP ask of the node.
extension NodeHost {
  /// Executes an operation here, or passes it on to the leader when only that can and the node is set to.
  func execute(_ operation: Operation, _ consistency: ReadConsistency, for address: ClientAddress, at now: Instant) {
    let request = ClientRequest(sessionless: operation, consistency: consistency)
    guard configuration.writes == .forward, let leader = leaderToAsk(for: request) else {
      return take(request, from: address, at: now)
    }
    pass(request, to: leader, for: address, at: now)
  }

  /// Executes a request of a client that speaks frames. An observer passes writes on as it does for clients of RESP; members
  /// name the leader, whom such a client then asks itself.
  func execute(_ request: ClientRequest, for address: ClientAddress, at now: Instant) {
    if rejectIfCardIsOverloaded(request, from: address) { return }
    guard case .observer = process, !isLeaving, configuration.writes == .forward, let leader = leaderToAsk(for: request)
    else { return take(request, from: address, at: now) }
    pass(request, to: leader, for: address, at: now)
  }

  /// The leader that a request must go to; nil when this node can answer, or knows no leader.
  func leaderToAsk(for request: ClientRequest) -> NodeID? {
    switch process {
    case .member(let server):
      guard server.pointee.node.role != .leader else { return nil }
      if request.operation.isRead, request.consistency != .linearizable || configuration.followerReads { return nil }
      return server.pointee.node.leader
    case .observer(let server): return request.operation.isRead ? nil : server.pointee.node.leader
    case .secretary(let server): return server.pointee.node.leader
    }
  }

  /// What a server's answer means to a client of RESP.
  func completion(_ outcome: ClientReply.Outcome) -> RequestOutcome {
    RequestOutcome(outcome, member: { self.clientEndpoint(of: $0) }, group: { _ in nil })
  }

  private func clientEndpoint(of node: NodeID) -> ClientEndpoint? {
    peers[node]?.clients.map { ClientEndpoint(host: $0.host, port: $0.port) }
  }

  /// Answers a question about the node.
  func answer(_ question: HostQuestion) -> RequestOutcome {
    switch question {
    case .clientList:
      .text(
        Array(
          addresses.endpoints.compactMap { endpoint -> String? in
            guard case .resp(let client) = endpoint else { return nil }
            return client.line + "\n"
          }.joined().utf8))
    case .information(let sections): .text(Array(information(sections).utf8))
    case .role: .role(servedRole)
    }
  }

  private var servedRole: ServedRole {
    let status = status
    return ServedRole(
      takesWrites: takesWrites, leader: status.leader.flatMap(clientEndpoint),
      offset: Int64(clamping: status.appliedIndex.rawValue))
  }

  /// Whether clients may send their writes here: the node leads, or passes them on. It is a master then, whatever its part in
  /// the group is.
  private var takesWrites: Bool { configuration.writes == .forward || isLeading }

  private func information(_ sections: [String]) -> String {
    func wants(_ section: String) -> Bool {
      sections.isEmpty || sections.contains { [section, "all", "default", "everything"].contains($0) }
    }
    let status = status
    var lines: [String] = []
    if wants("server") {
      lines += [
        "# Server", "redis_version:\(ReplyWriter.likeRedis)", "redis_mode:standalone", "server_name:eraft",
        "run_id:\(configuration.cluster)-\(introduction.node.rawValue)",
        "tcp_port:\(configuration.clients?.port ?? 0)", "",
      ]
    }
    if wants("clients") { lines += ["# Clients", "connected_clients:\(addresses.count)", ""] }
    if wants("replication") {
      lines += [
        "# Replication", "role:\(takesWrites ? "master" : "slave")",
      ]
      if !takesWrites {
        // Clients look for the master where a replica says that it is.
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
        "# Stats", "total_commands_processed:\(metrics.operations)", "raft_turns:\(metrics.turns)",
        "raft_forwarded:\(metrics.forwarded)", "",
      ]
    }
    return lines.joined(separator: "\r\n")
  }
}
