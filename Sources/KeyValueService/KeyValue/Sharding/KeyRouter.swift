import Raft

/// A versioned mapping of keys to groups, by consistent hashing.
///
/// The routing depends only on the set of groups. With ``pointsPerGroup`` points and up to 16 groups, each group's
/// share of a large key set is within 20% of an equal share. An added group takes about an equal share, evenly from all
/// others.
package struct KeyRouter: Hashable, Sendable {
  /// How many points each group has on the ring.
  package static let pointsPerGroup = 512

  /// The maximum number of groups in a decoded routing: each two-byte group ID expands to ``pointsPerGroup`` points of
  /// 16 bytes.
  package static let mostGroups = 1_024

  package let version: RoutingVersion
  /// The groups that own keys, ordered by ID; at least one.
  package let groups: [GroupID]
  /// Nil when one group has all keys.
  private let ring: HashRing?

  /// Requires at least one group.
  package init(groups: [GroupID] = [.first], version: RoutingVersion = RoutingVersion(0)) {
    precondition(!groups.isEmpty, "a routing needs a group")
    self.version = version
    self.groups = Set(groups).sorted()
    ring = self.groups.count == 1 ? nil : HashRing(self.groups, pointsPerGroup: KeyRouter.pointsPerGroup)
  }

  /// The group that a key belongs to.
  @inline(__always)
  package func group(of key: Key) -> GroupID { ring.map { $0.group(of: key) } ?? groups[0] }

  /// The group that all of an operation's keys belong to; nil when they belong to different groups, and no group can
  /// execute it.
  package func group(of operation: Operation) -> GroupID? {
    let first = group(of: operation.key)
    guard ring != nil, let keys = operation.severalKeys else { return first }
    return keys.dropFirst().allSatisfy { group(of: $0) == first } ? first : nil
  }

  /// The next routing, with a group added.
  package func adding(_ group: GroupID) -> KeyRouter { KeyRouter(groups: groups + [group], version: version.next) }

  /// The next routing, with a group removed; nil if the group owns no keys or all of them.
  package func removing(_ group: GroupID) -> KeyRouter? {
    guard groups.contains(group), groups.count > 1 else { return nil }
    return KeyRouter(groups: groups.filter { $0 != group }, version: version.next)
  }

  /// Two routings are equal when they have the same version and groups.
  package static func == (left: KeyRouter, right: KeyRouter) -> Bool {
    left.version == right.version && left.groups == right.groups
  }

  package func hash(into hasher: inout Hasher) {
    hasher.combine(version)
    hasher.combine(groups)
  }
}
