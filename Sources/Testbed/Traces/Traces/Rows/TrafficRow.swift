import Raft
import RaftBase

/// A node's traffic and utilisation in a window.
package struct TrafficRow: TraceRow {
  package var start = Instant.zero
  package var end = Instant.zero
  package var node = ""
  package var site = ""
  package var role = NodeRole.voter
  package var counters = TrafficCounters()
  package var cpuBusy: Ratio?
  package var nicBusy: Ratio?
  package var diskBusy: Ratio?
  package var log = LogGauges(last: .zero, commit: .zero, applied: .zero)
  package var behind: Int?
  package var weight = 1
  package var relay: String?
  package var feedSource: String?
  package var leaseGrantor: String?
  package var wanReplySite: String?

  package static var blank: Self { Self() }

  package static let schema = TraceSchema(
    Self.self, file: .traffic, row: "a node's traffic and utilisation in a window",
    notes: """
      Rows are sorted by window, then node ID. Both peer and client messages are counted: outgoing ones in the \
      window in which they finish leaving the network card, incoming ones in the window in which they arrive.
      """)

  package mutating func columns(_ column: inout some ColumnVisitor & ~Copyable) {
    column("start_s", &start, .simulated, "the window's start")
    column("end_s", &end, .simulatedEnd, "the window's end; the last one ends with the run")
    column("node", &node, "the node")
    column("site", &site, "its site")
    column("role", &role, "its role at the window's end")
    column("messages_out", &counters.messagesOut, "messages sent")
    column("bytes_out", &counters.bytesOut, "bytes sent")
    column("messages_in", &counters.messagesIn, "messages received")
    column("bytes_in", &counters.bytesIn, "bytes received")
    column("wan_bytes_out", &counters.wanBytesOut, "bytes sent to other sites")
    column("local_bytes_out", &counters.localBytesOut, "bytes sent within the site")
    column("cpu_busy_ratio", &cpuBusy, .ratio, "CPU utilisation in the window")
    column(
      "nic_busy_ratio", &nicBusy, .ratio,
      "egress utilisation of the network card; for real processes, computed for the card in the spec")
    column("disk_busy_ratio", &diskBusy, .ratio, "the fraction of the window spent on disk writes")
    column("last_index", &log.last, "the log's last index at the window's end")
    column("commit_index", &log.commit, "the commit index at the window's end")
    column("applied_index", &log.applied, "the applied index at the window's end")
    column(
      "behind", &behind, added: true,
      "how many entries a member's applied index lags behind the highest commit index in its group")
    column.weight(&weight, at: "start_s")
    column("wan_request_bytes", &counters.wanRequestBytes, added: true, "bytes received from clients at other sites")
    column("local_request_bytes", &counters.localRequestBytes, added: true, "bytes received from clients at its site")
    column(
      "relay", &relay, added: true, "the secretary or member that relays the leader's entries to it at the window's end"
    )
    column("feed_source", &feedSource, added: true, "the node that feeds an observer at the window's end")
    column(
      "lease_grantor", &leaseGrantor, added: true, "the leader from which it holds a read lease at the window's end")
    column(
      "wan_reply_bytes", &counters.wanReplyBytes, added: true, "the part of `wan_bytes_out` that is replies to clients")
    column("wan_reply_site", &wanReplySite, added: true, "the site whose clients got the largest share of those")
    column(
      "wan_snapshot_bytes", &counters.wanSnapshotBytes, added: true,
      "the part of `wan_bytes_out` that is snapshots; empty for real processes")
  }
}

/// The counters of a node's network interface.
package struct TrafficCounters: Hashable, Sendable {
  package var messagesOut: Int
  package var bytesOut: Int
  package var messagesIn: Int
  package var bytesIn: Int
  package var wanBytesOut: Int
  package var localBytesOut: Int
  /// Nil before format 4.
  package var wanRequestBytes: Int?
  package var localRequestBytes: Int?
  /// Nil before format 6.
  package var wanReplyBytes: Int?
  package var wanReplySite: SiteID?
  package var wanSnapshotBytes: Int?

  package init(
    messagesOut: Int = 0, bytesOut: Int = 0, messagesIn: Int = 0, bytesIn: Int = 0, wanBytesOut: Int = 0,
    localBytesOut: Int = 0
  ) {
    self.messagesOut = messagesOut
    self.bytesOut = bytesOut
    self.messagesIn = messagesIn
    self.bytesIn = bytesIn
    self.wanBytesOut = wanBytesOut
    self.localBytesOut = localBytesOut
  }
}

/// Who relays to whom, who feeds whom, and who holds a read lease from whom, by the receiving node.
package struct Topology: Sendable {
  package var feedSources: [NodeID: NodeID] = [:]
  private(set) var relays: [NodeID: NodeID] = [:]
  private(set) var leaseGrantors: [NodeID: NodeID] = [:]

  package init() {}

  package mutating func add(leader: NodeID, relays: [NodeID: NodeID], leaseHolders: [NodeID]) {
    self.relays.merge(relays) { $1 }
    for holder in leaseHolders { leaseGrantors[holder] = leader }
  }
}

/// A node's log indexes.
package struct LogGauges: Hashable, Sendable {
  package var last: LogIndex
  package var commit: LogIndex
  package var applied: LogIndex

  package init(last: LogIndex, commit: LogIndex, applied: LogIndex) {
    self.last = last
    self.commit = commit
    self.applied = applied
  }
}
