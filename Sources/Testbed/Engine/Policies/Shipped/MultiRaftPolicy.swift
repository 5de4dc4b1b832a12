import Raft
import RaftBase

/// `multi-raft`: adds a whole group at all sites when any node is overloaded, and removes one when all are idle (paper
/// 3.2). This is the coarse-grained baseline for the elastic roles.
///
/// A group is added when the busiest running voter is above `high`. The youngest group is removed when the busiest has
/// been below `low` for `patience` epochs and would stay below `high` with one group less. Nothing happens while keys
/// are moving, and the load of a move does not count towards `high`.
package struct MultiRaftPolicy: MembershipPolicy {
  package struct Settings: Hashable, Sendable {
    /// The instance type of new groups; nil (the default) means the type that is cheapest summed over all sites.
    package var instance: InstanceTypeName?
    /// The utilisation above which a group is added, in 0 ... 1; by default 0.7.
    package var high: Double
    /// The utilisation below which a group is removed, in 0 ... 1; by default 0.3.
    package var low: Double
    /// Consecutive epochs below `low` before a group is removed; by default 3.
    package var patience: Int

    package init(instance: InstanceTypeName? = nil, high: Double = 0.7, low: Double = 0.3, patience: Int = 3) {
      self.instance = instance
      self.high = high
      self.low = low
      self.patience = max(1, patience)
    }
  }

  package let settings: Settings
  private var idle = Streak()
  private var groupCount: Int?
  /// How many more epochs the last key move distorts: the one in which it ends, and the next, which serves its backlog.
  private var distortedEpochs = 0

  package init(_ settings: Settings = Settings()) { self.settings = settings }

  /// Adds or removes at most one group.
  package mutating func decide(_ observation: Observation) -> [ProposedAction] {
    let count = observation.groups.count
    if observation.isGroupChangePending || count != groupCount ?? count { distortedEpochs = 2 }
    groupCount = count
    let voters = observation.nodes.filter { $0.role == .voter && $0.state == .running }
    guard !observation.isGroupChangePending,
      let busiest = voters.max(by: { ($0.utilisation, $1.id) < ($1.utilisation, $0.id) })
    else {
      idle.reset()
      return []
    }
    let busy = busiest.utilisation
    let isIdle = idle.extend(if: busy < settings.low && !observation.hasOutage, until: settings.patience)
    let distortion = distortedEpochs > 0 ? loadOfMove(on: busiest, observation) : 0
    distortedEpochs = max(0, distortedEpochs - 1)
    if busy - distortion > settings.high {
      guard let instance = settings.instance ?? cheapestEverywhere(observation) else { return [] }
      let reason = "a voter at \(observation.name(of: busiest.site)) is busy \(percent(busy))"
      return [ProposedAction(.addGroup(instance), because: reason)]
    }
    guard isIdle, count > 1, let youngest = observation.groups.last,
      busy * Double(count) / Double(count - 1) < settings.high
    else { return [] }
    idle.reset()
    return [
      ProposedAction(.removeGroup(youngest.id), because: "no voter was busier than \(percent(busy)) for long enough")
    ]
  }

  /// The most that a move adds to a voter's utilisation in an epoch: a leader replicates the keys that it gets.
  private func loadOfMove(on voter: NodeObservation, _ observation: Observation) -> Double {
    let bytes = observation.groups.reduce(0) { $0 + $1.stateBytes * $1.voters.count }
    let egress = observation.offer(for: voter.placement)?.egressBytesPerSecond ?? .infinity
    return Double(bytes) / egress / observation.epochLength.seconds
  }

  private func cheapestEverywhere(_ observation: Observation) -> InstanceTypeName? {
    let types = Set(observation.offers.map(\.placement.instance)).sorted()
    var best: (type: InstanceTypeName, price: Int64)?
    for type in types {
      let prices = observation.limits.newGroupSites.map {
        observation.offer(for: Placement(site: $0, instance: type, market: .onDemand))?.price.microUSDPerHour
      }
      guard !prices.contains(nil) else { continue }
      let sum = prices.reduce(0) { $0 + ($1 ?? 0) }
      if sum < best?.price ?? .max { best = (type, sum) }
    }
    return best?.type
  }
}
