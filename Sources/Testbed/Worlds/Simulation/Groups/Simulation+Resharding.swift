import Raft
import RaftBase
import RaftKeyValue
import RaftNetworkModel
import RaftWire
import RaftWorkload

/// Scaling out and in by whole groups, with their share of the keys.
extension Simulation {
  /// Whether keys are being moved between groups; another change must wait until the move is complete.
  package var isRegrouping: Bool { resharder.isMoving }

  /// Adds a group whose voters are new machines, and moves its share of the keys to it while clients keep running.
  /// ``Observations/groupChanges`` reports when the move is complete.
  ///
  /// - Parameters:
  ///   - nodes: The voters' machines, at least one.
  ///   - site: The site of the initial leader and of the key mover.
  /// - Returns: The group's ID; nil while an earlier change is in progress.
  /// - Throws: ``RaftNetworkModel/NetworkError`` when the network takes no more endpoints.
  package mutating func scaleOut(_ nodes: [SimulationSetup.Node], ledFrom site: SiteID) throws -> GroupID? {
    guard !isRegrouping else { return nil }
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
    guard !isRegrouping, group != .first, let next = router.removing(group) else { return false }
    try begin(.removed(group), to: next, at: site)
    return true
  }

  private mutating func begin(
    _ change: GroupChange.Change, to next: KeyRouter, at site: SiteID
  ) throws(NetworkError) {
    var servers: [GroupID: [NodeID]] = [:]
    for group in groupIDs { servers[group] = nearestFirst(groups[group.slot].members, to: site) }
    let mover = KeyMover(from: router, to: next, servers: servers)
    try resharder.begin(change, with: mover, at: site, of: &transport, now: now)
    drainMover()
  }

  /// Sends what the mover wants to send, and sets its timer or ends the move.
  mutating func drainMover() {
    guard let endpoint = resharder.endpoint else { return }
    for send in resharder.takeSends() {
      let bytes = FrameEncoder.size(of: Frame.shardRequest(send.request))
      let message = SimulatedEvent.order(
        send.request, to: send.to, bytes: UInt32(truncatingIfNeeded: bytes),
        incarnation: machines[send.to.slot].incarnation)
      if isTracing { tracer?.recordUntracedSend() }
      transmit(message, from: endpoint, to: machines[send.to.slot].endpoint, bytes, at: now)
    }
    if let ended = resharder.finish(at: now) {
      announce(ended.router)
      if case .removed(let group) = ended.change { removeGroup(group) }
      observations.groupChanges.append(ended)
    } else if let (time, version) = resharder.arm(at: now) {
      queue.schedule(at: time, .mover(version))
    }
  }
}
