/// A leader's secretaries, and the followers that each of them serves; reset for each term that it leads.
@usableFromInline
struct Fleet: Sendable {
  /// A secretary as the leader knows it.
  struct KnownSecretary: Sendable {
    var node: NodeID
    var incarnation: Incarnation
    var locality: Locality
    var capacity: Int
    var isRetiring: Bool
    /// It is sent all entries after this index, for its observers; nil while no observer wants a feed from it.
    var feedStart: LogIndex?
    /// Until when feed retransmission is paused after a large resend, and the length of that backoff.
    var feedSnooze = Instant.zero
    var feedBackoff = TimeSpan.zero
    var lastHeard: Instant
    /// The slots of the followers that it serves, in order.
    var served: ContiguousArray<Int> = []
    /// The last entry and the highest commit index sent to it, and when the last batch was sent.
    var sentThrough: LogIndex
    var sentCommit: LogIndex = .zero
    var lastSent: Instant
    /// The targets of the last batch, kept to reuse the array.
    var targets: [RelayTarget] = []
    /// Empty for a secretary.
    var tree = RelayTree()

    /// Its paths to members, by slot, and its round trip to the leader, as it reported them.
    private var paths: ContiguousArray<Path> = []
    private(set) var toLeader: TimeSpan?

    var feedsObservers: Bool { feedStart != nil }
    var isFollower: Bool { incarnation == .follower }

    init(
      node: NodeID, incarnation: Incarnation, locality: Locality, capacity: Int, isRetiring: Bool, lastHeard: Instant,
      sentThrough: LogIndex, lastSent: Instant
    ) {
      self.node = node
      self.incarnation = incarnation
      self.locality = locality
      self.capacity = capacity
      self.isRetiring = isRetiring
      self.lastHeard = lastHeard
      self.sentThrough = sentThrough
      self.lastSent = lastSent
    }

    /// Records the secretary's paths to the leader and the other members; `slots` is the size of the member table.
    mutating func recordPaths(_ known: [Enlistment.Path], of leader: NodeID, slots: Int) {
      while paths.count < slots { paths.append(.unknown) }
      for path in known where path.member.slot < slots {
        if path.member == leader {
          toLeader = path.roundTrip
        } else {
          paths[path.member.slot] = path.roundTrip.map { .roundTrip($0) } ?? .lost
        }
      }
    }

    /// False only if the secretary reported the member unreachable.
    func reaches(_ slot: Int) -> Bool {
      if slot < paths.count, case .lost = paths[slot] { false } else { true }
    }

    /// The round trip from the leader via the secretary to a member; nil if the secretary has not measured the member's
    /// path.
    func length(to slot: Int) -> TimeSpan? {
      guard slot < paths.count, case .roundTrip(let span) = paths[slot] else { return nil }
      return span + (toLeader ?? .zero)
    }

    var hasUnreachableMembers: Bool { served.contains { !reaches($0) } }
  }

  /// A secretary's path to a member.
  private enum Path: Sendable {
    case unknown
    case lost
    case roundTrip(TimeSpan)
  }

  /// Sorted by node ID, so that nothing depends on the order of enlistment.
  private(set) var secretaries: ContiguousArray<KnownSecretary> = []
  /// The index in `secretaries` of each member's secretary, by slot; negative for members that are served directly.
  private var routes: ContiguousArray<Int16> = []
  /// The sequence number of the assignment of followers to secretaries, incremented when it changes.
  private(set) var assignment: UInt32 = 0
  /// When the assignment was last computed.
  var assigned = Instant.zero
  /// The earliest time at which a secretary can time out.
  @usableFromInline var deadline: Instant = .distantFuture

  /// The relays that were slow, and the members that their relay did not reach.
  var outliers = OutlierDetector()
  var unreached = OutlierDetector()
  /// Those of them that the assignment leaves out.
  private var excluded: (relays: [NodeID], members: [NodeID]) = ([], [])
  /// Whether a member that has lost its relay is on probation, and since when the interface has been busy meanwhile.
  var hasFallbacks = false
  var busySince: Instant?
  /// The first entry that this leader retains for a member that does not respond.
  var firstNeededByAbsent: LogIndex?

  var isEmpty: Bool { secretaries.isEmpty }
  /// Whether no member has had a relay in this term.
  var isUnused: Bool { assignment == 0 }

  func hasRelay(in locality: Locality, besides node: NodeID? = nil) -> Bool {
    secretaries.contains {
      $0.locality == locality && $0.node != node && !$0.isRetiring && !excluded.relays.contains($0.node)
    }
  }

