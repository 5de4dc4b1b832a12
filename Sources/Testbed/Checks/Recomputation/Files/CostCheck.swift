import RaftTraces

/// `cost.csv`: an instance costs the sum of the prices of its billed seconds, a transfer costs its bytes times the
/// tariff between the two regions, and a site's bytes are those that its nodes and clients sent. Every node had an
/// instance.
enum CostCheck {
  /// `nodes` lists all nodes that ever existed. If `prices` is nil, only the billed time of instances is checked.
  static func check(path: String, traffic: String, nodes: [String], prices: Prices?, stops: Stops, _ facts: RunFacts)
    throws
  {
    guard let billing = facts.billing else { return try FieldReader(path: path).expectEnd(by: "costs: none") }
    let rows = try FieldReader(path: path)
    var sent = try SentBytes(path: traffic, facts)
    var disks = DiskCheck(billing)
    var credits = try CreditCheck(traffic: traffic, billing, facts)
    var (lastPair, hasDisks, hasCredits) = (-1, false, false)
    var billed: [String: (rows: Int, running: Int64)] = [:]
    while try rows.next() {
      switch try rows.text("kind") {
      case "instance":
        try rows.require(lastPair < 0, "kind", "transfer", by: "the order of the file")
        try rows.require(!hasDisks && !hasCredits, "kind", "disk, credits or transfer", by: "the order of the file")
        try checkInstance(rows, billing, prices, facts)
        // An instance has a row for each time that it ran, but one disk and one balance of credits.
        let item = try rows.text("item")
        billed[item, default: (0, 0)].rows += 1
        billed[item]?.running += try rows.number("end_s") - rows.number("start_s")
        guard let (count, running) = billed[item], count > stops[item].count(where: \.isLaunched) else { break }
        try disks.addInstance(rows, microseconds: stops[item].reduce(running) { $0 + $1.end - $1.start })
        try credits.addInstance(rows, running: running)
      case "disk":
        try rows.require(lastPair < 0, "kind", "transfer", by: "the order of the file")
        try rows.require(!hasCredits, "kind", "credits or transfer", by: "the order of the file")
        try disks.check(rows)
        hasDisks = true
      case "credits":
        try rows.require(lastPair < 0, "kind", "transfer", by: "the order of the file")
        try credits.check(rows)
        hasCredits = true
      case "transfer":
        lastPair = try checkTransfer(rows, billing, after: lastPair, facts)
        try sent.subtractBilled(rows)
      default: throw rows.mistake(try rows.column("kind"), expected: "instance | transfer | disk | credits")
      }
    }
    try disks.finish(rows)
    try credits.finish(rows)
    try sent.finish(rows)
    if let missing = nodes.first(where: { billed[$0] == nil && !facts.guests.contains($0) }) {
      throw Difference(
        file: rows.file, line: rows.line, column: "item", found: "the end of the file",
        expected: "an instance for \(missing)", source: "membership.csv")
    }
  }

  private static func checkInstance(
    _ rows: FieldReader, _ billing: RunFacts.Billing, _ prices: Prices?, _ facts: RunFacts
  ) throws {
    try rows.expect("bytes", nil, by: "kind")
    let life = try Life(rows, facts)
    let zones = billing.zones[life.item.site] ?? []
    try rows.require(zones.contains(life.item.zone), "zone", "a zone of \(life.item.site)", by: "the spec")
    try rows.expect("cross_zone_bytes", nil, by: "kind")
    try rows.expect("billed_s", life.billedSeconds(billing) * 1_000_000, by: "start_s, end_s and costs.billing")
    guard let prices else { return }
    guard let series = prices.series(of: life.item) else {
      throw try rows.difference("detail", expected: "something with a price", by: "prices.csv")
    }
    var sum: Int128 = 0
    life.forEachBilledSecond(billing, series) { _, price in sum += Int128(price) }
    try rows.expect("cost_usd", Decimals.quotient(sum, times: 1, by: 3_600), by: "prices.csv")
  }

