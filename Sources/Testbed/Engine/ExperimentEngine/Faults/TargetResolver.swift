import Raft
import RaftBase
import RaftCloud
import RaftExperiment
import RaftNetworkModel
import RaftTraces

/// Resolves the targets of faults at injection time.
final class TargetResolver {
  /// One side of a partition, or a target in it: sites with their clients, or nodes.
  struct Party {
    var places: [NetworkLocation] = []
    var names: [String] = []
    var nodes: [NodeID] = []
  }

  private let deployment: Deployment
  private var random: RandomSource
  private var run: RunContext { deployment.run }

  init(_ deployment: Deployment) {
    self.deployment = deployment
    random = RandomSource(seed: deployment.run.spec.seed, stream: 0xFA17)
  }

  /// The nodes that a target stands for now; random choices are among nodes for which `isFit` holds.
  /// `onMiss` gets the items of a list that stand for no node, unless all do.
  func resolve(_ target: Target, onMiss: (Target) -> Void = { _ in }, where isFit: (NodeID, ProcessStatus) -> Bool)
    -> [NodeID]
  {
    let configuration = run.configuration(of: .first)
    let fit = deployment.members.all.filter { isFit($0, run.status(of: $0)) }
    // A node that is down has no role.
    let up = fit.filter { run.status(of: $0).isUp }
    switch target.meaning(in: run.spec) {
    case .all: return fit
    case .list:
      var (taken, missed) = ([NodeID](), [Target]())
      for item in target.itemsInOrderOfChoice {
        let nodes = resolve(item, where: { !(item.isRandom && taken.contains($0)) && isFit($0, $1) })
        if nodes.isEmpty { missed.append(item) }
        taken += nodes.filter { !taken.contains($0) }
      }
      if !taken.isEmpty { missed.forEach(onMiss) }
      return taken
    case .node(let site, let number):
      return fit.filter { run.name(of: $0) == "\(site).\(number)" }
    case .site(let name): return fit.filter { isNode($0, in: name) }
    case .leader:
      return run.leader(of: .first).map { fit.contains($0) ? [$0] : [] } ?? []
    case .follower(let site):
      let leader = run.leader(of: .first)
      return draw(up.filter { $0 != leader && configuration.isVoter($0) }, at: site)
    case .learner(let site):
      return draw(up.filter { configuration.isLearner($0) }, at: site)
    case .relay(let site):
      let routes = run.leader(of: .first).map(run.world.relayRoutes) ?? [:]
      return draw(up.filter(routes.values.contains), at: site)
    case .any(let site):
      return draw(fit.filter { configuration.members.contains($0) }, at: site)
    case .secretary(let site): return draw(workers(.secretary, where: isFit), at: site)
    case .observer(let site): return draw(workers(.observer, where: isFit), at: site)
    }
  }

  /// The same, and all that share their machines. With `includingFleet` a site, a zone or `all` includes its secretaries and observers.
  func resolveMachines(
    _ target: Target, includingFleet: Bool, onMiss: (Target) -> Void = { _ in },
    where isFit: (NodeID, ProcessStatus) -> Bool
  ) -> [NodeID] {
    let members = resolve(target, onMiss: { if !includingFleet || pools(of: $0) == nil { onMiss($0) } }, where: isFit)
    var nodes = Set(members.flatMap(run.plan.nodes(onMachineOf:)))
    if includingFleet, let pools = pools(of: target) {
      nodes.formUnion(deployment.fleet.live.filter { pools.contains($0.pool) }.compactMap(\.node))
    }
    return nodes.sorted().filter { isFit($0, run.status(of: $0)) }
  }

  func isZone(_ target: Target, of node: NodeID) -> Bool {
    guard case .site(let name) = target.meaning(in: run.spec) else { return false }
    return run.spec.siteID(of: name) == nil && isNode(node, in: name)
  }

  private func isNode(_ node: NodeID, in siteOrZone: String) -> Bool {
    if let site = run.spec.siteID(of: siteOrZone) { return run.site(of: node) == site }
    return deployment.fleet.instance(of: node).map { isPool($0.pool, in: siteOrZone) } ?? false
  }

  private func isPool(_ pool: MarketID, in siteOrZone: String) -> Bool {
    guard let (site, zone) = run.spec.place(named: siteOrZone), site == run.name(of: pool.site) else { return false }
    return zone == nil || zone == pool.zone
  }

  /// The pools of the whole sites and zones in a target; nil if it names none.
  func pools(of target: Target) -> [MarketID]? {
    let names = target.items.flatMap { item -> [String] in
      switch item.meaning(in: run.spec) {
      case .all: run.spec.sites
      case .site(let name): [name]
      default: []
      }
    }
    guard !names.isEmpty else { return nil }
    return deployment.fleet.markets.settings.map(\.id).filter { pool in names.contains { isPool(pool, in: $0) } }
  }

  /// The live secretaries or observers that are up, have no revocation notice and satisfy `isFit`.
  private func workers(_ role: NodeRole, where isFit: (NodeID, ProcessStatus) -> Bool) -> [NodeID] {
    deployment.fleet.live.filter { $0.role == role && $0.lifeCycle.noticedAt == nil }.compactMap(\.node)
      .filter { run.status(of: $0).isUp && isFit($0, run.status(of: $0)) }
  }

  /// A fault on a node that another fault has already silenced would measure nothing, so those that run come first.
  private func draw(_ nodes: [NodeID], at site: String?) -> [NodeID] {
    let local = nodes.filter { node in site.map { run.spec.siteID(of: $0) == run.site(of: node) } ?? true }
    let running = local.filter { run.status(of: $0) == .running }
    let eligible = running.isEmpty ? local : running
    guard !eligible.isEmpty else { return [] }
    return [eligible[Int(random.next(below: UInt64(eligible.count)))]]
  }

  // MARK: Partitions

  /// By part, then by target. A random choice is none of the nodes that another target stands for, and `all` is the rest.
  func parties(of plan: PartitionPlan) -> [[Party]] {
    var parties = plan.parts.map { $0.map { $0.isRandom || $0 == .all ? Party() : party($0) } }
    for (row, part) in plan.parts.enumerated() {
      for (column, target) in part.enumerated() where target.isRandom || target == .all {
        let others = parties.joined()
        let sites = run.spec.sites.filter { !others.flatMap(\.names).contains($0) }
        parties[row][column] =
          target == .all
          ? Party(places: sites.compactMap(run.spec.siteID).map(NetworkLocation.site), names: sites)
          : party(target, avoiding: others.flatMap(\.nodes))
      }
    }
    return parties
  }

  func party(_ target: Target, avoiding taken: [NodeID] = []) -> Party {
    if case .site(let name) = target.meaning(in: run.spec), let site = run.spec.siteID(of: name) {
      return Party(places: [.site(site)], names: [name])
    }
    let nodes = resolveMachines(target, includingFleet: true, where: { node, _ in !taken.contains(node) })
    let hosts = nodes.filter { run.plan.host(of: $0) == $0 }
    return Party(
      places: hosts.map { .endpoint(run.world.state(of: $0).endpoint) }, names: nodes.map { run.name(of: $0) },
      nodes: nodes)
  }
}
