/// The condition of a member's storage, from best to worst.
public enum StorageCondition: UInt8, Sendable, Hashable, Comparable, CaseIterable {
  /// The storage accepts writes normally.
  case sound
  /// Only reserved space is left: enough to vote and to follow for a while, but not for client writes.
  case nearlyFull
  /// A write has been pending for several election timeouts, so nothing becomes durable.
  case stalled

  /// Orders from good to bad.
  @inlinable
  public static func < (left: StorageCondition, right: StorageCondition) -> Bool { left.rawValue < right.rawValue }
}