  /// Returns the index of the pair of sites, by source and destination.
  private static func checkTransfer(
    _ rows: FieldReader, _ billing: RunFacts.Billing, after last: Int, _ facts: RunFacts
  ) throws -> Int {
    let (source, destination) = (try rows.text("site"), try rows.text("detail"))
    guard let from = facts.sites.firstIndex(of: source) else {
      throw try rows.difference("site", expected: "a site", by: "the spec")
    }
    guard let to = facts.sites.firstIndex(of: destination) else {
      throw try rows.difference("detail", expected: "a site", by: "the spec")
    }
    for column in ["start_s", "end_s", "billed_s"] { try rows.expect(column, nil, by: "kind") }
    let pair = from * facts.sites.count + to
    try rows.require(pair > last, "site", "sources and destinations in the order of sites", by: "the order of the file")
    try rows.expect("item", text: "\(source)>\(destination)", by: "site and detail")
    guard let cost = TransferPrices.cost(of: try billedBytes(rows, billing), from: source, to: destination, billing)
    else {
      throw try rows.difference("site", expected: "a region with a tariff", by: "the tariff")
    }
    try rows.expect("cost_usd", cost, by: "bytes and the tariff")
    return pair
  }

  /// All bytes between sites are billed; within a site, those between its zones.
  private static func billedBytes(_ rows: FieldReader, _ billing: RunFacts.Billing) throws -> Int64 {
    let (site, bytes) = (try rows.text("site"), try rows.number("bytes"))
    let isWithinSite = try rows.text("detail") == site
    try rows.expect("zone", text: "", by: "kind")
    guard isWithinSite else {
      try rows.expect("cross_zone_bytes", nil, by: "site and detail")
      return bytes
    }
    let crossing = try rows.number("cross_zone_bytes")
    let most = billing.zones[site, default: []].count > 1 ? bytes : 0
    try rows.require(crossing >= 0 && crossing <= most, "cross_zone_bytes", "at most \(most)", by: "bytes and zones")
    return crossing
  }
}

/// What each site's nodes sent to other sites and within their own, by `traffic.csv`, and what they received from
/// clients. The file does not say which other site a request came from, so the bill's sources only have to add up.
private struct SentBytes {
  private let sites: [String]
  /// By site, weighted.
  private var elsewhere: [Int128]
  private var within: [Int128]
  /// By destination: the requests from other sites, and the bytes billed.
  private var requests: [Int128]
  private var billedTo: [Int128]
  private static let raw = "traffic.csv"

  init(path: String, _ facts: RunFacts) throws {
    sites = facts.sites
    elsewhere = sites.map { _ in 0 }
    (within, requests, billedTo) = (elsewhere, elsewhere, elsewhere)
    let rows = try FieldReader(path: path)
    while try rows.next() {
      guard let site = sites.firstIndex(of: try rows.text("site")) else {
        throw rows.mistake(try rows.column("site"), expected: "a site of the spec")
      }
      let weight = Int128(facts.time.weight(at: facts.time.simulated(try rows.number("start_s"))))
      elsewhere[site] += Int128(try rows.number("wan_bytes_out")) * weight
      within[site] += Int128(try rows.number("local_bytes_out")) * weight
      requests[site] += Int128(try rows.number("wan_request_bytes")) * weight
      within[site] += Int128(try rows.number("local_request_bytes")) * weight
    }
  }

  /// Subtracts the bytes of a row of `cost.csv`. No row may bill more than was sent.
  mutating func subtractBilled(_ rows: FieldReader) throws {
    let site = sites.firstIndex(of: try rows.text("site")) ?? 0
    let bytes = Int128(try rows.number("bytes"))
    if try rows.text("site") == rows.text("detail") {
      try rows.expect("bytes", Int64(clamping: within[site]), by: Self.raw)
      within[site] = 0
    } else {
      let most = elsewhere[site] + requests.reduce(0, +) - requests[site]
      try rows.require(bytes <= most, "bytes", "at most \(most)", by: Self.raw)
      elsewhere[site] -= bytes
      billedTo[sites.firstIndex(of: try rows.text("detail")) ?? 0] += bytes
    }
  }

  /// Checks that all bytes sent were billed.
  func finish(_ rows: FieldReader) throws {
    func difference(_ expected: String) -> Difference {
      Difference(
        file: rows.file, line: rows.line, column: "bytes", found: "the end of the file", expected: expected,
        source: Self.raw)
    }
    for (site, name) in sites.enumerated() {
      if elsewhere[site] > 0 || within[site] > 0 {
        throw difference("\(max(0, elsewhere[site]) + within[site]) more bytes from \(name)")
      }
      if billedTo[site] < requests[site] {
        throw difference("\(requests[site] - billedTo[site]) more bytes to \(name)")
      }
    }
    // What the sites were billed beyond their nodes' bytes must be exactly the requests.
    let missing = (elsewhere + requests).reduce(0, +)
    if missing != 0 {
      throw difference("\(missing.magnitude) \(missing > 0 ? "more" : "fewer") bytes between sites")
    }
  }
}
