import RaftBase
import RaftTraces

/// The surplus CPU credits of `cost.csv`: a row for each burstable instance that used more than it earned, in the order of the instances.
struct CreditCheck {
  /// The CPU credits, of one vCPU-minute each, that a type earns per hour: EC2 User Guide, *Key concepts and definitions for
  /// burstable performance instances*.
  private static let creditsPerHour = ["t3.micro": 12.0, "t3.medium": 24.0]
  private static let source = "traffic.csv and the baseline of the instance type"

  private let billing: RunFacts.Billing
  /// By node, the length of each hour of windows in microseconds, and the credits spent in it.
  private var hours: [String: [(length: Int64, spent: Double)]] = [:]
  /// The instances whose rows have not been read yet.
  private var due: ArraySlice<(item: String, site: String, microseconds: Int64)> = []

  init(traffic path: String, _ billing: RunFacts.Billing, _ facts: RunFacts) throws {
    self.billing = billing
    let rows = try FieldReader(path: path)
    while try rows.next() {
      let (node, start) = (try rows.text("node"), try rows.number("start_s"))
      let length = try (rows.number("end_s") - start) * Int64(facts.time.weight(at: facts.time.simulated(start)))
      let spent = Double(length) / 60e6 * (Double(try rows.text("cpu_busy_ratio")) ?? 0)
      if let last = hours[node]?.last, last.length < 3_600_000_000 {
        hours[node]?.removeLast()
        hours[node]?.append((last.length + length, last.spent + spent))
      } else {
        hours[node, default: []].append((length, spent))
      }
    }
  }

  /// Reads the last row of an instance that ran for this many microseconds in all.
  mutating func addInstance(_ rows: FieldReader, running: Int64) throws {
    let (item, type) = (try rows.text("item"), try rows.text("detail"))
    guard let rate = Self.creditsPerHour[type == "custom" ? billing.customPreset : type] else {
      return
    }
    let own = hours[item] ?? []
    let unobserved = running - own.reduce(0) { $0 + $1.length }
    var (saved, owed, charged) = (0.0, 0.0, 0.0)
    for (length, spent) in own + [(unobserved, 0)] {
      let net = saved - owed + rate * Double(length) / 3_600e6 - spent
      (saved, owed) = (min(max(net, 0), 24 * rate), min(max(-net, 0), 24 * rate))
      charged += max(-net, 0) - owed
    }
    due.append((item, try rows.text("site"), Int64((charged + owed) * 60e6)))
  }

  /// Checks a row of credits.
  mutating func check(_ rows: FieldReader) throws {
    let item = try rows.text("item")
    due = due.drop { $0.item != item && Self.agree($0.microseconds, 0) }
    guard let instance = due.popFirst() else {
      throw try rows.difference("kind", expected: "no further credits", by: Self.source)
    }
    try rows.expect("item", text: instance.item, by: Self.source)
    try rows.expect("site", text: instance.site, by: Self.source)
    let billed = try rows.number("billed_s")
    try rows.require(
      Self.agree(billed, instance.microseconds), "billed_s", FixedDecimals.text(instance.microseconds, decimals: 6),
      by: Self.source)
    let cost = Decimals.quotient(Int128(billed), times: 50_000_000, by: 3_600_000_000)
    try rows.expect("cost_usd", cost, by: "billed_s and the price of surplus credits")
  }

  /// No row may be missing.
  func finish(_ rows: FieldReader) throws {
    guard let instance = due.first(where: { !Self.agree($0.microseconds, 0) }) else { return }
    throw Difference(
      file: rows.file, line: rows.line, column: "item", found: "the end of the file",
      expected: "credits for \(instance.item)", source: Self.source)
  }

  /// The sums are in floating point.
  private static func agree(_ left: Int64, _ right: Int64) -> Bool { abs(left - right) <= 1_000 }
}
