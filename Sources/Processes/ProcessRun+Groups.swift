import Raft
import RaftBase
import RaftCloud
import RaftDriver
import RaftEmulation
import RaftExperiment
import RaftKeyValue
import RaftPolicies
import RaftRuntime
import RaftServer
import RaftTraces
import RaftWire
import RaftWorkload
import Synchronization

/// Several groups of real processes, each with its share of the keys, and nodes and a log of its own.
extension ProcessRun {
  /// Divides the keys before any is written: adds groups until there are `count`, each with as many voters as the first one, and where
  /// that has them.
  mutating func divideKeys(among count: Int) {
    while memberGroups.count < count {
      guard let group = makeGroup(on: plan.memberType) else { return }
      merger.follow(memberGroups[group.place].configuration, network: network)
    }
    if count > 1 { merger.router = .dividing(among: count) }
  }

  /// Makes the nodes of one more group, none of which is started; nil, and on record, when that cannot be.
  private mutating func makeGroup(on type: InstanceTypeName) -> GroupID? {
    let group = GroupID(UInt16(memberGroups.count))
    var members: [NodeID] = []
    for planned in plan.initialNodes {
      guard let id = addNode(nextName(at: planned.site), at: planned.site, .voter, on: type, in: group) else {
        return nil
      }
      members.append(id)
    }
    memberGroups.append(ProcessGroup(Configuration(voters: members)))
    return group
  }

  package mutating func addGroup(on type: InstanceTypeName, because reason: String) -> ActionAttempt {
    guard move == nil else { return .refused(SkipReason.changePending.rawValue) }
    guard let group = makeGroup(on: type) else { return .refused("no machine could be added") }
    let new = memberGroups[group.place]
    merger.follow(new.configuration, network: network, decidedBy: epochs?.name ?? "spec")
    merger.set(group, isThere: true, reason: reason, at: now)
    for member in new.first {
      if let failure = begin(member) { return .refused(failure) }
      tellLoads(of: nodes[member.slot])
    }
    tellServers(of: group)
    move(.added(group), to: merger.router.adding(group))
    return .begun(.hasKeys(group))
  }

  package mutating func removeGroup(_ group: GroupID) -> ActionAttempt {
    guard move == nil, group != .first, let next = merger.router.removing(group) else {
      return .refused(SkipReason.changePending.rawValue)
    }
    move(.removed(group), to: next)
    return .begun(.isRemoved(group))
  }

  // MARK: Moving keys

  private mutating func move(_ change: ProcessKeyMove.Change, to next: KeyRouter) {
    var servers: [GroupID: [NodeID]] = [:]
    for (id, configuration) in groups { servers[id] = configuration.members }
    var mover = KeyMover(from: merger.router, to: next, servers: servers)
    mover.start(at: now)
    move = ProcessKeyMove(mover: mover, change: change)
  }

  /// Goes on with a move: takes answers, and sends what is to be asked next. Nobody delays that: it is no node's traffic.
  mutating func moveKeys() {
    guard var current = move else { return }
    for (node, reply) in moverReplies.take() { current.mover.receive(reply, from: node, at: now) }
    if now >= current.mover.nextDeadline { current.mover.advance(to: now) }
    for send in current.mover.sends {
      let node = nodes[send.to.slot]
      // One that is down does not answer, and another one is asked after a while.
      guard node.status.isUp, let administrator = try? testbed.administrator(of: node.id) else { continue }
      let address = testbed.administeredAddress(of: node.id, listeningAt: node.address)
      moverReplies.ask(send.request, of: node.id, at: address, by: administrator)
    }
    current.mover.sends.removeAll()
    move = current
    if current.mover.isDone { endMove(current) }
  }

  private mutating func endMove(_ ended: ProcessKeyMove) {
    move = nil
    merger.router = ended.mover.new
    for load in loads { load.child.send(ended.mover.new.order) }
    switch ended.change {
    case .added(let group): seen(.hasKeys(group), at: now)
    case .removed(let group):
      memberGroups[group.place].isRemoved = true
      for node in nodes where node.group == group { giveBack(node.id) }
      merger.set(group, isThere: false, at: now)
      seen(.isRemoved(group), at: now)
    }
  }

  // MARK: Homes

  /// Somebody was elected: if that is not where the group is to be led from, leadership goes there after a while.
  mutating func watchHome(of group: GroupID) {
    guard plan.spec.system == .multiRaft, let delay = plan.spec.group.leaderHomeAfter, isAway(group),
      comingHome.insert(group).inserted
    else { return }
    timeline.add(.bringHome(group), at: now + delay)
  }

  /// Hands leadership of a group to its home, again and again until it is there or the group is gone.
  package mutating func bringHome(_ group: GroupID) {
    guard let delay = plan.spec.group.leaderHomeAfter, !memberGroups[group.place].isRemoved, isAway(group) else {
      comingHome.remove(group)
      return
    }
    let voters = memberGroups[group.place].configuration.voters
    let home = voters.first { nodes[$0.slot].site == self.home(of: group) && nodes[$0.slot].status == .running }
    if let leader = leader(of: group), let home { ask(.transferLeadership(to: home), of: leader.slot) }
    timeline.add(.bringHome(group), at: now + delay)
  }

  /// Whether a group is not led from its home.
  private func isAway(_ group: GroupID) -> Bool {
    leader(of: group).map { nodes[$0.slot].site != home(of: group) } ?? true
  }

  private func home(of group: GroupID) -> SiteID { plan.homes[group.place % plan.homes.count] }

  // MARK: Clients

  /// Tells clients whom to ask in a group, nearest first.
  func tellServers(of group: GroupID) {
    for load in loads {
      let members = memberGroups[group.place].configuration.members
      let servers = plan.servers(nearest: load.site, among: members, at: { self.nodes[$0.slot].site })
      let list = servers.map { "\($0.rawValue)" }.joined(separator: " ")
      load.child.send(group == .first ? "servers \(list)" : "group \(group.rawValue) \(list)")
    }
  }

  /// The file from which clients know all members, those of each group one behind the other.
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

/// What groups answered to whoever moves keys, until the run looks for it.
final class MoverReplies: Sendable {
  private let replies = Mutex<[(from: NodeID, reply: ClientReply)]>([])

  /// Has somebody ask a node. One that does not answer is as good as silent.
  func ask(_ request: ShardRequest, of node: NodeID, at address: NetworkAddress, by administrator: Administrator) {
    Task.detached { [self] in
      guard let reply = try? await administrator.ask(request, of: address) else { return }
      replies.withLock { $0.append((node, reply)) }
    }
  }

  /// The answers that have come by now.
  func take() -> [(from: NodeID, reply: ClientReply)] {
    replies.withLock { replies in
      defer { replies.removeAll() }
      return replies
    }
  }
}
