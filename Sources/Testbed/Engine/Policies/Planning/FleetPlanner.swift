import Raft
import RaftBase

/// A secretary or observer in a plan.
struct PlannedUnit: Hashable {
  /// Where the instance comes from.
  enum Source: Hashable {
    /// Keep an existing node.
    case keep(NodeID)
    /// Request a new instance.
    case hire(Placement)
  }

  var role: FleetRole
  var site: SiteID
  var source: Source
  var cost: Money
  /// Operations per second within the SLO that it adds, given those before it.
  var gain: Double

  var isKept: Bool { if case .keep = source { true } else { false } }
}

/// Chooses the fleet of one epoch greedily by gain over price (paper 3.4).
///
/// Predicted goodput is the reads of each site that its replicas can serve according to ``ReadDemand``,
/// plus the writes that the leader can ship in `F_rest + S` copies of the log. A secretary pays where there are at
/// least two followers; a second one at a site adds nothing.
struct FleetPlanner {
  let writeCapacity: WriteCapacity
  let demands: [SiteID: ReadDemand]
  /// The target utilisation.
  let target: Double
  var layout: GroupLayout
  var limits: Limits
  var epochLength: TimeSpan
  /// The market to hire in; nil means the cheapest.
  var market: Purchase?
  /// A unit that adds less than this many operations per second is not worth an instance.
  var leastGain: Double
  /// The number of instances outside this fleet, by site.
  var others: [SiteID: Int]

  init(
    _ observation: Observation, group: GroupObservation, target: Double, readsPerServer: Double, market: Purchase?,
    leastGain: Double
  ) {
    writeCapacity = WriteCapacity(observation, group: group, target: target)
    demands = Dictionary(
      uniqueKeysWithValues: observation.sites.map {
        ($0.id, ReadDemand($0, in: observation, assumedCapacity: readsPerServer))
      })
    self.target = target
    layout = GroupLayout(group, in: observation)
    limits = observation.limits
    epochLength = observation.epochLength
    self.market = market
    self.leastGain = leastGain
    others = [:]
    let own = Set(layout.fleet.map(\.id))
    for node in observation.nodes where !node.isLeaving && !own.contains(node.id) {
      others[node.site, default: 0] += 1
    }
  }

  /// The units for an epoch, best first, with a total cost of at most `cap`.
  ///
  /// `reusing` lists existing nodes that may be kept at their current price; they are preferred to new ones.
  func plan(_ forecast: EpochForecast, cap: Money?, reusing: [NodeObservation]) -> [PlannedUnit] {
    let writes = forecast.writesPerSecond
    var copies = layout.copies { _ in 0 }
    var sites = forecast.loads.compactMap { SiteState($0, self, forecast.offers, reusing) }
    var room = limits.instances - others.values.reduce(0, +)
    let roles = FleetRole.allCases.filter { limits.fleetRoles.contains($0) }
    var units: [PlannedUnit] = []
    var spent = Money.zero
    while room > 0 {
      var candidates: [(unit: PlannedUnit, site: Int)] = []
      for place in sites.indices where sites[place].room > 0 {
        for role in roles {
          let gain = sites[place].gain(of: role, writeCapacity, writes: writes, copies: copies)
          guard gain >= leastGain, let supply = sites[place].supply(of: role) else { continue }
          if let cap, spent + supply.cost > cap { continue }
          let unit = PlannedUnit(
            role: role, site: sites[place].site, source: supply.source, cost: supply.cost, gain: gain)
          candidates.append((unit, place))
        }
      }
      // Secretaries at all sites relieve the same leader, and their ranking flips with its measured capacity.
      if candidates.contains(where: { $0.unit.role == .secretary && $0.unit.isKept }) {
        candidates.removeAll { $0.unit.role == .secretary && !$0.unit.isKept }
      }
      guard let best = candidates.min(by: { Self.isBetter($0.unit, than: $1.unit) }) else { break }
      units.append(best.unit)
      spent = spent + best.unit.cost
      room -= 1
      if best.unit.role == .secretary { copies -= sites[best.site].sparedCopies }
      sites[best.site].addInstance(best.unit.role)
    }
    return units
  }

  /// Drops a site's first observers if the budget or a limit leaves too few for the reads that would move to them.
  func droppingPartialSteps(_ units: [PlannedUnit], for loads: [SiteLoad]) -> [PlannedUnit] {
    loads.reduce(into: units) { units, load in
      guard let demand = demands[load.site] else { return }
      func isObserver(_ unit: PlannedUnit) -> Bool { unit.role == .observer && unit.site == load.site }
      let fewest = min(demand.smallestStep, demand.observers(for: load.readsPerSecond, at: target))
      if units.count(where: isObserver) < fewest { units.removeAll(where: isObserver) }
    }
  }

  /// Compares gain per unit of cost; the earlier unit wins a tie.
  static func isBetter(_ left: PlannedUnit, than right: PlannedUnit) -> Bool {
    left.gain * Double(max(1, right.cost.microUSD)) > right.gain * Double(max(1, left.cost.microUSD))
  }
}
