import Raft
import RaftBase
import RaftKeyValue
import RaftNetworkModel

/// Which replicas share the reads of a site.
///
/// The site's observers do, unless linearizable reads are to go to the leader only.
/// With ``ClientSettings/ReadRouting/nearest`` so do its voters and learners; a site that has no replica, or has lost all,
/// spreads its reads over the replicas at the nearest site. Each read goes to the replica with the fewest reads in
/// flight, so shares follow what the replicas can serve. A backlog that they cannot serve overflows to other members.
extension SiteClients {
  /// How long a replica is avoided after it rejected a read. Short, since trying it again costs one local round trip.
  static let rejectionAvoidance = TimeSpan.milliseconds(100)

  /// Replaces a group's servers to ask, nearest first; an empty list is ignored. Attempts in flight still wait.
  package mutating func setServers(_ nodes: [NodeID], of group: GroupID = .first) {
    guard !nodes.isEmpty else { return }
    routes.setServers(nodes, of: group)
    updateReplicas(of: group)
  }

  /// Replaces the observers of a site, by default this one. They serve the first group.
  package mutating func setReaders(_ nodes: [NodeID], at place: SiteID? = nil) {
    guard observers.updateValue(nodes, forKey: place ?? site) ?? [] != nodes else { return }
    updateReplicas(of: .first)
  }

  /// Tells the clients where a node is. Members whose site is unknown do not share reads.
  package mutating func setSite(of node: NodeID, to site: SiteID) {
    guard sites.updateValue(site, forKey: node) != site, settings.linearizableReads.includesMembers else { return }
    for group in routes.known where routes[group].contains(node) { updateReplicas(of: group) }
  }

  /// The replicas that get no reads at present because they timed out.
  package func avoidedReplicas(at now: Instant) -> [NodeID] {
    routes.known.flatMap { replicas[Int($0.rawValue)].timedOut(at: now) }
  }

  /// Lists the replicas of the nearest sites, up to the first site that is not lost. Lost replicas stay, to be probed.
  private mutating func updateReplicas(of group: GroupID) {
    let place = Int(group.rawValue)
    while replicas.count <= place { replicas.append(ServerTable([])) }
    let members = settings.linearizableReads.includesMembers ? routes[group].nodes : []
    let lost = replicas[place].lost
    let spared = settings.linearizableReads == .followers ? lanes.leader(of: group) : nil
    var (nodes, listed): ([NodeID], Set<SiteID>) = ([], [])
    for candidate in [site] + members.compactMap({ sites[$0] }) where listed.insert(candidate).inserted {
      let there = members.filter { sites[$0] == candidate } + (group == .first ? observers[candidate] ?? [] : [])
      let others = there.filter { $0 != spared }
      nodes += lost.isSuperset(of: others) ? there : others
      if !lost.isSuperset(of: nodes) { break }
    }
    replicas[place].replace(with: nodes)
  }

  /// Records that a server has completed a request as a group's leader.
  @inline(__always)
  mutating func recordLeader(_ leader: NodeID, of group: GroupID, at now: Instant) {
    routes[group].leader = leader
    guard lanes.leader(of: group) != leader else { return }
    // Reads overflow to any member.
    lanes.changeLeader(
      to: leader, of: group, servers: replicas[Int(group.rawValue)].nodes + routes[group].nodes, at: now)
    if settings.linearizableReads == .followers { updateReplicas(of: group) }
  }

  /// Records that a read timed out at a server, if that is one of the replicas.
  mutating func recordReplicaTimeout(of node: NodeID, in group: GroupID, asked: Instant, at now: Instant) {
    let avoidance = settings.serverAvoidance
    if replicas[Int(group.rawValue)].recordTimeout(of: node, asked: asked, at: now, avoidance: avoidance) {
      updateReplicas(of: group)
    }
  }

  /// Records that a server replied in time, if it is one of the replicas.
  @inline(__always)
  mutating func recordReplicaResponse(of node: NodeID, in group: GroupID) {
    if replicas[Int(group.rawValue)].recordResponse(of: node) { updateReplicas(of: group) }
  }

  /// Whether a group has replicas for reads of a consistency. Mutating, because the compiler otherwise copies all clients for it.
  @inline(__always)
  mutating func sharesReads(of group: GroupID, _ consistency: ReadConsistency) -> Bool {
    if replicas[Int(group.rawValue)].isEmpty { return false }
    return settings.linearizableReads != .leaderOnly || consistency != .linearizable
  }

