import Raft
import RaftBase
import RaftKeyValue

/// Sends reads to the ``ReadReplicas``. A backlog that they cannot serve overflows to other members.
extension SiteClients {
  /// Replaces a group's servers to ask, nearest first; an empty list is ignored. Attempts in flight still wait.
  package mutating func setServers(_ nodes: [NodeID], of group: GroupID = .first) {
    guard !nodes.isEmpty else { return }
    routes.setServers(nodes, of: group)
    replicas.setMembers(nodes, of: group)
  }

  /// Replaces the observers of a site, by default this one. They serve the first group.
  package mutating func setReaders(_ nodes: [NodeID], at place: SiteID? = nil) {
    replicas.setObservers(nodes, at: place ?? site)
  }

  /// Tells the clients where a node is. Members whose site is unknown do not share reads.
  package mutating func setSite(of node: NodeID, to site: SiteID) { replicas.setSite(of: node, to: site) }

  /// The replicas that get no reads at present because they timed out.
  package func avoidedReplicas(at now: Instant) -> [NodeID] { routes.known.flatMap { replicas[$0].timedOut(at: now) } }

  /// Records that a server has completed a request as a group's leader.
  @inline(__always)
  mutating func recordLeader(_ leader: NodeID, of group: GroupID, at now: Instant) {
    routes[group].leader = leader
    guard lanes.leader(of: group) != leader else { return }
    lanes.changeLeader(to: leader, of: group)
    replicas.setLeader(leader, of: group)
  }

  /// The replica for the next attempt of a read; nil when none is usable.
  @inline(__always)
  mutating func replica(for slot: Int, at now: Instant) -> NodeID? {
    let (group, consistency) = (sessions[slot].group, sessions[slot].consistency)
    guard replicas.share(readsOf: group, consistency) else { return nil }
    guard sessions[slot].attempts == 0 else {
      return replicas.chooseForRetry(in: group) { lanes.load(ofReplica: $0, consistency, at: now) }
    }
    while let node = replicas.choose(
      in: group, weight: weight(slot), at: now, load: { lanes.load(ofReplica: $0, consistency, at: now) })
    {
      if !replicas[group].isSilent(node) || probe(node, with: slot, at: now) { return node }
    }
    return nil
  }

  /// Begins the probe of a silent replica, and returns whether the session's read is that probe.
  ///
  /// A bundle is not, or all of its reads would wait for the timeout. A single read that counts nowhere goes instead; its
  /// timeout is recorded in advance, and the node's reply to any probe before then revokes that.
  @inline(never)
  private mutating func probe(_ node: NodeID, with slot: Int, at now: Instant) -> Bool {
    let group = sessions[slot].group
    defer { routes[group].deferToProbes(of: replicas[group]) }
    guard weight(slot) > 1 else { return true }
    let request = ClientRequest(
      client: sessions.unsentClient, sequence: SequenceNumber(0), operation: sessions[slot].operation,
      consistency: sessions[slot].consistency)
    sends.append(ClientSend(to: node, request: request))
    replicas.recordTimeout(of: node, in: group, asked: .distantFuture, at: now + settings.attemptTimeout)
    return false
  }

  /// Handles the reply to a probe that was sent for a bundle.
  mutating func receiveProbeReply(from node: NodeID, at now: Instant) {
    for group in routes.known where replicas[group].awaitsProbe(of: node, at: now) {
      replicas.recordResponse(of: node, in: group)
      routes[group].recordResponse(of: node)
    }
  }

  /// The nearest member with spare capacity for a read that the site's replicas hold back; nil if there is none.
  mutating func overflowServer(for choice: OperationSource.Choice, in group: GroupID, at now: Instant) -> NodeID? {
    let consistency = schedule.phases[choice.phase].consistency
    guard choice.kind.isRead, replicas.share(readsOf: group, consistency) else { return nil }
    let needsLeader = consistency == .linearizable && !settings.linearizableReads.includesMembers
    let isLeaderFull = !queues.isEmpty(ArrivalQueues.index(group, isForLeader: true))
    for position in routes[group].positions {
      // As for the replicas, the backoff does not grow during a backlog.
      let node = routes[group].server(position, at: now).node
      guard routes[group].isUsable(node, at: now), node == routes[group].leader ? !isLeaderFull : !needsLeader,
        !replicas[group].contains(node)
      else { continue }
      let lane = lanes.lane(ofReplica: node, consistency)
      lanes.holdBacklog(in: lane, at: now)
      if lanes.nextStart(in: lane, isLate: true) <= now { return node }
    }
    return nil
  }

  /// Records that a server rejected a read. Returns another replica to ask if the server is one of those that share reads.
  mutating func replica(after server: NodeID, rejected slot: Int, at now: Instant) -> NodeID? {
    guard sessions[slot].isRead, replicas.recordRejection(by: server, in: sessions[slot].group, at: now) else {
      return nil
    }
    return replica(for: slot, at: now)
  }
}
