import Raft

/// A line item of a run's bill: an instance's lifetime, its disk, its surplus CPU credits, or the data that one site sent to another.
package struct CostRow: TraceRow {
  package enum Kind: String, Hashable, Sendable, WordField {
    /// An instance, from its launch to its end.
    case instance
    /// Data sent from one site to another.
    case transfer
    /// The volume of a voter or learner, for the lifetime of its instance.
    case disk
    /// The CPU time that a burstable instance used beyond its baseline.
    case credits
  }

  package var kind = Kind.instance
  package var item = ""
  package var role: NodeRole?
  package var site = ""
  package var detail = ""
  package var market: String?
  package var start: Instant?
  package var end: Instant?
  package var endedBy: String?
  package var billed: TimeSpan?
  package var bytes: Int?
  /// In billionths of a US dollar.
  package var cost: Int64 = 0
  package var zone: String?
  package var crossZoneBytes: Int?

  /// Makes a line for an instance.
  package init(
    instance: String, role: NodeRole, site: String, type: String, market: String, start: Instant, end: Instant,
    endedBy: String, billed: TimeSpan, cost: Int64, zone: String? = nil
  ) {
    kind = .instance
    item = instance
    self.role = role
    self.site = site
    detail = type
    self.market = market
    self.start = start
    self.end = end
    self.endedBy = endedBy
    self.billed = billed
    self.zone = zone
    self.cost = cost
  }

  /// Makes a line for the disk of an instance.
  package init(diskOf instance: String, site: String, gibibytes: Int, billed: TimeSpan, cost: Int64) {
    kind = .disk
    item = instance
    self.site = site
    detail = "\(gibibytes)GiB"
    self.billed = billed
    self.cost = cost
  }

  /// Makes a line for the surplus CPU credits of an instance.
  package init(creditsOf instance: String, site: String, cpuTime: TimeSpan, cost: Int64) {
    kind = .credits
    item = instance
    self.site = site
    billed = cpuTime
    self.cost = cost
  }

  /// Makes a line for data transfer.
  package init(from source: String, to destination: String, bytes: Int, crossZoneBytes: Int? = nil, cost: Int64) {
    kind = .transfer
    item = "\(source)>\(destination)"
    site = source
    detail = destination
    self.bytes = bytes
    self.crossZoneBytes = crossZoneBytes
    self.cost = cost
  }

  private init() {}

  package static var blank: Self { Self() }

  package static let schema = TraceSchema(
    Self.self, file: .cost,
    row: "a line item of the bill: one instance's lifetime, disk or surplus CPU credits, or the data that one site "
      + "sent to another",
    notes: """
      Instances come first, in request order, then their disks, then their credits, then transfers by source and \
      destination. The bill is the sum of all rows. Disks and client requests are billed from format 4 on, and \
      credits from format 5 on.
      """)

  package mutating func columns(_ column: inout some ColumnVisitor & ~Copyable) {
    column("kind", &kind, "the type of line item")
    column("item", &item, "the node on the instance, or `from>to`")
    column("role", &role, "the instance's role")
    column("site", &site, "the instance's site, or the source site")
    column("detail", &detail, "the instance type, the disk's size, or the destination site")
    column("market", &market, "`on-demand` or `spot`")
    column("start_s", &start, .runClock, "when billing started")
    column("end_s", &end, .runClock, "when billing ended")
    column("ended_by", &endedBy, "`user`, `provider` or `end-of-run`")
    column("billed_s", &billed, .seconds, "the billed time; for credits, CPU time")
    column("bytes", &bytes, "the bytes sent by nodes and clients")
    column("cost_usd", &cost, .nanoUSD, "the cost")
    column("zone", &zone, added: true, "the instance's availability zone; empty at a site without zones")
    column("cross_zone_bytes", &crossZoneBytes, added: true, "for traffic within a site, the billed cross-zone bytes")
  }
}
