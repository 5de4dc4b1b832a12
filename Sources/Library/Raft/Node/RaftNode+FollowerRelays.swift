/// A follower as the secretary of its locality, itself included. The leader treats it like any other secretary.
extension RaftNode {
  /// The members that this leader sends entries through.
  package var followerRelays: [NodeID] {
    role == .leader ? leadership.fleet.secretaries.filter { $0.isFollower && !$0.isRetiring }.map(\.node) : []
  }

  /// Offers to relay, if another member here could use that. Older versions make no offer, and ignore one.
  @inline(never)
  mutating func enlistAsRelay(with leader: NodeID) {
    // Reads cause many more heartbeats than the leader needs offers.
    guard now >= nextEnlistment, id.slot < localities.count, let locality = localities[id.slot] else { return }
    nextEnlistment = now + settings.heartbeatInterval / 2
    guard peers.contains(where: { $0 != leader.slot && $0 < localities.count && localities[$0] == locality }) else {
      return
    }
    send(
      Enlistment(incarnation: .follower, locality: locality, capacity: 64, isRetiring: isLeaving, feed: nil), to: leader
    )
  }

  /// Keeps at most one relay at work in a locality. One that has retired is dismissed when its enlistment expires.
  mutating func onFollowerEnlistment(_ message: Enlistment, from: NodeID) {
    guard role == .leader, settings.followersRelay, from.slot < progress.count, progress[from.slot].isMember else {
      return
    }
    let isNeeded = !leadership.fleet.secretaries.contains {
      $0.locality == message.locality && $0.node != from && !$0.isRetiring
    }
    guard let place = leadership.fleet.place(of: from) else {
      // A member that is catching up needs its link for that.
      if isNeeded, case .replicate = progress[from.slot].state, !progress[from.slot].isCatchingUp {
        hire(from, message)
      }
      return
    }
    guard !leadership.fleet[place].isRetiring else { return }
    leadership.fleet[place].lastHeard = now
    guard message.isRetiring || !isNeeded else { return }
    leadership.fleet[place].isRetiring = true
    assignFleet()
  }

  /// Forwards the leader's batch as it is, whatever this log holds and without waiting for the disk (rules R1 and R2).
  mutating func onRelayAppend(_ batch: RelayAppend, from leader: NodeID) {
    guard batch.incarnation == .follower, batch.append.term >= term else { return }
    for target in batch.targets where target.node != id {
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
