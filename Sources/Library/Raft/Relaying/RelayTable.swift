/// A leader's relays, and every rule for choosing them: which followers relay, whom each relay serves, and through which tree.
struct RelayTable: Sendable {
  /// Sorted by node ID, so that nothing depends on the order of enlistment. An index into them is a relay's place.
  private(set) var relays: ContiguousArray<Relay> = []
  /// The sequence number of the assignment of members to relays, incremented when it changes.
  private(set) var assignment: UInt32 = 0
  /// The place of each member's relay, by slot; negative for members that are served directly.
  private var places: ContiguousArray<Int16> = []

  subscript(place: Int) -> Relay {
    @inline(__always) _read { yield relays[place] }
    @inline(__always) _modify { yield &relays[place] }
  }

  func place(of node: NodeID) -> Int? { relays.firstIndex { $0.node == node } }

  @inline(__always)
  func place(serving slot: Int) -> Int? { slot < places.count && places[slot] >= 0 ? Int(places[slot]) : nil }

  /// After either of these, places are stale until the next assignment.
  mutating func add(_ relay: Relay) {
    relays.insert(relay, at: relays.firstIndex { relay.node < $0.node } ?? relays.count)
  }
  mutating func remove(at place: Int) { relays.remove(at: place) }

  /// A batch as it is sent to a relay.
  @inline(__always)
  func envelope(_ append: AppendEntries, for targets: [RelayTarget], through place: Int, from leader: NodeID)
    -> Envelope
  {
    let batch = RelayAppend(
      append: append, incarnation: relays[place].incarnation, assignment: assignment,
      targets: relays[place].tree.isEmpty ? targets : relays[place].tree.arranged(targets))
    return Envelope(from: leader, to: relays[place].node, message: .relayAppend(batch))
  }

  // MARK: Rules

  func hasRelay(in locality: Locality, besides node: NodeID? = nil, _ health: RouteSupervisor) -> Bool {
    relays.contains { $0.locality == locality && $0.node != node && !$0.isRetiring && !health.excludes(relay: $0.node) }
  }

  /// Keeps one member as the relay of each locality that has no secretary.
  mutating func appointFollowers(_ health: RouteSupervisor, _ state: ReplicationState) {
    for (place, relay) in relays.enumerated().reversed() where relay.isFollower {
      if relay.isRetiring || !state.isMember(relay.node) || health.excludes(relay: relay.node)
        || hasRelay(in: relay.locality, besides: relay.node, health)
      {
        remove(at: place)
      }
    }
    for slot in state.peers where health.mayRelay(slot, state) && relays.count < state.settings.maximumSecretaries {
      guard let locality = state.locality(of: slot), !hasRelay(in: locality, health) else { continue }
      // A tree serves any number of members.
      add(Relay(NodeID(slot: slot), nil, at: locality, capacity: .max, state))
    }
  }

  /// Assigns each member to a relay with spare capacity: a local one if possible, and others only if secretaries reach the whole
  /// group. Prefers the shortest path, then the lowest load, then the lowest ID.
  mutating func assignMembers(_ health: RouteSupervisor, _ state: ReplicationState) {
    places = ContiguousArray(repeating: -1, count: state.progress.count)
    var before = places
    for place in relays.indices {
      for slot in relays[place].served { before[slot] = Int16(place) }
      relays[place].served.removeAll(keepingCapacity: true)
    }
    let reachesGroup = state.settings.relayReach == .group
    for slot in state.peers {
      guard let locality = state.locality(of: slot) else { continue }
      assign(slot, heldBy: before[slot], at: locality, unlessCloser: reachesGroup ? nil : locality, health)
    }
    if reachesGroup {
      for slot in state.peers where places[slot] < 0 {
        assign(slot, heldBy: before[slot], at: nil, unlessCloser: nil, health)
      }
      for place in relays.indices { relays[place].served.sort() }
    }
    // Batches in flight stay valid as long as no member is reassigned.
    if places != before { assignment += 1 }
  }

  /// Assigns a member to a relay in `locality` (nil for any secretary), unless the path via one in `others` is clearly shorter.
  private mutating func assign(
    _ slot: Int, heldBy holder: Int16, at locality: Locality?, unlessCloser others: Locality?,
    _ health: RouteSupervisor
  ) {
    let shortest = relays.filter { mayServe($0, slot, at: others, health) }.compactMap { $0.length(to: slot) }.min()
    let eligible = relays.indices.filter { place in
      guard mayServe(relays[place], slot, at: locality, health) else { return false }
      guard let shortest, let length = relays[place].length(to: slot) else { return true }
      // Paths within this tolerance count as equally long. It is doubled for the current relay, as hysteresis.
      return length <= shortest + max(.milliseconds(1), shortest / 4) * (place == holder ? 2 : 1)
    }
    guard let best = eligible.min(by: { relays[$0].served.count < relays[$1].served.count }) else { return }
    relays[best].served.append(slot)
    places[slot] = Int16(best)
  }

  private func mayServe(_ relay: Relay, _ slot: Int, at locality: Locality?, _ health: RouteSupervisor) -> Bool {
    !relay.isRetiring && relay.served.count < relay.capacity
      && (locality == nil ? !relay.isFollower : relay.locality == locality) && relay.reaches(slot)
      && !health.excludes(relay: relay.node) && !health.excludes(member: slot)
  }

  /// Adapts the trees to the assignment, and returns the members that keep their relay but get another path from it.
  mutating func arrangeTrees(_ health: RouteSupervisor, _ state: ReplicationState) -> Set<Int> {
    var moved: Set<Int> = []
    let fanOut = state.settings.relayFanOut
    for (place, relay) in relays.enumerated()
    where relay.isFollower && (relay.served.count > fanOut || !relay.tree.isEmpty) {
      // Commits wait for voters, so they get the shortest paths.
      let members = relay.served.filter { state.progress[$0].votes } + relay.served.filter { !state.progress[$0].votes }
      relays[place].tree.update(relay: relay.node.slot, members: Array(members), fanOut: fanOut) {
        health.fitness(of: $0, state)
      }
      moved.formUnion(members.filter { relays[place].tree.path(to: $0) != relay.tree.path(to: $0) })
    }
    return moved
  }

  func violation(_ state: ReplicationState) -> String? {
    for place in relays.indices {
      for slot in relays[place].served where self.place(serving: slot) != place || !state.progress[slot].isMember {
        return "n\(slot) is served by a relay that is not its own"
      }
      if relays[place].served.count > relays[place].capacity { return "\(relays[place].node) is beyond its capacity" }
      if !relays[place].tree.holds(relays[place].served) { return "a member is missing from its relay's tree" }
    }
    return nil
  }
}