  /// The replica for the next attempt of a read; nil when none is usable.
  @inline(__always)
  mutating func replica(for slot: Int, at now: Instant) -> NodeID? {
    let (place, consistency) = (Int(slots[slot].group.rawValue), slots[slot].consistency)
    guard sharesReads(of: slots[slot].group, consistency) else { return nil }
    guard slots[slot].attempts == 0 else {
      return replicas[place].shareRetry { lanes.load(ofReplica: $0, consistency, at: now) }
    }
    let (trial, weight) = (settings.attemptTimeout, slots[slot].weight)
    while let node = replicas[place].share(
      at: now, trial: trial, weight: weight, load: { lanes.load(ofReplica: $0, consistency, at: now) })
    {
      if !replicas[place].isSilent(node) || probe(node, with: slot, at: now) { return node }
    }
    return nil
  }

  /// Begins the probe of a silent replica, and returns whether the session's read is that probe.
  ///
  /// A bundle is not, or all of its reads would wait for the timeout. A single read that counts nowhere goes instead; its
  /// timeout is recorded in advance, and the node's reply to any probe before then revokes that.
  @inline(never)
  private mutating func probe(_ node: NodeID, with slot: Int, at now: Instant) -> Bool {
    let (group, place) = (slots[slot].group, Int(slots[slot].group.rawValue))
    defer { routes[group].deferToProbes(of: replicas[place]) }
    guard weight(slot) > 1 else { return true }
    let request = ClientRequest(
      client: unsentClient, sequence: SequenceNumber(0), operation: slots[slot].operation,
      consistency: slots[slot].consistency)
    sends.append(ClientSend(to: node, request: request))
    recordReplicaTimeout(of: node, in: group, asked: .distantFuture, at: now + settings.attemptTimeout)
    return false
  }

  /// Handles the reply to a probe that was sent for a bundle.
  mutating func receiveProbeReply(from node: NodeID, at now: Instant) {
    for group in routes.known where replicas[Int(group.rawValue)].awaitsProbe(of: node, at: now) {
      recordReplicaResponse(of: node, in: group)
      routes[group].recordResponse(of: node)
    }
  }

  /// Time is skipped only while the silent replicas stay silent, so their backoff keeps growing.
  mutating func skipProbes(_ span: TimeSpan, at now: Instant) {
    for group in routes.known {
      let place = Int(group.rawValue)
      replicas[place].skipProbes(span, at: now, timeout: settings.attemptTimeout, avoidance: settings.serverAvoidance)
      if !replicas[place].lost.isEmpty { updateReplicas(of: group) }
      routes[group].deferToProbes(of: replicas[place])
    }
  }

  /// The nearest member with spare capacity for a read that the site's replicas hold back; nil if there is none.
  mutating func overflowServer(for choice: OperationSource.Choice, in group: GroupID, at now: Instant) -> NodeID? {
    let consistency = phases[choice.phase].consistency
    guard choice.kind.isRead, sharesReads(of: group, consistency) else { return nil }
    let needsLeader = consistency == .linearizable && !settings.linearizableReads.includesMembers
    let isLeaderFull = !queues.isEmpty(ArrivalQueues.index(group, isForLeader: true))
    for position in routes[group].positions {
      // As for the replicas, the backoff does not grow during a backlog.
      let node = routes[group].server(position, at: now).node
      guard routes[group].isUsable(node, at: now), node == routes[group].leader ? !isLeaderFull : !needsLeader,
        !replicas[Int(group.rawValue)].contains(node)
      else { continue }
      let lane = lanes.lane(ofReplica: node, consistency)
      lanes.holdBacklog(in: lane, at: now)
      if lanes.nextStart(in: lane, isLate: true) <= now { return node }
    }
    return nil
  }

  /// Records that a server rejected a read. Returns another replica to ask if the server is one of those that share reads.
  mutating func replica(after server: NodeID, rejected slot: Int, at now: Instant) -> NodeID? {
    let place = Int(slots[slot].group.rawValue)
    guard slots[slot].isRead,
      replicas[place].recordRejection(by: server, avoidedUntil: now + SiteClients.rejectionAvoidance)
    else { return nil }
    return replica(for: slot, at: now)
  }
}
