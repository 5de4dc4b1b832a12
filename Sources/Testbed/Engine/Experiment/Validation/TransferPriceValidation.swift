import RaftBase
import RaftCloud

/// Checks the regions of the sites, and that all their traffic has a price.
extension Validation {
  func checkRegions(_ costs: CostPlan) {
    for site in costs.regions?.names ?? [] { _ = requireSite(site, PerSite<String>.key("costs.regions", site)) }
    for site in spec.sites {
      guard let region = costs.regions?[site], Provider(region: region) == nil else { continue }
      return reading.refuse(
        "costs.regions",
        "found \(SpecNode.quote(region)), expected a provider's region such as us-east-1, us-east1 or eastus")
    }
  }

  func checkTransferPrices(_ costs: CostPlan) {
    for (index, price) in costs.transferPrices.enumerated() {
      let key = "costs.transfer_prices[\(index)]"
      for site in price.from { _ = requireSite(site, "\(key).from") }
      for site in price.to { _ = requireSite(site, "\(key).to") }
    }
    guard costs.transfer, !reading.blames("costs") else { return }
    for (position, site) in spec.sites.enumerated() {
      let routes = spec.sites[...position].flatMap { [($0, site), (site, $0)] }
      guard let (from, to) = routes.first(where: { spec.transferRate(from: $0, to: $1) == nil }) else { continue }
      if let region = [from, to].filter({ !spec.hasTransferPrices(at: $0) }).compactMap({ costs.regions?[$0] }).first {
        return reading.refuse(
          "costs.regions",
          "found \(SpecNode.quote(region)), expected a region of the catalog, or its prices in costs.transfer_prices")
      }
      let route = from == to ? "between the zones of \(from)" : "from \(from) to \(to)"
      return reading.refuse(
        "sites[\(position)]",
        "found no price of data \(route), expected costs.regions, costs.transfer_prices, costs.transfer: false, "
          + "or costs: none")
    }
  }
}
