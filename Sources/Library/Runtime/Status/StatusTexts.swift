import Raft
import RaftNodeConfig
import RaftReplica
import RaftStorage
import RaftWire

/// The texts of the status page.
extension NodeHost {
  /// The metrics in the Prometheus text format.
  func metricsText() -> String {
    let status = replica.status
    var text = MetricsText()
    text.begin("eraft_node_info", .gauge, "The node's identity; always 1.")
    text.sample(
      "eraft_node_info",
      [
        ("node", "\(introduction.node.rawValue)"), ("role", "\(introduction.role)"), ("site", introduction.site),
        ("part", status.part.word),
      ], 1)
    text.single("eraft_term", .gauge, "The node's current term.", status.term.rawValue)
    text.single("eraft_is_leader", .gauge, "1 if the node is the leader.", status.part == .leader ? 1 : 0)
    text.single("eraft_removed", .gauge, "1 if the node was removed from the group.", isRemoved ? 1 : 0)
    text.single("eraft_log_last_index", .gauge, "The index of the last log entry.", status.lastIndex.rawValue)
    text.single("eraft_log_first_index", .gauge, "The first log index after compaction.", status.firstIndex.rawValue)
    text.single("eraft_commit_index", .gauge, "The commit index.", status.commitIndex.rawValue)
    text.single("eraft_applied_index", .gauge, "The index of the last applied entry.", status.appliedIndex.rawValue)
    text.single("eraft_snapshot_index", .gauge, "The last index in the latest snapshot.", status.snapshotIndex.rawValue)
    text.begin(
      "eraft_member_behind_entries", .gauge,
      "A member's replication lag in entries, as seen by this leader.")
    for member in status.members {
      let behind = status.lastIndex - member.match
      text.sample("eraft_member_behind_entries", [("member", "\(member.node.rawValue)")], behind)
    }
    text.single("eraft_turns_total", .counter, "Server turns (batches of input) processed.", metrics.turns)
    text.single(
      "eraft_busy_polls_total", .counter, "Event loop polls made instead of sleeping.", metrics.polls)
    text.begin(
      "eraft_loop_longest_turn_seconds", .gauge,
      "The longest turn, during which the node reads no input, in the last one to two minutes.")
    text.sample("eraft_loop_longest_turn_seconds", [], metrics.longestTurn.value.seconds)
    text.single("eraft_operations_total", .counter, "Client operations executed.", metrics.operations)
    text.single("eraft_disk_writes_total", .counter, "Writes submitted to the log.", metrics.writes)
    text.single("eraft_log_bytes_total", .counter, "Bytes of entries submitted to the log.", metrics.logBytes)
    text.single("eraft_disk_syncs_total", .counter, "Log fsyncs completed.", metrics.durableReports)
    text.single(
      "eraft_disk_nearly_full", .gauge,
      "1 if only the disk reserve is free: the node leads only if no other can, and then rejects writes.",
      storage.diskWatch.space.isAmple ? 0 : 1)
    text.single(
      "eraft_disk_stalled", .gauge,
      "1 if no write has completed for several election timeouts: the node does not lead.",
      storage.diskCondition == .stalled ? 1 : 0)
    text.single("eraft_role_changes_total", .counter, "Role changes.", metrics.roleChanges)
    text.single("eraft_notices_total", .counter, "Interruption notices.", metrics.notices)
    text.single(
      "eraft_copies_refused_total", .counter,
      "Processes rejected for running on a copy of a member's data directory.", metrics.copiesRefused)
    text.single("eraft_forwarded_total", .counter, "Requests forwarded to the leader.", metrics.forwarded)
    text.single(
      "eraft_unknown_receivers_total", .counter, "Messages for nodes with no known address.", metrics.unknownReceivers)
    text.single(
      "eraft_misaddressed_total", .counter, "Messages with a wrong sender or receiver.", metrics.misaddressed)
    text.single("eraft_late_replies_total", .counter, "Replies for closed connections.", metrics.lateReplies)
    text.single("eraft_clients", .gauge, "Open client connections.", clients.addresses.count)
    if configuration.group.raft.readLeases != nil { readLeaseMetrics(&text) }
    peerMetrics(&text)
    return text.text
  }

