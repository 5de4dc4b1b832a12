/// A Raft group; Multi-Raft has several, each with a shard of the key space.
public struct GroupID: Hashable, Comparable, Sendable, CustomStringConvertible {
  /// The group ID, from 0.
  public var rawValue: UInt16

  /// Creates a group from a raw value.
  public init(_ rawValue: UInt16) { self.rawValue = rawValue }

  /// The first group, which always exists.
  public static let first = GroupID(0)

  /// Orders by number.
  public static func < (left: GroupID, right: GroupID) -> Bool { left.rawValue < right.rawValue }

  /// The ID with a `g` prefix, such as `g0`.
  public var description: String { "g\(rawValue)" }
}
