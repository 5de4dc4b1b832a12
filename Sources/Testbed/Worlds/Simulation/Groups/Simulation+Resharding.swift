import Raft
import RaftBase
import RaftKeyValue
import RaftNetworkModel
import RaftWorkload

/// Scaling out and in by whole groups, with their share of the keys.
extension Simulation {
  /// The key mover's reply address, which no client has.
  static let moverAddress = ClientAddress(UInt64(UInt32.max))

  /// Whether keys are being moved between groups; another change must wait until the move is complete.
  package var isRegrouping: Bool { move != nil }

  /// Adds a group whose voters are new machines, and moves its share of the keys to it while clients keep running.
  /// ``Observations/groupChanges`` reports when the move is complete.
  ///
  /// - Parameters:
  ///   - nodes: The voters' machines, at least one.
  ///   - site: The site of the initial leader and of the key mover.
  /// - Returns: The group's ID; nil while an earlier change is in progress.
  /// - Throws: ``RaftNetworkModel/NetworkError`` when the network takes no more endpoints.
  package mutating func scaleOut(_ nodes: [SimulationSetup.Node], ledFrom site: SiteID) throws -> GroupID? {
    guard move == nil else { return nil }
    let group = try addGroup(nodes, ledFrom: site)
    try begin(.added(group), to: router.adding(group), at: site)
    return group
  }

  /// Moves a group's keys to the other groups while clients keep running, then removes the group and its machines.
  ///
  /// - Parameters:
  ///   - group: The group, which is not the first one.
  ///   - site: Where the key mover runs.
  /// - Returns: Whether it began: not while an earlier change is in progress, nor for a group that has no keys.
  /// - Throws: ``RaftNetworkModel/NetworkError`` when the network takes no more endpoints.
  package mutating func scaleIn(_ group: GroupID, from site: SiteID) throws(NetworkError) -> Bool {
    guard move == nil, group != .first, let next = router.removing(group) else { return false }
    try begin(.removed(group), to: next, at: site)
    return true
  }

  private mutating func begin(
    _ change: GroupChange.Change, to next: KeyRouter, at site: SiteID
  ) throws(NetworkError) {
    let endpoint = try moverEndpoint(at: site)
    var servers: [GroupID: [NodeID]] = [:]
    for group in groupIDs { servers[group] = nearestFirst(groups[group.slot].members, to: site) }
    var mover = KeyMover(from: router, to: next, servers: servers)
    mover.start(at: now)
    move = KeyMove(mover: mover, change: change, began: now, endpoint: endpoint)
    drainMover()
  }

  /// Successive movers at a site reuse one endpoint.
  private mutating func moverEndpoint(at site: SiteID) throws(NetworkError) -> EndpointID {
    if let known = moverEndpoints.first(where: { network.sites[$0.slot] == site }) { return known }
    let endpoint = try transport.addEndpoint(at: site)
    moverEndpoints.append(endpoint)
    return endpoint
  }

  // MARK: Events

  mutating func receiveMoveReply(_ reply: ClientReply, from node: NodeID) {
    guard let endpoint = move?.endpoint, !transport.isCut(machines[node.slot].endpoint, endpoint) else { return }
    move?.mover.receive(reply, from: node, at: now)
    drainMover()
  }

  mutating func advanceMover(_ version: RoutingVersion) {
    guard let current = move, current.mover.new.version == version, current.armed == now else { return }
    move?.armed = .distantFuture
    move?.mover.advance(to: now)
    drainMover()
  }

  mutating func sendToMover(_ reply: ClientReply, _ slot: Int, _ bytes: Int, ready: Instant) {
    guard let endpoint = move?.endpoint else { return }
    send(.answer(reply, from: machines[slot].id), slot, to: endpoint, bytes, ready: ready)
  }

  /// Sends what the mover wants to send, sets its timer, and ends the move when it is done.
  private mutating func drainMover() {
    guard let current = move else { return }
    move?.mover.sends.removeAll(keepingCapacity: true)
    for send in current.mover.sends {
      let target = machines[send.to.slot].endpoint
      let bytes = MessageSizes.bytes(send.request)
      let message = SimulatedEvent.order(
        send.request, to: send.to, bytes: UInt32(truncatingIfNeeded: bytes),
        incarnation: machines[send.to.slot].incarnation)
      transmit(message, from: current.endpoint, to: target, bytes, at: now)
    }
    if current.mover.isDone { return endMove(current) }
    let deadline = max(current.mover.nextDeadline, now + .nanoseconds(1))
    guard deadline < current.armed || current.armed <= now else { return }
    move?.armed = deadline
    queue.schedule(at: deadline, .mover(current.mover.new.version))
  }

  private mutating func endMove(_ ended: KeyMove) {
    move = nil
    announce(ended.mover.new)
    if case .removed(let group) = ended.change { removeGroup(group) }
    observations.groupChanges.append(
      GroupChange(
        change: ended.change, router: router, began: ended.began, ended: now, progress: ended.mover.progress))
  }
}
