import Raft
import RaftBase
import RaftKeyValue
import RaftNetworkModel
import RaftWorkload

/// How clients find the group of a key.
extension Simulation {
  /// Shards the key space before any key is written: adds groups until there are `count`, routes keys over all of them,
  /// and assigns their leaders to `sites` round-robin, starting with the first group at the first site. A count of one
  /// changes nothing.
  ///
  /// - Parameters:
  ///   - count: The total number of groups.
  ///   - nodes: The machines of each further group's voters, at least one.
  ///   - sites: The leaders' sites, at least one.
  /// - Throws: ``RaftNetworkModel/NetworkError`` when the network takes no more endpoints.
  package mutating func split(
    intoGroups count: Int, nodes: [SimulationSetup.Node], ledFrom sites: [SiteID]
  ) throws {
    precondition(!sites.isEmpty, "somewhere groups have to be led from")
    guard count > groups.count else { return }
    if let voter = members(of: .first).first(where: { machines[$0.slot].site == sites[0] }) { campaign(voter) }
    while groups.count < count { _ = try addGroup(nodes, ledFrom: sites[groups.count % sites.count]) }
    setRouter(KeyRouter(groups: groupIDs, version: router.version.next))
  }

  /// Divides the key space at the start, over the first group and `others`, whose nodes may share machines.
  package mutating func split(adding others: [[SimulationSetup.Node]], leaders: [NodeID]) throws {
    for nodes in others { _ = try addLeaderlessGroup(nodes) }
    // Only now, since each new replica resets its machine's connections.
    for leader in leaders { campaign(leader) }
    if !others.isEmpty { setRouter(KeyRouter(groups: groupIDs, version: router.version.next)) }
  }

  /// Sets the initial key routing for all current and future clients. It moves no keys, so none may have been written
  /// yet, and prepared keys must already be in the right groups. A routing that is not newer than the current one is
  /// ignored.
  package mutating func setRouter(_ router: KeyRouter) {
    precondition(router.groups.allSatisfy { groupIDs.contains($0) }, "the routing names a group that is not there")
    precondition(
      !isRegrouping && (0..<machineCount).allSatisfy { machines[$0].process.server.store.writtenKeyCount == 0 },
      "keys were written already, which have to be moved")
    announce(router)
  }

  mutating func announce(_ router: KeyRouter) {
    guard router.version > self.router.version else { return }
    self.router = router
    for slot in clients.indices { clients[slot].setRouter(router) }
  }

  /// Tells a site's clients, which already know the first group, about the other groups, the members' sites and the
  /// current routing.
  mutating func introduceGroups(toClients slot: Int) {
    for member in memberIDs { clients[slot].setSite(of: member, to: site(of: member)) }
    for group in groupIDs.dropFirst() { introduce(group, toClients: slot) }
    clients[slot].setRouter(router)
  }

  mutating func introduce(_ group: GroupID, toClients slot: Int) {
    clients[slot].setServers(nearestFirst(groups[group.slot].members, to: clients[slot].site), of: group)
  }

  /// Sorts nodes by their delay to a site, then by node ID.
  func nearestFirst(_ nodes: ContiguousArray<NodeID>, to site: SiteID) -> [NodeID] {
    nodes.map {
      (node: $0, delay: machines[$0.slot].site == site ? .zero : setup.links[machines[$0.slot].site, site].delay)
    }
    .sorted { ($0.delay, $0.node) < ($1.delay, $1.node) }
    .map(\.node)
  }
}
