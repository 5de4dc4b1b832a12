import RaftBase
import RaftTraces

/// `revocations.csv` has one row for each stop, and for each instance that another file records as revoked or warned, and agrees
/// with that file.
struct RevocationCheck {
  /// Another file's record of an instance.
  private struct Claim {
    var file: String
    var site: String
    var end: Int64
    var endedBy: String
    /// Nil where the file does not have them.
    var launched: Int64?
    var instance: Int64?
    var isWarned = false
  }

  /// By the name that `revocations.csv` uses.
  private var claims: [String: [Claim]] = [:]
  private var initialMembers: Set<String> = []
  private let stops: Stops
  private let facts: RunFacts

  init(instances: String, cost: String, membership: String, stops: Stops, _ facts: RunFacts) throws {
    (self.stops, self.facts) = (stops, facts)
    var rows = try FieldReader(path: instances)
    while try rows.next() {
      var claim = try Self.claim(rows, launched: "launched_s")
      let (node, instance) = (try rows.text("node"), try rows.number("instance"))
      (claim.instance, claim.isWarned) = (instance, try rows.optional("warned_s") != nil)
      // Its age counts from its last launch.
      if !stops[node].isEmpty { claim.launched = nil }
      claims[node.isEmpty ? "\(claim.site).i-\(instance)" : node, default: []].append(claim)
    }
    rows = try FieldReader(path: cost)
    var lives: [String: Int] = [:]
    while try rows.next(), try rows.text("kind") == "instance" {
      let item = try rows.text("item")
      lives[item, default: 0] += 1
      if lives[item, default: 0] > stops[item].count {
        claims[item, default: []].append(try Self.claim(rows, launched: "start_s"))
      }
    }
    rows = try FieldReader(path: membership)
    while try rows.next() {
      let (node, change) = (try rows.text("node"), try rows.text("change"))
      if change == "initial" { initialMembers.insert(node) }
      guard change == "revoke" else { continue }
      let claim = Claim(file: rows.file, site: try rows.text("site"), end: try rows.number("at_s"), endedBy: "provider")
      claims[node, default: []].append(claim)
    }
  }

  private static func claim(_ rows: FieldReader, launched: String) throws -> Claim {
    Claim(
      file: rows.file, site: try rows.text("site"), end: try rows.number("end_s"), endedBy: try rows.text("ended_by"),
      launched: try rows.optional(launched))
  }

  func check(path: String) throws {
    let rows = try FieldReader(path: path)
    var seen: Set<String> = []
    var stopCounts: [String: Int] = [:]
    while try rows.next() {
      let node = try rows.text("node")
      if let stop = stops[node].dropFirst(stopCounts[node] ?? 0).first {
        stopCounts[node, default: 0] += 1
        try check(
          rows, against: Claim(file: "stops.csv", site: rows.text("site"), end: stop.start, endedBy: "provider"))
        continue
      }
      try rows.require(seen.insert(node).inserted, "node", "one row for each instance", by: "the rows before")
      try rows.require(
        claims[node] != nil || initialMembers.contains(node), "node", "a node of the run", by: "instances.csv")
      let warnings = try ["noticed_s", "rebalance_s"].filter { try rows.optional($0) != nil }
      for column in warnings {
        try rows.require(rows.number(column) <= rows.number("at_s"), column, "a time up to at_s", by: "the life cycle")
      }
      if warnings.isEmpty { try rows.expect("ended_by", text: "provider", by: "the lack of a notice") }
      for claim in claims[node] ?? [] { try check(rows, against: claim) }
    }
    if let node = stops.nodes.first(where: { stopCounts[$0] != stops[$0].count }) {
      try rows.expectRow("a row for \(node)", by: "stops.csv")
    }
    for (node, claims) in claims.sorted(by: { $0.key < $1.key }) where !seen.contains(node) {
      if let claim = claims.first(where: { $0.endedBy == "provider" || $0.endedBy == "user" && $0.isWarned }) {
        try rows.expectRow("a row for \(node)", by: claim.file)
      }
    }
  }

  private func check(_ rows: FieldReader, against claim: Claim) throws {
    try rows.expect("site", text: claim.site, by: claim.file)
    try rows.expect("ended_by", text: claim.endedBy, by: claim.file)
    if let instance = claim.instance { try rows.expect("instance", instance, by: claim.file) }
    // A real process is terminated slightly after the market's event.
    if !facts.isReal { try rows.expect("at_s", claim.end, by: claim.file) }
    guard let launched = claim.launched else { return }
    // Each of the three times is rounded separately.
    let age = try rows.number("at_s") - launched
    try rows.require(
      abs(rows.number("age_s") - age) <= 1, "age_s", FixedDecimals.text(age, decimals: 6), by: claim.file)
  }
}
