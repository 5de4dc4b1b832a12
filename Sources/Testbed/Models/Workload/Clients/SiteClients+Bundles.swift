import Raft
import RaftKeyValue

/// The bundles of a weighted run. One that is too large for its server's limit, or for its server, is split.
extension SiteClients {
  /// A concurrency limit holds at least this many bundles. A larger one would overshoot it, and skip the steps by which it grows.
  private static let bundlesPerLimit = 16

  mutating func chooseBundle(phase: Int) -> OperationSource.Choice {
    let isRead = schedule.isReadBundleNext
    guard let group = rotation?.next(phase: phase, isRead: isRead) else {
      return source.chooseBundle(phase: phase, isRead: isRead)
    }
    return source.chooseBundle(phase: phase, isRead: isRead, in: group, of: routes.router)
  }

  /// How many of a bundle's operations may start together, under the lowest limit that they may meet.
  mutating func startingWeight(
    of arrival: ArrivalQueues.Waiting, in group: GroupID, overflow: NodeID? = nil, isLate: Bool = false, at now: Instant
  ) -> Int {
    guard arrival.weight > 1 else { return 1 }
    let (kind, consistency) = (arrival.choice.kind, schedule.phases[arrival.choice.phase].consistency)
    func weight(under limit: Int) -> Int { min(arrival.weight, max(1, limit / Self.bundlesPerLimit)) }
    if let overflow {
      let limit = lanes.limit(of: lanes.lane(ofReplica: overflow, consistency), isLate: true)
      return min(weight(under: limit), schedule.largestReadAtMember)
    }
    var lowest: Int?
    if kind.isRead, replicas.share(readsOf: group, consistency) {
      for position in replicas[group].positions {
        let (node, isUsable) = replicas[group].server(position, at: now)
        let lane = lanes.lane(ofReplica: node, consistency)
        if isUsable, lanes.nextStart(in: lane) <= now {
          lowest = min(lowest ?? .max, lanes.limit(of: lane, isLate: isLate))
        }
      }
    }
    return weight(under: lowest ?? lanes.limit(of: lanes.lane(of: group, .init(kind, consistency)), isLate: isLate))
  }

  /// Keeps as many of a session's reads as a member can take together, and moves the others to a new session, which tries next.
  @inline(never)
  mutating func splitForMember(_ slot: Int, _ target: NodeID, at now: Instant) {
    guard sessions[slot].kind.isRead, !replicas[sessions[slot].group].contains(target), sessions.canTake else { return }
    let rest = sessions.split(slot, keeping: schedule.largestReadAtMember, at: now)
    sessions.wait(rest, .pausing, until: now)
  }
}