  private func readLeaseMetrics(_ text: inout MetricsText) {
    let (isHeld, reads) = replica.readLease
    text.single("eraft_read_lease_held", .gauge, "1 if the node holds a read lease.", isHeld ? 1 : 0)
    text.single("eraft_read_lease_reads_total", .counter, "Reads served under a read lease.", reads.served)
    text.single(
      "eraft_read_lease_eligible_reads_total", .counter, "Reads that needed a lease or the leader.", reads.eligible)
    text.single("eraft_read_lease_conflicts_total", .counter, "Reads that waited for a write.", reads.conflicts)
    text.single(
      "eraft_read_lease_holders", .gauge, "The holders that this leader's writes wait for.",
      replica.member?.leaseHolders.count ?? 0)
  }

  private func peerMetrics(_ text: inout MetricsText) {
    let links = peers.links.sorted { $0.node < $1.node }
    func each(_ name: String, _ kind: MetricsText.Kind, _ help: String, _ value: (PeerLink) -> UInt64) {
      text.begin(name, kind, help)
      for link in links { text.sample(name, [("peer", "\(link.node.rawValue)")], value(link)) }
    }
    each("eraft_peer_up", .gauge, "1 if the peer is connected.") { $0.isUp ? 1 : 0 }
    each("eraft_peer_sent_bytes_total", .counter, "Bytes sent.") { $0.counters.bytesOut }
    each("eraft_peer_sent_frames_total", .counter, "Frames sent.") { $0.counters.framesOut }
    each("eraft_peer_received_bytes_total", .counter, "Bytes received.") { $0.counters.bytesIn }
    each("eraft_peer_received_frames_total", .counter, "Frames received.") { $0.counters.framesIn }
    each("eraft_peer_dropped_frames_total", .counter, "Frames dropped: peer disconnected or send queue full.") {
      $0.counters.dropped
    }
    text.begin("eraft_peer_round_trip_seconds", .gauge, "The round-trip time of the last ping.")
    for link in links {
      guard let roundTrip = link.counters.roundTrip else { continue }
      text.sample("eraft_peer_round_trip_seconds", [("peer", "\(link.node.rawValue)")], roundTrip.seconds)
    }
  }

  /// The status as JSON.
  func statusText() -> String {
    let status = replica.status
    func ids(_ nodes: [NodeID]) -> String { "[" + nodes.map { "\($0.rawValue)" }.joined(separator: ",") + "]" }
    var fields = [
      "\"node\":\(introduction.node.rawValue)", "\"role\":\"\(introduction.role)\"", "\"part\":\"\(status.part.word)\"",
      "\"site\":\"\(introduction.site)\"", "\"cluster\":\"\(configuration.cluster)\"",
      "\"term\":\(status.term.rawValue)",
      "\"leader\":\(status.leader.map { "\($0.rawValue)" } ?? "null")", "\"first_index\":\(status.firstIndex.rawValue)",
      "\"last_index\":\(status.lastIndex.rawValue)", "\"commit_index\":\(status.commitIndex.rawValue)",
      "\"applied_index\":\(status.appliedIndex.rawValue)", "\"snapshot_index\":\(status.snapshotIndex.rawValue)",
      "\"clients\":\(clients.addresses.count)", "\"leaving\":\(isLeaving)", "\"removed\":\(isRemoved)",
      "\"disk_trouble\":\(status.diskTrouble.map { "\"\($0)\"" } ?? "null")",
    ]
    if let configuration = status.configuration {
      fields.append("\"voters\":\(ids(configuration.voters))")
      fields.append("\"outgoing_voters\":\(ids(configuration.outgoing))")
      fields.append("\"learners\":\(ids(configuration.learners))")
    }
    if configuration.group.raft.readLeases != nil {
      fields.append("\"lease_holders\":\(ids(replica.member?.leaseHolders ?? []))")
      let (isHeld, reads) = replica.readLease
      let share = reads.eligible > 0 ? "\(min(1, Double(reads.served) / Double(reads.eligible)))" : "null"
      fields += ["\"holds_lease\":\(isHeld)", "\"local_read_share\":\(share)"]
    }
    if configuration.group.relay.followers { fields.append("\"relays\":\(ids(replica.member?.followerRelays ?? []))") }
    let connected = peers.links.filter(\.isUp).map(\.node).sorted()
    fields.append("\"connected\":\(ids(connected))")
    return "{" + fields.joined(separator: ",") + "}\n"
  }
}

extension Responder {
  /// The role's name.
  package var word: String {
    switch self {
    case .member(.follower): "follower"
    case .member(.preCandidate): "pre-candidate"
    case .member(.candidate): "candidate"
    case .member(.leader): "leader"
    case .secretary: "secretary"
    case .observer: "observer"
    }
  }
}
