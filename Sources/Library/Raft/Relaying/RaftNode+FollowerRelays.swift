/// Follower relays: a follower serves its locality, itself included. The leader treats it like any other secretary.
extension RaftNode {
  /// A tree serves any number. Version 0.4.0 offers less, and cannot be part of one.
  private static var relayCapacity: UInt16 { .max }

  /// The members that this leader sends entries through.
  package var followerRelays: [NodeID] {
    role == .leader ? leadership.fleet.secretaries.filter { $0.isFollower }.map(\.node) : []
  }

  /// Offers to relay, if another member in this locality could use that. Older versions make no offer, and ignore one.
  ///
  /// It has its own timer, as a secretary does. Replies to heartbeats would be late whenever the log is queued ahead of those.
  @inline(never)
  mutating func enlistAsRelay() {
    guard let leader, !hasRetiredAsRelay else { return enlistmentDeadline = .distantFuture }
    enlistmentDeadline = now + settings.heartbeatInterval
    sendEnlistment(to: leader, isRetiring: isLeaving)
  }

  /// Retires as a relay until the node restarts. It still forwards what arrives (rule R7).
  package mutating func retireAsRelay() {
    hasRetiredAsRelay = true
    if settings.followersRelay, fault == nil, let leader, leader != id { sendEnlistment(to: leader, isRetiring: true) }
  }

  private mutating func sendEnlistment(to leader: NodeID, isRetiring: Bool) {
    guard id.slot < localities.count, let here = localities[id.slot],
      peers.contains(where: { $0 != leader.slot && $0 < localities.count && localities[$0] == here })
    else { return }
    send(
      Enlistment(
        incarnation: .follower, locality: here, capacity: Self.relayCapacity, isRetiring: isRetiring, feed: nil),
      to: leader)
  }

  /// Handles a follower's offer to relay.
  mutating func onFollowerEnlistment(_ message: Enlistment, from: NodeID) {
    guard role == .leader, settings.followersRelay, peers.contains(from.slot) else { return }
    progress[from.slot].route.offerExpires = message.isRetiring ? now : now + settings.relayTimeout
    let isFirstOffer = exchange(&progress[from.slot].route.offeredCapacity, with: message.capacity) != message.capacity
    if let place = leadership.fleet.place(of: from) {
      (leadership.fleet[place].lastHeard, leadership.fleet[place].isRetiring) = (now, message.isRetiring)
      if message.isRetiring { assignFleet() }
    } else if let locality = locality(of: from.slot), mayRelay(from.slot),
      isFirstOffer || !leadership.fleet.hasRelay(in: locality)
    {
      assignFleet()
    }
  }

  /// Keeps one member as the relay of each locality that has no secretary.
  mutating func appointFollowerRelays() {
    for (place, relay) in leadership.fleet.secretaries.enumerated().reversed() where relay.isFollower {
      if relay.isRetiring || !peers.contains(relay.node.slot)
        || leadership.fleet.outliers.isEjected(relay.node, at: now)
        || leadership.fleet.hasRelay(in: relay.locality, besides: relay.node)
      {
        leadership.fleet.remove(at: place)
      }
    }
    for slot in peers where mayRelay(slot) && leadership.fleet.secretaries.count < settings.maximumSecretaries {
      guard let locality = locality(of: slot), !leadership.fleet.hasRelay(in: locality) else { continue }
      leadership.fleet.add(
        Fleet.KnownSecretary(
          node: NodeID(UInt32(slot)), incarnation: .follower, locality: locality,
          capacity: Int(progress[slot].route.offeredCapacity),
          isRetiring: false, lastHeard: now, sentThrough: log.lastIndex, lastSent: now))
    }
    watchFleet()
  }

  /// Adapts the trees to an assignment, and returns the members that keep their relay but get another path from it.
  mutating func updateRelayTrees() -> Set<Int> {
    var moved: Set<Int> = []
    for (place, relay) in leadership.fleet.secretaries.enumerated()
    where relay.isFollower && (relay.served.count > settings.relayFanOut || !relay.tree.isEmpty) {
      // Commits wait for voters, so they get the shortest paths.
      let members = relay.served.filter { progress[$0].votes } + relay.served.filter { !progress[$0].votes }
      var tree = relay.tree
      tree.update(relay: relay.node.slot, members: Array(members), fanOut: settings.relayFanOut) { fitness(of: $0) }
      moved.formUnion(members.filter { tree.path(to: $0) != relay.tree.path(to: $0) })
      leadership.fleet[place].tree = tree
    }
    return moved
  }

  /// Whether a member that forwards batches should be replaced.
  var hasDoubtfulBranch: Bool {
    mutating get { leadership.fleet.secretaries.flatMap(\.tree.branches).contains { fitness(of: $0) < .fit } }
  }

  private mutating func fitness(of slot: Int) -> RelayTree.Fitness {
    guard progress[slot].route.offeredCapacity == Self.relayCapacity else { return .unable }
    return mayRelay(slot) && isPrompt(slot) ? .fit : .doubtful
  }

  private mutating func mayRelay(_ slot: Int) -> Bool {
    // A member that is receiving a snapshot needs its link for that.
    if case .snapshot = progress[slot].state { return false }
    return progress[slot].route.offerExpires > now && isAnswering(slot)
      && !leadership.fleet.outliers.isEjected(NodeID(UInt32(slot)), at: now)
  }

  /// Forwards the leader's batch as it is, whatever this log holds and without waiting for the disk (rules R1 and R2).
  mutating func onRelayAppend(_ batch: RelayAppend, from: NodeID) {
    let leader = batch.leader ?? from
    guard batch.incarnation == (batch.leader == nil ? .follower : .branch), leader != id, leader <= NodeID.largest,
      batch.append.term >= term
    else { return }
    var rest = batch.targets[...]
    while let target = rest.popFirst() {
      guard target.node != id else { continue }
      guard target.descendants == 0 else {
        let subtree = rest.prefix(Int(target.descendants))
        rest.removeFirst(subtree.count)
        var part = batch
        (part.incarnation, part.leader, part.targets) = (.branch, leader, [target] + subtree)
        send(part, to: target.node)
        continue
      }
      guard var append = batch.append.suffix(from: target.next) else { continue }
      if plays(.followerRelaysOwnCommit) { append.commit = commitIndex }
      effects.messages.append(Envelope(from: leader, to: target.node, message: .appendEntries(append), via: id))
    }
    guard let own = batch.targets.first(where: { $0.node == id }), let append = batch.append.suffix(from: own.next)
    else { return }
    receive(consuming: Envelope(from: leader, to: id, message: .appendEntries(append)), at: now)
  }
}

extension Incarnation {
  /// Marks a relay as a member. It keeps no state for relaying, so its restarts do not matter.
  static var follower: Incarnation { Incarnation(.max) }
  /// Marks a batch that a member forwards. Version 0.4.0 ignores it, instead of taking that member for the leader.
  static var branch: Incarnation { Incarnation(.max - 1) }
}

extension Settings {
  /// Why ``followersRelay`` cannot work with the other settings; nil if it can.
  package var followerRelayProblem: String? {
    guard followersRelay else { return nil }
    if acknowledgements == .carried {
      return "found carried acknowledgements, expected direct: a follower carries none"
    }
    guard relayTimeout < heartbeatInterval * 2 || relayTimeout * 2 >= electionTimeout.lowerBound else { return nil }
    return
      "found a relay timeout of \(relayTimeout), expected at least two heartbeat intervals, \(heartbeatInterval * 2), "
      + "and less than half of the shortest election timeout, \(electionTimeout.lowerBound / 2)"
  }
}
