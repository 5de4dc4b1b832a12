import RaftBase
import RaftTraces

/// `epochs.csv`: each epoch's operations, node counts at its end, revocations, cost of billed seconds, and policy
/// actions.
final class EpochCheck {
  private static let raw = "latency.csv"
  private let facts: RunFacts
  private let totals: EpochTotals
  private let rows: FieldReader
  /// The number of the current row.
  private var epoch = 0
  private var spent: Int64 = 0
  /// Nil when `latency.csv` does not have every operation.
  private var operations: EpochOperations?

  init(path: String, _ totals: EpochTotals, countsOperations: Bool, _ facts: RunFacts) throws {
    self.facts = facts
    self.totals = totals
    rows = try FieldReader(path: path)
    operations = countsOperations ? EpochOperations(ends: totals.ends, facts) : nil
  }

  /// Adds the next operation in completion order.
  func accumulate(_ operation: RecordedOperation) { operations?.add(operation) }

  /// Completes the check after the last operation.
  func finish() throws {
    while try rows.next() { try checkRow() }
  }

  private func checkRow() throws {
    try checkTimes()
    if let ended = operations?.remove(epoch) { try check(ended) }
    for column in totals.counts[epoch].columns { try rows.expect(column.name, column.count, by: "membership.csv") }
    try rows.expect("revocations", totals.revocations[epoch], by: "revocations.csv")
    try checkCost()
    try rows.expect("actions_done", totals.actions[epoch].done, by: "actions.csv")
    try rows.expect("actions_skipped", totals.actions[epoch].skipped, by: "actions.csv")
    try rows.expect("note", text: totals.actions[epoch].note, by: "actions.csv")
    epoch += 1
  }

  private func checkTimes() throws {
    let start = epoch == 0 ? 0 : totals.ends[epoch - 1]
    try rows.expect("epoch", Int64(epoch), by: "the order of the file")
    try rows.expect("start_s", start, by: "the end of the epoch before")
    let last = facts.time.clock(facts.end)
    let end = min(start + facts.epoch, facts.time.loadEnd, last)
    try rows.expect("end_s", end, by: "the length of epochs and the end of the load")
    try rows.expect("sampled_from_s", start, by: "start_s")
    try rows.expect("sampled_to_s", end, by: "end_s")
  }

  private func check(_ ended: EpochOperations.Sum) throws {
    try rows.expect("offered", ended.rounded(\.offered), by: Self.raw)
    try rows.expect("ok", ended.rounded(\.ok), by: Self.raw)
    try rows.expect("good", ended.rounded(\.good), by: Self.raw)
    for (kind, latencies) in [("read", ended.reads.sorted()), ("write", ended.writes.sorted())] {
      try rows.expect("\(kind)_p50_ms", percentile: 500, of: latencies, by: Self.raw)
      try rows.expect("\(kind)_p95_ms", percentile: 950, of: latencies, by: Self.raw)
    }
  }

  private func checkCost() throws {
    if facts.billing == nil, try rows.optional("cost_usd") == nil { return }
    let cost = try rows.number("cost_usd")
    spent &+= cost
    if let costs = totals.costs { try rows.expect("cost_usd", costs[epoch], by: "cost.csv and prices.csv") }
    if let most = facts.budgetPerEpoch {
      try rows.require(
        cost <= most, "cost_usd", "at most \(FixedDecimals.text(most, decimals: 9))", by: "budget.per_epoch")
    }
    if let most = facts.budgetTotal {
      try rows.require(
        spent <= most, "cost_usd", "at most \(FixedDecimals.text(most, decimals: 9)) so far", by: "budget.total")
    }
  }
}
