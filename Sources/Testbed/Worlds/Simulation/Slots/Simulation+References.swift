import Raft
import RaftKeyValue
import RaftWorkload

/// Finds what still names departed nodes.
extension Simulation {
  /// The departed secretaries and observers that a partition or an operation in flight names. The protocol tells the incarnations
  /// of these roles apart, so nothing else keeps their IDs from being reused.
  package var departedFleetInUse: Set<NodeID> {
    let departed = fleet.filter { status($0) == .down }
    guard !departed.isEmpty else { return [] }
    var named = serversOfOperations
    for slot in queue.occupiedSlots {
      if case .reply(_, let from, _) = queue.payload(slot).pointee { named.insert(from) }
    }
    return Set(departed.filter { named.contains($0) || transport.isPinned(endpoint(of: $0)) })
  }

  /// The servers of the operations that are in flight, or that the owner has not collected.
  private var serversOfOperations: Set<NodeID> {
    let ended = observations.records.compactMap(\.server) + observations.commands.compactMap(\.server)
    return clients.all.reduce(into: Set(ended)) { $0.formUnion($1.serversInUse) }
  }

  func findMemberReferences() -> MemberReferences {
    var references = MemberReferences(slotCount: machineCount)
    let nodes = slots.live + fleet.filter { machines[$0.slot].isUp }
    for node in nodes {
      switch machines[node.slot].process {
      case .member(let server):
        references.mark(server.pointee.node)
        references.mark(machines[node.slot].disk)
      case .secretary(let server): references.mark(server.pointee.node.leader)
      case .observer(let server):
        references.mark(server.pointee.node.leader)
        references.mark(server.pointee.node.source)
      }
      for event in machines[node.slot].nic.waitingEvents { references.mark(event) }
    }
    // The slab also has the messages in inboxes and TCP connections.
    for slot in queue.occupiedSlots { references.mark(queue.payload(slot).pointee) }
    for node in serversOfOperations.union(clients.all.flatMap(\.knownServers)) { references.mark(node) }
    for group in groupIDs {
      references.mark(groups[group.slot].tracker.leader)
      guard let index = newestSupersededSnapshot(of: group) else { continue }
      markMembers(in: &references) { machines[$0].group == group && machines[$0].launch.commit <= index }
    }
    // The soft state of a paused node does not expire in the quarantine.
    if let paused = nodes.filter({ status($0) == .paused }).map({ machines[$0.slot].cpu.stoppedAt }).max() {
      markMembers(in: &references) { machines[$0].launch.at <= paused }
    }
    // A mover has its own tables of servers.
    if isRegrouping { markMembers(in: &references) { _ in true } }
    return references
  }

  private func markMembers(in references: inout MemberReferences, where mayBeNamed: (_ slot: Int) -> Bool) {
    for slot in 0..<machineCount where mayBeNamed(slot) { references.mark(machines[slot].id) }
  }

  /// The index of the newest snapshot that is in transfer and is no member's current one, so that its configuration is not known.
  private func newestSupersededSnapshot(of group: GroupID) -> LogIndex? {
    var current: Set<LogIndex> = []
    var inTransfer: Set<LogIndex> = []
    for member in groups[group.slot].members where !slots.departed.contains(member) {
      let node = node(member)
      current.insert(node.snapshot.last.index)
      if let index = machines.replicationProgress(of: member).incoming { inTransfer.insert(index) }
      for peer in node.configuration.members {
        if case .snapshot(let index, _) = node.memberProgress(of: peer)?.replication { inTransfer.insert(index) }
      }
    }
    return inTransfer.subtracting(current).max()
  }
}
