import RaftBase
import RaftTraces

/// `tolerance.csv`, and the times in the summary that follow from it. Who keeps up is an observation, which no other file records.
enum ToleranceCheck {
  private static let source = TraceFile.tolerance.name

  static func check(path: String, directory: String, _ facts: RunFacts) throws {
    let rows = try FieldReader(path: path)
    var order = TimeOrderCheck("at_s")
    // By group; -1 without a quorum.
    var figures: [String: Int64] = [:]
    var spans: [(length: Int64, least: Int64)] = []
    var reached = facts.time.clock(facts.warmup)
    func advance(to time: Int64) {
      guard time > reached else { return }
      if let least = figures.values.min() { spans.append((time - reached, least)) }
      reached = time
    }
    while try rows.next() {
      try order.check(rows)
      let (voters, effective) = (try rows.number("voters"), try rows.number("effective"))
      let tolerance = try rows.optional("tolerance")
      let named = Int64(try rows.text("ineffective").split(separator: " ").count)
      try rows.expect("effective", voters - named, by: "voters - ineffective")
      // Only bounds: the row shows neither the halves of a joint configuration, nor why a voter is ineffective.
      try rows.require(
        tolerance.map { $0 < max(1, effective) && $0 <= (voters - 1) / 2 } ?? (voters == 0 || named > 0), "tolerance",
        "a number that leaves a majority", by: "voters and effective")
      advance(to: try rows.number("at_s"))
      figures[try rows.text("group")] = voters == 0 ? nil : tolerance ?? -1
    }
    advance(to: min(facts.time.loadEnd, facts.time.clock(facts.end)))
    try checkSummary(spans, ManifestMembers(directory: directory))
  }

  private static func checkSummary(_ spans: [(length: Int64, least: Int64)], _ members: ManifestMembers) throws {
    guard let last = spans.last, let lowest = spans.map(\.least).min() else { return }
    func milliseconds(atMost figure: Int64) -> Double {
      Double(spans.reduce(0) { $0 + ($1.least <= figure ? $1.length : 0) }) / 1_000
    }
    let expected: KeyValuePairs<String, Double> = [
      "lowest": Double(max(0, lowest)), "final": Double(max(0, last.least)), "no_spare_ms": milliseconds(atMost: 0),
      "no_quorum_ms": milliseconds(atMost: -1),
    ]
    for (name, value) in expected {
      let path = "summary.fault_tolerance.\(name)"
      // The ends of the warm-up and of the load are rounded to microseconds here.
      if let found = members[path].flatMap({ Double($0.text) }), abs(found - value) <= 0.0025 { continue }
      throw Difference(
        file: Manifest.fileName, line: members[path]?.line ?? 1, column: path, found: members[path]?.text ?? "nothing",
        expected: "\(value)", source: source)
    }
  }
}
