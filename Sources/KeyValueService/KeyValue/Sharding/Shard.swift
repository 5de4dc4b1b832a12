import Raft

/// A group's view of its share of the key space. It is part of the replicated state, and equal on all replicas.
///
/// A store without a shard has never moved keys, and owns every key.
@usableFromInline
struct Shard: Sendable {
  /// Keys expected from another group, and the number of the next part.
  struct Incoming: Sendable {
    var from: GroupID
    var nextPart: Int
  }

  /// Keys that were set aside for a group.
  struct Outgoing: Sendable {
    var to: GroupID
    var parts: [MovedPart]
  }

  let group: GroupID
  /// The current routing, and the previous one.
  private(set) var router: KeyRouter
  private(set) var previous: KeyRouter
  /// Sorted by group.
  private(set) var incoming: [Incoming]
  private(set) var outgoing: [Outgoing]
  /// A hash of the whole shard state.
  private(set) var hash: UInt64 = 0

  init(_ group: GroupID, router: KeyRouter, previous: KeyRouter, incoming: [Incoming], outgoing: [Outgoing]) {
    self.group = group
    self.router = router
    self.previous = previous
    self.incoming = incoming
    self.outgoing = outgoing
    rehash()
  }

  private mutating func rehash() {
    var hash = StableHash(seed: 0x54A2)
    hash.combine(encoded())
    self.hash = hash.value
  }

  /// Whether any keys are still incoming, or set aside for other groups.
  var isMoving: Bool { !incoming.isEmpty || !outgoing.isEmpty }

  func place(of key: Key) -> ShardLocation<KeyRouter> {
    guard router.group(of: key) == group else { return .moved(router) }
    if incoming.isEmpty { return .here }
    let source = previous.group(of: key)
    return incoming.contains { $0.from == source } ? .awaited : .here
  }

  /// The groups that send keys to `group` when the routing changes.
  static func sources(of group: GroupID, from old: KeyRouter, to new: KeyRouter) -> [GroupID] {
    guard new.groups.contains(group) else { return [] }
    return old.groups.contains(group) ? old.groups.filter { !new.groups.contains($0) } : old.groups
  }

  /// The groups that receive keys from `group` when the routing changes.
  static func targets(of group: GroupID, from old: KeyRouter, to new: KeyRouter) -> [GroupID] {
    guard old.groups.contains(group) else { return [] }
    return new.groups.contains(group) ? new.groups.filter { !old.groups.contains($0) } : new.groups
  }

  /// Part `number` of the keys that were set aside for `target`.
  func part(_ number: Int, for target: GroupID, by version: RoutingVersion) -> ShardResponse {
    guard router.version >= version else { return .refused(at: router.version) }
    guard router.version == version, let parts = outgoing.first(where: { $0.to == target })?.parts,
      parts.indices.contains(number)
    else { return .nothingLeft }
    return .part(parts[number])
  }

  /// Nil if the part should be installed now; otherwise the response to send.
  func refusal(of part: MovedPart) -> ShardResponse? {
    guard part.to == group, router.version >= part.version else { return .refused(at: router.version) }
    guard router.version == part.version, let place = incoming.first(where: { $0.from == part.from }) else {
      return .done
    }
    return place.nextPart == part.number ? nil : .expects(part: place.nextPart)
  }

  /// Records that a part was installed.
  mutating func recordInstalled(_ part: MovedPart) {
    guard let place = incoming.firstIndex(where: { $0.from == part.from }) else { return }
    incoming[place].nextPart += 1
    if part.isLast { incoming.remove(at: place) }
    rehash()
  }

  mutating func release(_ version: RoutingVersion) -> ShardResponse {
    guard router.version >= version else { return .refused(at: router.version) }
    if router.version == version, !outgoing.isEmpty {
      outgoing = []
      rehash()
    }
    return .done
  }
}
