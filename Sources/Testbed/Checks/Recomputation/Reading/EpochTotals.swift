import RaftTraces

/// The totals for each epoch of `epochs.csv`, recomputed from the other files.
struct EpochTotals {
  /// The epochs' ends, on the run's clock.
  let ends: [Int64]
  /// The node counts at the end of each epoch.
  private(set) var counts: [MembershipHistory.Counts]
  /// The number of instances revoked in each epoch.
  private(set) var revocations: [Int64]
  /// The outcomes of the actions that policies requested at the end of each epoch.
  private(set) var actions: [Actions]
  /// The instance cost of each epoch, in billionths of a US dollar; nil without prices.
  private(set) var costs: [Int64]?

  /// The outcomes of an epoch's actions.
  struct Actions {
    /// Done, or still in progress at the end of the run.
    var done: Int64 = 0
    /// Disallowed or rejected.
    var skipped: Int64 = 0
    /// The first reason for a skipped action, or the policy's own error.
    var note = ""
  }

  init(_ directory: String, prices: Prices?, _ facts: RunFacts) throws {
    let epochs = try FieldReader(path: "\(directory)/\(TraceFile.epochs.name)")
    var ends: [Int64] = []
    while try epochs.next() { ends.append(try epochs.number("end_s")) }
    self.ends = ends
    counts = ends.map { _ in MembershipHistory.Counts() }
    revocations = ends.map { _ in 0 }
    actions = ends.map { _ in Actions() }
    costs = prices == nil ? nil : ends.map { _ in 0 }
    guard !ends.isEmpty else { return }
    try readMembership("\(directory)/\(TraceFile.membership.name)", facts)
    try readRevocations("\(directory)/\(TraceFile.revocations.name)")
    try readActions("\(directory)/\(TraceFile.actions.name)")
    try readCosts("\(directory)/\(TraceFile.cost.name)", prices, facts)
  }

  private mutating func readMembership(_ path: String, _ facts: RunFacts) throws {
    let rows = try FieldReader(path: path)
    var membership = MembershipHistory()
    var epoch = 0
    while try rows.next() {
      let at = try rows.number("at_s")
      // A node that a policy gets immediately at the end of an epoch belongs to the next epoch.
      let isNext = try isAtOnce(rows, facts)
      while epoch < ends.count, at > ends[epoch] || (isNext && at == ends[epoch]) {
        counts[epoch] = membership.counts()
        epoch += 1
      }
      try membership.applyChange(rows)
    }
    for rest in epoch..<max(epoch, ends.count) { counts[rest] = membership.counts() }
  }

  /// Whether the current row's node was added immediately on a policy's request.
  private func isAtOnce(_ rows: FieldReader, _ facts: RunFacts) throws -> Bool {
    switch try rows.text("change") {
    // A fault at the end of an epoch comes before that end.
    case "hire": try rows.text("decided_by") != "spec" && facts.hiresAtOnce
    // A voter of a new group.
    case "add-voter": try rows.text("decided_by") == facts.policy && facts.hiresAtOnce
    default: false
    }
  }

  private mutating func readRevocations(_ path: String) throws {
    let rows = try FieldReader(path: path)
    while try rows.next() {
      let at = try rows.number("at_s")
      if let epoch = ends.firstIndex(where: { at <= $0 }) { revocations[epoch] += 1 }
    }
  }

  private mutating func readActions(_ path: String) throws {
    let rows = try FieldReader(path: path)
    while try rows.next() {
      let epoch = try rows.number("epoch")
      try rows.require(epoch >= 0 && epoch < ends.count, "epoch", "an epoch of the run", by: "epochs.csv")
      var note = try rows.text("reason")
      switch try rows.text("outcome") {
      case "done", "unknown":
        actions[Int(epoch)].done += 1
        continue
      case "fault": break
      default:
        actions[Int(epoch)].skipped += 1
        note = try rows.text("action") + ": " + rows.text("refusal")
      }
      if actions[Int(epoch)].note.isEmpty { actions[Int(epoch)].note = note }
    }
  }

  private mutating func readCosts(_ path: String, _ prices: Prices?, _ facts: RunFacts) throws {
    guard let billing = facts.billing else { return }
    let rows = try FieldReader(path: path)
    while try rows.next() {
      guard try rows.text("kind") == "instance" else { continue }
      let life = try Life(rows, facts)
      if let series = prices?.series(of: life.item) { add(life, billing, series) }
    }
  }

  /// Adds the cost of an instance's billed seconds to the epochs in which they begin.
  ///
  /// Seconds that begin after the last epoch, because of the one-minute billing minimum, count towards the last epoch.
  /// The cumulative cost is rounded rather than each epoch's part, so that the epochs' costs add up to the instances'
  /// costs.
  private mutating func add(_ life: Life, _ billing: RunFacts.Billing, _ series: Prices.Series) {
    var (epoch, sum, paid) = (0, Int128(0), Int64(0))
    func chargeEpoch() {
      let cost = Decimals.quotient(sum, times: 1, by: 3_600) ?? 0
      costs?[epoch] += cost - paid
      paid = cost
    }
    life.forEachBilledSecond(billing, series) { start, price in
      while epoch + 1 < ends.count, start >= ends[epoch] {
        chargeEpoch()
        epoch += 1
      }
      sum += Int128(price)
    }
    chargeEpoch()
  }
}
