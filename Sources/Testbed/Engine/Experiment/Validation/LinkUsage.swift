import Raft
import RaftNetworkModel

/// Finds the link settings that have no effect on any link. Links are configured in layers: `links`, then its
/// overrides, then faults.
struct LinkUsage {
  private typealias Link = (from: String, to: String)
  private typealias Layer = (key: String, patch: LinkPatch)

  private let spec: ExperimentSpec
  private let spansSites: Bool
  private let overrides: [Layer]
  private let faults: [Layer]

  init(_ spec: ExperimentSpec) {
    self.spec = spec
    spansSites = RunFeatures(spec).spansSites
    overrides = spec.links.overrides.enumerated().map { ("links.overrides[\($0)]", $1) }
    faults = spec.faults.enumerated().compactMap { index, timed in
      timed.fault.linkPatch.flatMap { spec.namesZones($0) ? nil : ("faults[\(index)].link", $0) }
    }
  }

  /// Whether a message may arrive twice.
  var duplicatesMessages: Bool {
    let duplication = spec.links.duplication
    guard duplication > 0 || (overrides + faults).contains(where: { $0.patch.duplication != nil }) else { return false }
    return links.contains { link in
      orderings(link).contains(.unordered)
        && values(\.duplication, on: link, base: link.from == link.to ? 0 : duplication).contains { $0 > 0 }
    }
  }

  var settingUses: [SettingUse] {
    let (plan, defaults) = (spec.links, LinkPlan())
    let routesSetJitter = plan.routes?.classes.allSatisfy { $0.jitter != nil } ?? false
    // Real nodes always use TCP, and always queue.
    let isReal = spec.world.isReal
    let rules = [
      uses("delay", \.delay, inPlan: false),
      uses("loss", \.loss, inPlan: plan.loss != defaults.loss),
      uses("bandwidth", \.bandwidth, inPlan: plan.bandwidth != defaults.bandwidth),
      uses("ordering", \.ordering, inPlan: plan.ordering != defaults.ordering, withinSites: true),
      uses(
        "jitter", \.jitter, inPlan: ![.measured, .given(.none)].contains(plan.jitter), "because every route has its own"
      ) {
        $0.from == $0.to || !routesSetJitter
      },
      uses("jitter_hold", { _ in Never?.none }, inPlan: plan.jitterHold != nil, withinSites: true, "without jitter") {
        _ in hasJitter
      },
      uses("duplication", \.duplication, inPlan: plan.duplication != defaults.duplication, "on ordered links") {
        orderings($0).contains(.unordered)
      },
      uses(
        "queue_limit", \.queueLimit, inPlan: plan.hasOwnQueueLimit, withinSites: true,
        "on links of unlimited bandwidth"
      ) { isReal || isLimited($0) },
      uses(
        "congestion", { _ in Never?.none }, inPlan: plan.congestion != defaults.congestion, withinSites: true,
        "on unordered links"
      ) { isReal || orderings($0).contains(.ordered) },
    ]
    return selectionUses + routeUses + rules.joined()
  }

  private var hasJitter: Bool {
    let patches = spec.links.overrides + spec.faults.compactMap(\.fault.linkPatch)
    let named = patches.map(\.jitter) + (spec.links.routes?.classes.map(\.jitter) ?? [])
    if named.contains(where: { $0 ?? Jitter.none != Jitter.none }) { return true }
    guard spansSites, spec.links.jitter != .given(.none) else { return false }
    if case .figures = spec.links.matrix { return spec.links.jitter != .measured }
    return true
  }

  private static let betweenSitesOnly = "with one site in use: it applies between sites"

  private var selectionUses: [SettingUse] {
    (overrides + faults).flatMap { key, patch in
      let isEmpty = !links.contains(where: patch.concerns)
      let bothWays = SettingUse("\(key).both_ways", isIgnored: Set(patch.from) == Set(patch.to), "when from equals to")
      return [SettingUse(key, isIgnored: isEmpty, "with one site, unless from and to both name it")]
        + (patch.bothWays ? [bothWays] : [])
    }
  }

  private var routeUses: [SettingUse] {
    guard let routes = spec.links.routes?.classes else { return [] }
    var uses = [SettingUse("links.routes", isIgnored: !spansSites, Self.betweenSitesOnly)]
    for (index, route) in routes.enumerated() {
      if route.hold != RouteKeys.defaults.hold {
        uses.append(SettingUse("links.routes[\(index)].hold", isIgnored: routes.count == 1, "with one route"))
      }
      if route.weight != RouteKeys.defaults.weight {
        uses.append(
          SettingUse("links.routes[\(index)].weight", isIgnored: routes.count < 3, "with fewer than three routes"))
      }
    }
    return uses
  }

  /// The uses of one property in every layer that sets it. `withinSites` says whether its value in `links` applies there.
  private func uses(
    _ name: String, _ value: (LinkPatch) -> (some Any)?, inPlan: Bool, withinSites: Bool = false, _ reason: String = "",
    mayMatter: (Link) -> Bool = { _ in true }
  ) -> [SettingUse] {
    func use(_ key: String, on selected: [Link], below later: ArraySlice<Layer>) -> SettingUse {
      let reached = selected.filter { link in
        !later.contains { value($0.patch) != nil && $0.patch.concerns(from: link.from, to: link.to) }
      }
      let reason =
        selected.isEmpty
        ? Self.betweenSitesOnly : reached.isEmpty ? "because overrides replace it on every link" : reason
      return SettingUse("\(key).\(name)", isIgnored: !reached.contains(where: mayMatter), reason)
    }
    var uses =
      inPlan
      ? [use("links", on: links.filter { withinSites || spansSites && $0.from != $0.to }, below: overrides[...])] : []
    for (index, layer) in (overrides + faults).enumerated() where value(layer.patch) != nil {
      uses.append(use(layer.key, on: links.filter(layer.patch.concerns), below: overrides.dropFirst(index + 1)))
    }
    return uses
  }

  private var links: [Link] {
    // Validation rejects more sites, but may not have run yet.
    let sites = spec.sites.prefix(Validation.siteLimit)
    return sites.flatMap { from in sites.map { (from, $0) } }
  }

  /// The values that a property of a link has at some time of the run.
  private func values<Value>(_ value: (LinkPatch) -> Value?, on link: Link, base: Value) -> [Value] {
    func values(in layers: [Layer]) -> [Value] {
      layers.map(\.patch).filter { $0.concerns(from: link.from, to: link.to) }.compactMap(value)
    }
    return [values(in: overrides).last ?? base] + values(in: faults)
  }

  private func orderings(_ link: Link) -> [Ordering] { values(\.ordering, on: link, base: spec.links.ordering) }

  private func isLimited(_ link: Link) -> Bool {
    let base = link.from == link.to ? nil : spec.links.bandwidth.map(LinkPatch.Capacity.limited)
    return values(\.bandwidth, on: link, base: base ?? .unlimited).contains { $0 != .unlimited }
  }
}
