/// Numbers the routings of a run: each change of the groups has a version one higher than the one before it.
package struct RoutingVersion: Hashable, Comparable, Sendable, CustomStringConvertible {
  /// The version as a plain number.
  package var rawValue: UInt64

  /// Makes a version from a plain number.
  package init(_ rawValue: UInt64) { self.rawValue = rawValue }

  /// The version after this one.
  package var next: RoutingVersion { RoutingVersion(rawValue + 1) }

  /// Orders by number.
  package static func < (left: RoutingVersion, right: RoutingVersion) -> Bool { left.rawValue < right.rawValue }

  /// The value as text.
  package var description: String { "v\(rawValue)" }
}
