/// A place with its own row in the latency matrix: a dense number, named at the edge.
package struct SiteID: Hashable, Comparable, Sendable {
  /// The number, which is an index into tables of sites.
  package var rawValue: UInt16
  /// Creates a site from a raw value.
  package init(_ rawValue: UInt16) { self.rawValue = rawValue }
  /// The number as an array index.
  package var slot: Int { Int(rawValue) }
  /// Orders by number.
  package static func < (left: SiteID, right: SiteID) -> Bool { left.rawValue < right.rawValue }
}
