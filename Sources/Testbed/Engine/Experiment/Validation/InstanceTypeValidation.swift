import RaftBase
import RaftCloud
import RaftPolicies

/// Checks that every instance type exists and has a price.
extension Validation {
  func checkInstanceTypes() {
    guard !reading.blames("instance_types") else { return }
    var names = InstanceCatalog.all.map(\.name.rawValue)
    for (index, definition) in spec.instanceTypes.enumerated() {
      let (key, name) = ("instance_types[\(index)]", definition.name)
      if names.contains(name.rawValue) {
        reading.refuse("\(key).name", "found \(name) a second time, expected each type once")
      }
      names.append(name.rawValue)
      if let pool = spec.pools.first(where: {
        spec.baseType(of: $0.id.type) == name && definition.onDemand[$0.site] == nil
      }) {
        reading.refuse(
          "\(key).on_demand", "found no price for \(pool.site), expected one for every site that offers \(name)")
      }
    }
    let unknown = (spec.listedTypes + spec.overriddenTypes).filter { !names.contains($0.type.rawValue) }
    for (key, type) in unknown { reading.refuse(key, ProblemPhrases.notOneOf(names, found: .text(type.rawValue))) }
    guard unknown.isEmpty, !reading.blames("instance_types"), let costs = spec.costs else { return }
    let memberBase = spec.baseType(of: spec.memberType)
    guard costs.onDemand != nil || names.contains(memberBase.rawValue) else {
      return reading.refuse(
        "resources",
        "found a machine without a price (\(memberBase)), expected costs.on_demand, costs: none, or one of "
          + "\(names.joined(separator: ", ")) as the machine or its preset")
    }
    checkRegions(costs)
    if !reading.blames("costs") { checkPrices(costs) }
    if !reading.blames("sites") { checkTransferPrices(costs) }
  }

  /// Every site needs a price for what may run there. Estimates are allowed, and reported.
  private func checkPrices(_ costs: CostPlan) {
    let pools = spec.pools
    for (position, site) in spec.sites.enumerated() {
      let (key, local) = ("sites[\(position)]", pools.filter { $0.site == site })
      if let pool = local.first(where: { spec.onDemandQuote(of: $0.id.type, at: site) == nil }) {
        return reading.refuse(
          key,
          "found no price of a \(spec.baseType(of: pool.id.type)) in \(site), expected costs.on_demand, "
            + "costs.regions, or costs: none")
      }
      guard local.contains(where: { isEstimated($0) && spec.definition(of: spec.baseType(of: $0.id.type)) == nil })
      else { continue }
      let estimate =
        costs.onDemand == nil
        ? "its prices are estimated as \(PriceEstimates.proxy(for: spec.region(of: site))?.description ?? "")"
        : "its spot prices are estimated as \(PriceEstimates.spotPercent) % of costs.on_demand"
      reading.warn(key, "found no prices for \(site) in the catalog: \(estimate)")
    }
    for (index, definition) in spec.instanceTypes.enumerated() {
      let own = RunFeatures(spec).spotPools.filter { spec.baseType(of: $0.id.type) == definition.name }
      guard let pool = own.first(where: isEstimated) else { continue }
      reading.warn(
        "instance_types[\(index)].spot",
        "found no price for \(pool.site): it is estimated as \(PriceEstimates.spotPercent) % of on_demand")
    }
  }

  private func isEstimated(_ pool: PoolPlan) -> Bool {
    let isOnSpot = pool.isListed || spec.group.usesSpot
    return spec.priceSource(of: pool, .onDemand) == .estimate || isOnSpot && spec.spotSource(of: pool) == .estimate
  }
}

extension ExperimentSpec {
  /// The types that `group.overrides` names, with their keys.
  var overriddenTypes: [(key: String, type: InstanceTypeName)] {
    group.overrides.enumerated().compactMap { index, item in
      item.values.instance.map { ("group.overrides[\(index)].instance", $0) }
    }
  }

  /// The types that `fleet` and `spot.pools` name, with their keys.
  var listedTypes: [(key: String, type: InstanceTypeName)] {
    [("fleet.instance", fleet.instance)]
      + spot.pools.enumerated().compactMap { index, item in item.instance.map { ("spot.pools[\(index)].instance", $0) }
      }
  }
}
