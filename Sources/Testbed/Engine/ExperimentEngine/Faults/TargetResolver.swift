import Raft
import RaftBase
import RaftCloud
import RaftExperiment
import RaftNetworkModel
import RaftTraces

/// Resolves the targets of faults at injection time.
final class TargetResolver {
  private let deployment: Deployment
  private var random: RandomSource
  private var run: RunContext { deployment.run }

  init(_ deployment: Deployment) {
    self.deployment = deployment
    random = RandomSource(seed: deployment.run.spec.seed, stream: 0xFA17)
  }

  /// The nodes that a target stands for now; random choices are among nodes for which `isFit` holds.
  func resolve(_ target: Target, where isFit: (NodeID, ProcessStatus) -> Bool) -> [NodeID] {
    let configuration = run.configuration(of: .first)
    let fit = deployment.members.all.filter { isFit($0, run.status(of: $0)) }
    switch target.meaning(in: run.spec) {
    case .node(let site, let number):
      return fit.filter { run.name(of: $0) == "\(site).\(number)" }
    case .site(let name): return fit.filter { isNode($0, in: name) }
    case .leader:
      return run.leader(of: .first).map { fit.contains($0) ? [$0] : [] } ?? []
    case .follower(let site):
      let leader = run.leader(of: .first)
      return draw(fit.filter { $0 != leader && configuration.isVoter($0) }, at: site)
    case .learner(let site):
      return draw(fit.filter { configuration.isLearner($0) }, at: site)
    case .relay(let site):
      let routes = run.leader(of: .first).map(run.world.relayRoutes) ?? [:]
      return draw(fit.filter(routes.values.contains), at: site)
    case .any(let site):
      return draw(fit.filter { configuration.members.contains($0) }, at: site)
    case .secretary(let site): return draw(workers(.secretary, where: isFit), at: site)
    case .observer(let site): return draw(workers(.observer, where: isFit), at: site)
    }
  }

  /// The same, and all that share their machines. With `includingFleet` a site or zone includes its secretaries and observers.
  func resolveMachines(_ target: Target, includingFleet: Bool, where isFit: (NodeID, ProcessStatus) -> Bool) -> [NodeID]
  {
    var nodes = Set(resolve(target, where: isFit).flatMap(run.plan.nodes(onMachineOf:)))
    if includingFleet, case .site(let name) = target.meaning(in: run.spec) {
      nodes.formUnion(deployment.fleet.live.compactMap(\.node).filter { isNode($0, in: name) })
    }
    return nodes.sorted().filter { isFit($0, run.status(of: $0)) }
  }

  func isZone(_ target: Target, of node: NodeID) -> Bool {
    guard case .site(let name) = target.meaning(in: run.spec) else { return false }
    return run.spec.siteID(of: name) == nil && isNode(node, in: name)
  }

  private func isNode(_ node: NodeID, in siteOrZone: String) -> Bool {
    if let site = run.spec.siteID(of: siteOrZone) { return run.site(of: node) == site }
    return deployment.fleet.instance(of: node).map { isPool($0.pool, inZone: siteOrZone) } ?? false
  }

  private func isPool(_ pool: MarketID, inZone name: String) -> Bool {
    run.spec.zones(named: name).contains { $0.site == run.name(of: pool.site) && $0.zone == pool.zone }
  }

  /// The pools of a target that is a whole site or zone; nil for any other.
  func pools(of target: Target) -> [MarketID]? {
    guard case .site(let name) = target.meaning(in: run.spec) else { return nil }
    return deployment.fleet.markets.settings.map(\.id).filter {
      run.name(of: $0.site) == name || isPool($0, inZone: name)
    }
  }

  /// The live secretaries or observers that have no revocation notice and satisfy `isFit`.
  private func workers(_ role: NodeRole, where isFit: (NodeID, ProcessStatus) -> Bool) -> [NodeID] {
    deployment.fleet.live.filter { $0.role == role && $0.lifeCycle.noticedAt == nil }.compactMap(\.node)
      .filter { isFit($0, run.status(of: $0)) }
  }

  private func draw(_ nodes: [NodeID], at site: String?) -> [NodeID] {
    let eligible = nodes.filter { node in site.map { run.spec.siteID(of: $0) == run.site(of: node) } ?? true }
    guard !eligible.isEmpty else { return [] }
    return [eligible[Int(random.next(below: UInt64(eligible.count)))]]
  }

  /// The network locations of a target, and their names: a site with its clients, or nodes.
  func party(_ target: Target) -> (places: [NetworkLocation], names: [String]) {
    if case .site(let name) = target.meaning(in: run.spec), let site = run.spec.siteID(of: name) {
      return ([.site(site)], [name])
    }
    let nodes = resolveMachines(target, includingFleet: true, where: { _, _ in true })
    let hosts = nodes.filter { run.plan.host(of: $0) == $0 }
    return (hosts.map { .endpoint(run.world.state(of: $0).endpoint) }, nodes.map { run.name(of: $0) })
  }
}
