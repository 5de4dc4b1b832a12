import Raft
import RaftBase
import RaftCloud
import RaftExperiment
import RaftExperimentEngine
import RaftKeyValue
import RaftKeyValueNode
import RaftNetworkModel
import RaftNodeHarness
import RaftPolicies
import RaftRuntime
import RaftTraces
import RaftWire
import RaftWorkload
import Synchronization

/// Multi-Raft with real processes: each group has its own share of the keys, nodes and log.
extension ProcessWorld {
  /// Partitions the keys before any is written. Adds groups until there are `count`, each with voters at the same sites
  /// as the first.
  func divideKeys(among count: Int) {
    while memberGroups.count < count {
      guard let group = makeGroup(on: plan.memberType) else { return }
      merger.follow(memberGroups[group.place].configuration, network: network)
    }
    if count > 1 { merger.router = .dividing(among: count) }
  }

  /// Creates the nodes of a new group without starting them. If that fails, records the failure and returns nil.
  private func makeGroup(on type: InstanceTypeName) -> GroupID? {
    let group = GroupID(UInt16(memberGroups.count))
    var members: [NodeID] = []
    for planned in plan.initialNodes {
      guard let id = addNode(nextName(at: planned.site), at: planned.site, .voter, on: type, in: group)
      else {
        return nil
      }
      members.append(id)
    }
    memberGroups.append(ProcessGroup(Configuration(voters: members)))
    return group
  }

  func addGroup(on type: InstanceTypeName, ledFrom home: SiteID, by decidedBy: String, reason: String)
    throws(RunError) -> GroupID
  {
    guard move == nil else { throw RunError(SkipReason.changePending.rawValue) }
    guard let group = makeGroup(on: type) else { throw RunError("no machine could be added") }
    let new = memberGroups[group.place]
    merger.follow(new.configuration, network: network, decidedBy: decidedBy)
    merger.set(group, isThere: true, reason: reason, at: now)
    for member in new.first {
      try startNewNode(member)
      tellLoads(of: nodes[member.slot])
    }
    tellServers(of: group)
    move(.added(group), to: merger.router.adding(group))
    return group
  }

  func removeGroup(_ group: GroupID) throws(RunError) {
    guard move == nil, group != .first, let next = merger.router.removing(group) else {
      throw RunError(SkipReason.changePending.rawValue)
    }
    move(.removed(group), to: next)
  }

  // MARK: Moving keys

  private func move(_ change: ProcessKeyMove.Change, to next: KeyRouter) {
    var servers: [GroupID: [NodeID]] = [:]
    for (id, configuration) in groups { servers[id] = configuration.members }
    var mover = KeyMover(from: merger.router, to: next, servers: servers)
    mover.start(at: now)
    move = ProcessKeyMove(mover: mover, change: change)
  }

  /// Advances a key move: handles replies and sends the next requests. They are not node traffic, so they are not delayed.
  func moveKeys() {
    guard var current = move else { return }
    for (node, reply) in moverReplies.drain() { current.mover.receive(reply, from: node, at: now) }
    if now >= current.mover.nextDeadline { current.mover.advance(to: now) }
    for send in current.mover.sends {
      let node = nodes[send.to.slot]
      // A node that is down does not reply, and the request is retried at another one after a timeout.
      guard node.status.isUp, let administrator = try? testbed.administrator(of: node.id) else { continue }
      let address = testbed.administeredAddress(of: node.id, listeningAt: node.address)
      moverReplies.ask(send.request, of: node.id, at: address, by: administrator)
    }
    current.mover.sends.removeAll()
    move = current
    if current.mover.isDone { endMove(current) }
  }

  private func endMove(_ ended: ProcessKeyMove) {
    move = nil
    merger.router = ended.mover.new
    for load in loads { load.child.send(ended.mover.new.order) }
    switch ended.change {
    case .added(let group): events.append(.groupAdded(group, at: now))
    case .removed(let group):
      memberGroups[group.place].isRemoved = true
      let members = nodes.filter { $0.group == group }.map(\.id)
      for member in members { perform(.terminate(isRevoked: false), on: member) }
      merger.set(group, isThere: false, at: now)
      events.append(.groupRemoved(group, at: now))
    }
  }

  // MARK: Clients

  /// Tells clients which members of a group have caught up and are not stopped, nearest first. The key mover learns of all members.
  func tellServers(of group: GroupID) {
    move?.mover.setServers(memberGroups[group.place].configuration.members, of: group)
    for load in loads {
      let configuration = memberGroups[group.place].configuration
      let members = configuration.members.filter {
        (nodes[$0.slot].hasCaughtUp || memberGroups[group.place].first.contains($0))
          && (configuration.isVoter($0) || implementation.learnersServeClients) && !configuration.isWitness($0)
          && nodes[$0.slot].shutdown != .done
      }
      let servers = plan.servers(nearest: load.site, among: members, at: { self.nodes[$0.slot].site })
      let list = servers.map { "\($0.rawValue)" }.joined(separator: " ")
      load.child.send(group == .first ? "servers \(list)" : "group \(group.rawValue) \(list)")
    }
  }

  /// The file that lists all members for the clients, group by group.
  func clientsFile() throws -> String {
    let first = nodes[memberGroups[0].first[0].slot]
    var configuration = nodeFile(of: first)
    configuration.nodes = memberGroups.flatMap(\.first).map { known(nodes[$0.slot]) }
    try directory.write(NodeFile.yaml(configuration), to: "clients.yaml")
    return "\(directory.path)/clients.yaml"
  }
}

extension KeyRouter {
  /// The keys divided among the first groups, before any was written.
  static func dividing(among count: Int) -> KeyRouter {
    KeyRouter(groups: (0..<count).map { GroupID(UInt16($0)) }, version: RoutingVersion(0).next)
  }
}

/// Replies to the key mover, buffered until the run polls.
final class MoverReplies: Sendable {
  private let replies = Mutex<[(from: NodeID, reply: ClientReply)]>([])

  /// Sends a request to a node. A failure counts as no reply.
  func ask(_ request: ShardRequest, of node: NodeID, at address: NetworkAddress, by administrator: Administrator) {
    Task.detached { [self] in
      guard let reply = try? await administrator.ask(request, of: address) else { return }
      replies.withLock { $0.append((node, reply)) }
    }
  }

  /// Removes and returns the replies that have arrived.
  func drain() -> [(from: NodeID, reply: ClientReply)] {
    replies.withLock { replies in
      defer { replies.removeAll() }
      return replies
    }
  }
}
