import Raft
import RaftBase
import RaftCloud
import RaftNetworkModel
import RaftPolicies

/// Rejects budgets that cannot be met: members cannot be dismissed, so the budget must at least cover them.
extension Validation {
  func checkBudget() {
    guard !spec.budget.isUnlimited, knowsDuration else { return }
    for key in ["budget", "costs", "group", "resources", "faults", "policy", "sampling"] where reading.blames(key) {
      return
    }
    guard spec.costs != nil else {
      reading.warn(
        "budget", "found a budget with costs: none, where nothing is billed: it only limits a policy's requests")
      return
    }
    let members = certainMembers()
    if let cap = spec.budget.perEpoch, let dearest = dearestEpoch(members), dearest.cost > cap {
      reading.refuse(
        "budget.per_epoch",
        "found \(cap), expected at least \(dearest.cost) USD: that is what the \(members.count) members cost in the "
          + "epoch from \(DurationText.format(dearest.start)) to \(DurationText.format(dearest.end)), and they cannot "
          + "be sent away")
    }
    let total = members.reduce(into: Money.zero) { $0 += $1.cost(from: .zero, to: .distantFuture) }
    if let cap = spec.budget.total, total > cap {
      reading.refuse(
        "budget.total",
        "found \(cap), expected at least \(total) USD: that is what the \(members.count) members cost in "
          + "\(DurationText.format(spec.duration)), and they cannot be sent away")
    }
  }

  /// The billed time of the members that are certain to stay until the end of the run.
  private func certainMembers() -> [BilledTime] {
    let mayShrink =
      spec.policy.choice != .none || spec.faults.contains { $0.fault.kind == .remove || $0.fault.launchesSuccessors }
    return spec.nodes.flatMap { node -> [BilledTime] in
      var since = TimeSpan.zero
      if case .added(let fault) = node.origin {
        guard !mayShrink, let first = spec.faults[fault].times(within: spec.duration).first else { return [] }
        since = first + spec.spot.startUp.pending
        guard since < spec.duration else { return [] }
      }
      let life = InstanceLife(
        instance: InstanceID(0), market: MarketID(site: node.site, type: node.placement.instance),
        purchase: .onDemand, launched: .zero + since, ended: .zero + spec.duration, endedBy: .endOfRun)
      let price = spec.onDemandPrice(of: life.market.type, at: spec.sites[node.site.slot])
      let time = BilledTime(life, prices: .constant(price), rule: spec.billingRule(at: node.site))
      // A policy may remove all groups but one.
      return Array(repeating: time, count: mayShrink ? 1 : spec.group.count)
    }
  }

  /// The epoch in which members cost most: the first, one that follows an addition, or the last, which pays the minimum
  /// charge.
  private func dearestEpoch(_ members: [BilledTime]) -> (start: TimeSpan, end: TimeSpan, cost: Money)? {
    let length = spec.epochLength
    let last = spec.epochCount - 1
    let changes = Set(members.map { Int($0.launched.nanoseconds / length.nanoseconds) })
    let epochs = Set([0, last]).union(changes).union(changes.map { $0 + 1 }).filter { $0 <= last }.sorted()
    return epochs.map { epoch -> (start: TimeSpan, end: TimeSpan, cost: Money) in
      let (start, end) = (length * Int64(epoch), min(length * Int64(epoch + 1), spec.duration))
      let cost = members.reduce(into: Money.zero) {
        $0 += $1.cost(from: .zero + start, to: epoch == last ? .distantFuture : .zero + end)
      }
      return (start, end, cost)
    }.max { $0.cost < $1.cost }
  }
}
