/// Probes members for round-trip times and reachability, so that the leader learns of failures before its timeout.
extension SecretaryNode {
  /// The maximum number of idle paths that are probed at a time.
  private static let mostSurveyed = 8

  /// Probes members that owe a response, and some of those that were not probed for a while.
  ///
  /// - Parameter leader: Skipped, since it was just sent an enlistment.
  mutating func askMembers(besides leader: NodeID) {
    var left = SecretaryNode.mostSurveyed
    let start = surveyed
    for step in 0..<contacts.count {
      let place = (start + step) % contacts.count
      let member = contacts[place]
      guard member != leader,
        let occasion = paths.occasion(toAsk: member, at: now, interval: settings.enlistmentInterval * 8)
      else { continue }
      if occasion == .survey {
        guard left > 0 else { continue }
        left -= 1
        surveyed = place + 1
      }
      ask(member)
    }
  }

  private mutating func ask(_ member: NodeID) {
    paths.recordProbe(member, at: now)
    send(.enlistment(enlistment(paths: [])), to: member)
  }

  /// Retries probes that timed out. If the retry times out too, the member is reported to the leader as unreachable.
  mutating func retryUnansweredProbes() {
    for member in contacts {
      let (isOverdue, wasAskedOnce) = paths.isOverdue(member, at: now)
      guard isOverdue else { continue }
      if wasAskedOnce { ask(member) } else { markUnreachable(member) }
    }
  }

  /// Marks a member unreachable, and schedules a report to the leader if it was reachable before.
  mutating func markUnreachable(_ member: NodeID) {
    guard paths.lose(member) else { return }
    counters.pathsLost += 1
    // Report to the leader immediately.
    if leader != nil, leader != member { enlistmentDeadline = now }
  }

  /// Tells the secretary that the connection to a member broke.
  public mutating func connectionLost(to member: NodeID, at now: Instant) {
    observe(now)
    markUnreachable(member)
  }
}
