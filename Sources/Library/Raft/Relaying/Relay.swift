/// A secretary or a follower relay, as its leader knows it.
struct Relay: Sendable {
  /// A secretary's path to a member.
  private enum Path: MemberState {
    case unknown, lost
    case roundTrip(TimeSpan)

    init() { self = .unknown }
  }

  let node: NodeID
  /// Nil for a member, which keeps no state for relaying, so that its restarts do not matter.
  let incarnation: Incarnation?
  let locality: Locality
  var capacity: Int
  var isRetiring = false
  var lastHeard: Instant
  /// The slots of the members that it serves, in order.
  var served: ContiguousArray<Int> = []
  /// Empty for a secretary.
  var tree = RelayTree()
  var stream: RelayStream
  /// The targets of the last batch, kept to reuse the array.
  var targets: [RelayTarget] = []
  /// Its round trip to the leader, as it reported that.
  private(set) var toLeader: TimeSpan?
  private var paths = SlotMap<Path>()

  init(
    _ node: NodeID, _ incarnation: Incarnation?, at locality: Locality, capacity: UInt16,
    _ state: ReplicationState
  ) {
    (self.node, self.incarnation, self.locality, self.capacity) = (node, incarnation, locality, Int(capacity))
    (lastHeard, stream) = (state.now, RelayStream(after: state.log.lastIndex, at: state.now))
  }

  var isFollower: Bool { incarnation == nil }

  mutating func recordPaths(_ known: [Enlistment.Path], _ state: ReplicationState) {
    for path in known where path.member.slot < state.progress.count {
      if path.member == state.id {
        toLeader = path.roundTrip
      } else {
        paths[path.member.slot] = path.roundTrip.map { .roundTrip($0) } ?? .lost
      }
    }
  }

  /// False only if the secretary reported the member unreachable.
  func reaches(_ slot: Int) -> Bool { if case .lost = paths[slot] { false } else { true } }

  /// The round trip from the leader via the secretary to a member; nil if the secretary has not measured it.
  func length(to slot: Int) -> TimeSpan? {
    if case .roundTrip(let span) = paths[slot] { span + (toLeader ?? .zero) } else { nil }
  }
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
