import Raft
import RaftExperiment
import RaftNetworkModel
import RaftTraces

/// Resolves targets at injection time.
extension ExperimentRun {
  /// The nodes that a target stands for now; random choices are among nodes for which `isFit` holds.
  func resolve(_ target: Target, where isFit: (NodeID, ProcessStatus) -> Bool) -> [NodeID] {
    let fit = members.filter { isFit($0, status(of: $0)) }
    switch target {
    case .node(let site, let number):
      return namedMembers["\(site).\(number)"].map { fit.contains($0) ? [$0] : [] } ?? []
    case .site(let name):
      guard let site = plan.spec.siteID(of: name) else { return [] }
      return fit.filter { self.site(of: $0) == site }
    case .leader:
      return leader(of: .first).map { fit.contains($0) ? [$0] : [] } ?? []
    case .follower(let site):
      let (leader, configuration) = (leader(of: .first), configuration)
      return draw(fit.filter { $0 != leader && configuration.isVoter($0) }, at: site)
    case .learner(let site):
      let configuration = configuration
      return draw(fit.filter { configuration.isLearner($0) }, at: site)
    case .any(let site):
      let configuration = configuration
      return draw(fit.filter { configuration.members.contains($0) }, at: site)
    case .secretary(let site): return draw(workers(.secretary, where: isFit), at: site)
    case .observer(let site): return draw(workers(.observer, where: isFit), at: site)
    }
  }

  /// The nodes of a role of the fleet that work and are not about to go.
  func workers(_ role: NodeRole, where isFit: (NodeID, ProcessStatus) -> Bool) -> [NodeID] {
    fleet.present.map { fleet.fleetInstances[$0] }.compactMap { fleetInstance in
      guard fleetInstance.role == role, fleetInstance.revokedAt == nil, case .working(let node) = fleetInstance.state,
        isFit(node, status(of: node))
      else { return nil }
      return node
    }
  }

  private func draw(_ nodes: [NodeID], at site: String?) -> [NodeID] {
    let eligible = nodes.filter { node in site.map { plan.spec.siteID(of: $0) == self.site(of: node) } ?? true }
    guard !eligible.isEmpty else { return [] }
    return [eligible[Int(random.next(below: UInt64(eligible.count)))]]
  }

  /// The places on the network that a target stands for, and their names: a site with its clients, or nodes.
  func party(_ target: Target) -> (places: [NetworkLocation], names: [String]) {
    if case .site(let name) = target { return (plan.spec.siteID(of: name).map { [.site($0)] } ?? [], [name]) }
    let nodes = resolve(target, where: { _, _ in true })
    return (nodes.map { .endpoint(world.state(of: $0).endpoint) }, nodes.map { name([$0]) })
  }
}
