import Raft
import RaftBase
import RaftCloud
import RaftNetworkModel

/// Checks zones, pools and their recorded traces against the rest of the spec.
extension Validation {
  func checkPools() {
    checkZones()
    checkOverrides()
    checkInstanceTypes()
    checkRecords()
  }

  private func checkZones() {
    for site in spec.zones.names { requireSite(site, "zones.\(site)") }
    var seen: Set<String> = []
    for site in spec.sites {
      for case let zone? in spec.zones(at: site) where !seen.insert(zone).inserted || spec.sites.contains(zone) {
        reading.refuse(
          "zones", "found the name \(zone) a second time, expected a name of its own for each zone and site")
        return
      }
    }
  }

  /// Each item has to select a pool.
  private func checkOverrides() {
    for (position, item) in spec.spot.pools.enumerated() where !reading.blames("zones") {
      let key = "spot.pools[\(position)]"
      if let site = item.site, !requireSite(site, "\(key).site") { continue }
      let zones = (item.site.map { [$0] } ?? spec.sites).flatMap { spec.zones(at: $0) }.compactMap { $0 }
      guard let zone = item.zone, !zones.contains(zone) else { continue }
      reading.refuse(
        "\(key).zone",
        "found \(zone), expected \(zones.isEmpty ? "a zone that `zones` lists" : "one of \(zones.joined(separator: ", "))")"
          + ProblemPhrases.suggestion(for: zone, among: zones))
    }
    let builtIn = Set(spec.pools.filter(\.isListed).map(\.id.type)).filter { spec.definition(of: $0) == nil }
    if spec.resourcesReplaceBuiltInTypes, builtIn.count > 1 {
      reading.warn(
        "spot.pools",
        "found several instance types with resources: \(spec.baseType(of: spec.memberType)), which apply to all of them: the types differ "
          + "in price and revocations only")
    }
  }

  /// Recorded prices and traces have to cover every site that they apply to, and to fit into the run directory.
  private func checkRecords() {
    let spot = spec.spot
    if reading.gives("spot.shocks"), reading.gives("spot.revocation.shocks") {
      reading.refuse("spot.shocks", "found shocks here and in spot.revocation, expected them in one place")
    }
    checkRecords(spot.price, spot.revocation, at: spec.sites, "spot")
    for (position, item) in spot.pools.enumerated() {
      let sites = spec.sites.filter { site in spec.zones(at: site).contains { item.selects(site: site, zone: $0) } }
      checkRecords(item.price, item.revocation, at: sites, "spot.pools[\(position)]")
    }
  }

  private func checkRecords(_ price: PricePlan?, _ revocation: RevocationPlan?, at sites: [String], _ key: String) {
    if case .recorded(let series, let offset) = price {
      require(sites, in: series, "\(key).price", "price")
      requireTraceCoversRun(for: offset, in: series, "\(key).price")
    }
    switch revocation?.base {
    case .model, nil: break
    case .availability(let series, let offset):
      require(sites, in: series, "\(key).revocation", "trace")
      requireTraceCoversRun(for: offset, in: series, "\(key).revocation")
    case .counts(let series, _, let offset):
      require(sites, in: series, "\(key).revocation", "trace")
      requireTraceCoversRun(for: offset, in: series, "\(key).revocation")
    }
  }

  /// A random start offset needs a trace that repeats or is as long as the run; a fixed offset must lie within the
  /// trace.
  private func requireTraceCoversRun<Value>(
    for offset: TraceOffset, in series: PerSite<StepSeries<Value>>, _ key: String
  ) {
    guard knowsDuration, !reading.blames("\(key).offset") else { return }
    for series in series.values {
      switch offset {
      case .fixed(let span):
        let end = series.period ?? series.steps.last?.at ?? .zero
        guard span > .zero, span > end else { continue }
        reading.refuse(
          "\(key).offset",
          "found \(DurationText.format(span)), expected at most \(DurationText.format(end)), which is all that is recorded"
        )
      case .drawn:
        guard spec.room(in: series) == nil else { continue }
        reading.refuse(
          "\(key).offset",
          "found drawn with records of \(DurationText.format(series.steps.last?.at ?? .zero)), expected records that "
            + "repeat, or last as long as the run (\(DurationText.format(spec.duration)))")
      }
      return
    }
  }

  private func require<Value>(_ sites: [String], in series: PerSite<Value>, _ key: String, _ what: String) {
    for site in sites where series[site] == nil {
      let names = series.names
      reading.refuse(
        key,
        "found no \(what) for \(site), expected one for every site\(names.isEmpty ? "" : "; there is one for ")"
          + names.joined(separator: ", ") + ProblemPhrases.suggestion(for: site, among: names)
          + (reading.holdings[key].map { "; \($0)" } ?? ""))
    }
  }
}
