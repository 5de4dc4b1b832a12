import RaftTraces

/// A row of `latency.csv`, in microseconds of simulated time.
struct RecordedOperation {
  /// The indexes of its site and its kind.
  var site: Int
  var kind: Int
  /// The index of its group among those seen so far.
  var group: Int
  var isRead: Bool
  /// When it was meant to start.
  var intended: Int64
  var latency: Int64
  var outcome: Outcome
  /// Whether it succeeded within the spec's `slo` for its kind.
  var isGood: Bool
  /// How many operations it stands for in simulated time, and in the whole run.
  var count: Int64 = 1
  var weight: Int64 = 1
  /// Whether it failed with 0 attempts.
  var isShed = false

  /// The outcome as known to the client, in the order of the column's values.
  enum Outcome: Int {
    case ok, failed, unknown
  }

  /// end = `intended_s` + `latency_ms` / 1000
  var end: Int64 { intended + latency }
  var isSuccess: Bool { outcome == .ok }
}

/// Reads `latency.csv`, operation by operation.
final class Operations {
  /// The names of the operation kinds, in order.
  static let kinds: [String] = {
    guard case .word(let words) = LatencyRow.schema.columns.first(where: { $0.name == "operation" })?.type else {
      return []
    }
    return words
  }()
  /// `read` and `scan` are reads; all others are writes.
  private static let reads = ["read", "scan"]

  /// The names of the groups seen so far.
  private(set) var groups: [[UInt8]] = []
  /// How many operations were read.
  private(set) var count = 0

  private let facts: RunFacts
  private let rows: FieldReader
  private let sites: [[UInt8]]
  private let kinds = Operations.kinds.map { Array($0.utf8) }
  private let isRead = Operations.kinds.map { Operations.reads.contains($0) }
  private let outcomes = ["ok", "failed", "unknown"].map { Array($0.utf8) }
  private let intended, latency, site, kind, group, attempts, outcome, weight: FieldReader.Column
  private var lastEnd: Int64 = 0

  init(path: String, _ facts: RunFacts) throws {
    self.facts = facts
    rows = try FieldReader(path: path)
    sites = facts.sites.map { Array($0.utf8) }
    intended = try rows.column("intended_s")
    latency = try rows.column("latency_ms")
    site = try rows.column("site")
    kind = try rows.column("operation")
    group = try rows.column("group")
    attempts = try rows.column("attempts")
    outcome = try rows.column("outcome")
    weight = try rows.column("weight")
  }

  /// The next operation; nil at the end of the file.
  func next() throws -> RecordedOperation? {
    guard try rows.next() else { return nil }
    guard let site = rows.place(site, in: sites) else { throw rows.mistake(self.site, expected: "a site of the spec") }
    guard let kind = rows.place(kind, in: kinds) else { throw rows.mistake(self.kind, expected: "a kind of operation") }
    guard let word = rows.place(outcome, in: outcomes), let outcome = RecordedOperation.Outcome(rawValue: word) else {
      throw rows.mistake(self.outcome, expected: "ok | failed | unknown")
    }
    let latency = try rows.count(latency)
    guard latency >= 0 else { throw rows.mistake(self.latency, expected: "a latency of at least 0") }
    let longest = isRead[kind] ? facts.longestRead : facts.longestWrite
    var operation = RecordedOperation(
      site: site, kind: kind, group: currentGroup(), isRead: isRead[kind],
      intended: facts.time.simulated(try rows.count(intended)), latency: latency, outcome: outcome,
      isGood: outcome == .ok && longest.map { latency <= $0 } ?? true)
    let ofWindow = facts.time.weight(at: operation.intended)
    operation.count = operation.isRead ? facts.readWeight : facts.writeWeight
    // The other files show whether a weight within the summary's bound is the right one.
    operation.count = min(operation.count, max(1, try rows.count(weight) / ofWindow))
    operation.weight = operation.count * ofWindow
    if outcome == .failed { operation.isShed = try rows.count(attempts) == 0 }
    try rows.expect("weight", operation.weight, by: "segments.csv and the summary")
    // The schema guarantees completion order.
    try rows.require(
      operation.end >= lastEnd, "latency_ms", "an end no earlier than that of the row before",
      by: "the order of the file")
    lastEnd = operation.end
    count += 1
    return operation
  }

  private func currentGroup() -> Int {
    if let known = rows.place(group, in: groups) { return known }
    groups.append(Array(rows.text(group).utf8))
    return groups.count - 1
  }
}
