/// The version of a routing, incremented by each change to the set of groups in a run.
package struct RoutingVersion: Hashable, Comparable, Sendable, CustomStringConvertible {
  package var rawValue: UInt64

  package init(_ rawValue: UInt64) { self.rawValue = rawValue }

  /// The version after this one.
  package var next: RoutingVersion { RoutingVersion(rawValue + 1) }

  package static func < (left: RoutingVersion, right: RoutingVersion) -> Bool { left.rawValue < right.rawValue }

  package var description: String { "v\(rawValue)" }
}
