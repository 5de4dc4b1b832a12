import RaftTraces

/// What the other files say of each epoch of `epochs.csv`.
struct EpochTotals {
  /// The epochs' ends, on the run's clock.
  let ends: [Int64]
  /// Who is there at the end of each.
  private(set) var counts: [MembershipHistory.Counts]
  /// Instances that providers took back in each.
  private(set) var revocations: [Int64]
  /// What came of what policies asked for at the end of each.
  private(set) var actions: [Actions]
  /// What instances cost in each, in billionths of a US dollar; nil without prices.
  private(set) var costs: [Int64]?

  /// What came of the actions of an epoch.
  struct Actions {
    /// Done, or still in progress at the end of the run.
    var done: Int64 = 0
    /// Not allowed, or refused.
    var skipped: Int64 = 0
    /// The first reason for that, or what went wrong inside the policy.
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
      // What a policy gets at once at the end of an epoch belongs to the next one.
      let isNext = try isAtOnce(rows, facts)
      while epoch < ends.count, at > ends[epoch] || (isNext && at == ends[epoch]) {
        counts[epoch] = membership.counts()
        epoch += 1
      }
      try membership.applyChange(rows)
    }
    for rest in epoch..<max(epoch, ends.count) { counts[rest] = membership.counts() }
  }

  /// Whether the node of the current row was there as soon as a policy asked for it.
  private func isAtOnce(_ rows: FieldReader, _ facts: RunFacts) throws -> Bool {
    switch try rows.text("change") {
    case "hire": facts.hiresAtOnce
    // Of a new group.
    case "add-voter": try rows.text("decided_by") == facts.policy && (facts.hiresAtOnce || !facts.hasWeights)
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

  /// Adds what an instance's billed seconds cost to the epochs in which they begin.
  ///
  /// What begins after the last epoch, since at least a minute is billed, belongs to that one. What the instance cost up to
  /// the end of each epoch is rounded, and not each epoch's part, so that all epochs cost what the instances do.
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