  /// Returns whether an ejection has begun or ended since the last call.
  mutating func updateExclusions(at now: Instant) -> Bool {
    let current = (relays: outliers.ejected(at: now).sorted(), members: unreached.ejected(at: now).sorted())
    return exchange(&excluded, with: current) != current
  }

  func batch(_ append: AppendEntries, for targets: [RelayTarget], through place: Int) -> RelayAppend {
    RelayAppend(
      append: append, incarnation: secretaries[place].incarnation, assignment: assignment,
      targets: secretaries[place].tree.isEmpty ? targets : secretaries[place].tree.arranged(targets))
  }

  subscript(place: Int) -> KnownSecretary {
    _read { yield secretaries[place] }
    _modify { yield &secretaries[place] }
  }

  /// The index of the secretary that serves a member.
  func route(of slot: Int) -> Int? {
    guard slot < routes.count, routes[slot] >= 0 else { return nil }
    return Int(routes[slot])
  }

  /// Whether a member sends copies of the log to others.
  func forwardsBatches(_ slot: Int) -> Bool {
    route(of: slot).map { secretaries[$0].node.slot == slot || secretaries[$0].tree.branches.contains(slot) } ?? false
  }

  func place(of node: NodeID) -> Int? { secretaries.firstIndex { $0.node == node } }

  mutating func add(_ secretary: KnownSecretary) {
    let place = secretaries.firstIndex { secretary.node < $0.node } ?? secretaries.count
    secretaries.insert(secretary, at: place)
  }

  mutating func remove(at place: Int) { secretaries.remove(at: place) }

  /// Assigns each follower to a secretary with spare capacity: a local one if possible, and others only if secretaries
  /// reach the whole group. Prefers the shortest path, then the lowest load, then the lowest ID.
  mutating func assign(
    _ members: ContiguousArray<Int>, at localities: ContiguousArray<Locality?>, reach: Settings.RelayReach
  ) {
    if let last = members.last, routes.count <= last {
      routes.append(contentsOf: repeatElement(-1, count: last + 1 - routes.count))
    }
    // The current assignment. The indices in `routes` are stale if a secretary was added or removed since.
    var holders = ContiguousArray<Int16>(repeating: -1, count: routes.count)
    for place in secretaries.indices {
      for slot in secretaries[place].served { holders[slot] = Int16(place) }
      secretaries[place].served.removeAll(keepingCapacity: true)
    }
    for slot in routes.indices { routes[slot] = -1 }
    for slot in members {
      guard slot < localities.count, let locality = localities[slot] else { continue }
      give(slot, heldBy: holders[slot], at: locality, unlessCloser: reach == .locality ? locality : nil)
    }
    if reach == .group {
      for slot in members where routes[slot] < 0 { give(slot, heldBy: holders[slot], at: nil, unlessCloser: nil) }
      for place in secretaries.indices { secretaries[place].served.sort() }
    }
    // Batches in flight stay valid as long as no follower is reassigned.
    if routes != holders { assignment += 1 }
  }

  /// Assigns a follower to a secretary in `locality` (nil for any), unless the path via one in `others` is clearly
  /// shorter.
  private mutating func give(
    _ slot: Int, heldBy holder: Int16, at locality: Locality?, unlessCloser others: Locality?
  ) {
    var shortest: TimeSpan?
    for place in secretaries.indices where mayServe(place, slot, at: others) {
      if let length = secretaries[place].length(to: slot) { shortest = min(shortest ?? length, length) }
    }
    var best: Int?
    for place in secretaries.indices where mayServe(place, slot, at: locality) {
      if let shortest, let length = secretaries[place].length(to: slot),
        length > shortest + Fleet.tolerance(of: shortest, isHolder: place == holder)
      {
        continue
      }
      if best == nil || secretaries[place].served.count < secretaries[best!].served.count { best = place }
    }
    guard let best else { return }
    secretaries[best].served.append(slot)
    routes[slot] = Int16(best)
  }

  private func mayServe(_ place: Int, _ slot: Int, at locality: Locality?) -> Bool {
    !secretaries[place].isRetiring && secretaries[place].served.count < secretaries[place].capacity
      && (locality == nil ? !secretaries[place].isFollower : secretaries[place].locality == locality)
      && secretaries[place].reaches(slot) && !excluded.relays.contains(secretaries[place].node)
      && !excluded.members.contains(NodeID(UInt32(slot)))
  }

  /// The difference within which paths count as equally long. It is doubled for the current secretary, as hysteresis
  /// against flapping.
  private static func tolerance(of shortest: TimeSpan, isHolder: Bool) -> TimeSpan {
    max(.milliseconds(1), shortest / 4) * (isHolder ? 2 : 1)
  }
}
