import Raft

/// What a node sent, received and worked in a window.
package struct TrafficRow: TraceRow {
  /// The window's start.
  package var start: Instant
  /// The window's end.
  package var end: Instant
  /// The node.
  package var node: String
  /// Its site.
  package var site: String
  /// Its role at the window's end.
  package var role: NodeRole
  /// What crossed its network interface.
  package var counters: TrafficCounters
  /// How busy its processor was; nil when not known.
  package var cpuBusy: Ratio?
  /// How busy its network interface was; nil when not known.
  package var nicBusy: Ratio?
  /// How busy its disk was; nil when not known.
  package var diskBusy: Ratio?
  /// Its log at the window's end.
  package var log: LogGauges
  /// How many entries its state lacks of what its group has committed; nil for nodes that are no members, and in files that
  /// do not tell.
  package var behind: Int?
  /// How many such rows this one stands for; more than 1 in the steady windows of a sampled run.
  package var weight = 1

  /// Makes a row.
  package init(
    start: Instant, end: Instant, node: String, site: String, role: NodeRole, counters: TrafficCounters,
    cpuBusy: Ratio?, nicBusy: Ratio?, diskBusy: Ratio?, log: LogGauges, behind: Int? = nil
  ) {
    self.start = start
    self.end = end
    self.node = node
    self.site = site
    self.role = role
    self.counters = counters
    self.cpuBusy = cpuBusy
    self.nicBusy = nicBusy
    self.diskBusy = diskBusy
    self.log = log
    self.behind = behind
  }

  /// The columns of `traffic.csv`.
  package static let schema = TraceSchema(
    file: .traffic, row: "a node's traffic and utilisation in a window",
    notes: """
      Rows are sorted by window, then node ID. Both peer and client messages are counted: outgoing ones in the \
      window in which they finish leaving the network card, incoming ones in the window in which they arrive.
      """,
    columns: [
      Column("start_s", .seconds, "the window's start"),
      Column("end_s", .seconds, "the window's end; the last one ends with the run"),
      Column("node", .text, "the node"),
      Column("site", .text, "its site"),
      Column("role", .word(NodeRole.self), "its role at the window's end"),
      Column("messages_out", .count, "messages sent"),
      Column("bytes_out", .count, "bytes sent"),
      Column("messages_in", .count, "messages received"),
      Column("bytes_in", .count, "bytes received"),
      Column("wan_bytes_out", .count, "bytes sent to other sites"),
      Column("local_bytes_out", .count, "bytes sent within the site"),
      Column("cpu_busy_ratio", .ratio, optional: true, "CPU utilisation in the window"),
      Column(
        "nic_busy_ratio", .ratio, optional: true,
        "egress utilisation of the network card; for real processes, computed for the card in the spec"),
      Column("disk_busy_ratio", .ratio, optional: true, "the fraction of the window spent on disk writes"),
      Column("last_index", .count, "the log's last index at the window's end"),
      Column("commit_index", .count, "the commit index at the window's end"),
      Column("applied_index", .count, "the applied index at the window's end"),
      Column(
        "behind", .count, added: true,
        "how many entries a member's applied index lags behind the highest commit index in its group"),
      .weight(at: "start_s"),
    ])

  /// Writes the fields in the order of the schema.
  package func encode(into row: inout RowEncoder) {
    row.seconds(start)
    row.seconds(end: end)
    row.text(node)
    row.text(site)
    row.word(role)
    row.count(counters.messagesOut)
    row.count(counters.bytesOut)
    row.count(counters.messagesIn)
    row.count(counters.bytesIn)
    row.count(counters.wanBytesOut)
    row.count(counters.localBytesOut)
    row.ratio(cpuBusy)
    row.ratio(nicBusy)
    row.ratio(diskBusy)
    row.count(log.last.rawValue)
    row.count(log.commit.rawValue)
    row.count(log.applied.rawValue)
    row.count(behind)
    row.count(weight)
  }

  /// Reads the fields in the order of the schema.
  package init(from row: inout RowDecoder) throws(TraceError) {
    start = try row.instant()
    end = try row.instant()
    node = try row.text()
    site = try row.text()
    role = try row.word()
    counters = TrafficCounters(
      messagesOut: try row.count(), bytesOut: try row.count(), messagesIn: try row.count(), bytesIn: try row.count(),
      wanBytesOut: try row.count(), localBytesOut: try row.count())
    cpuBusy = try row.optionalRatio()
    nicBusy = try row.optionalRatio()
    diskBusy = try row.optionalRatio()
    log = LogGauges(
      last: LogIndex(try row.unsigned()), commit: LogIndex(try row.unsigned()), applied: LogIndex(try row.unsigned()))
    behind = try row.optionalCount()
    weight = try row.optionalCount() ?? 1
  }
}

/// What crossed a node's network interface.
package struct TrafficCounters: Hashable, Sendable {
  /// Messages sent.
  package var messagesOut: Int
  /// Bytes sent.
  package var bytesOut: Int
  /// Messages received.
  package var messagesIn: Int
  /// Bytes received.
  package var bytesIn: Int
  /// Bytes sent to other sites.
  package var wanBytesOut: Int
  /// Bytes sent within the site.
  package var localBytesOut: Int

  /// Makes counters.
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

/// How far a node's log has come.
package struct LogGauges: Hashable, Sendable {
  /// The last index.
  package var last: LogIndex
  /// The commit index.
  package var commit: LogIndex
  /// The applied index.
  package var applied: LogIndex

  /// Makes gauges.
  package init(last: LogIndex, commit: LogIndex, applied: LogIndex) {
    self.last = last
    self.commit = commit
    self.applied = applied
  }
}
