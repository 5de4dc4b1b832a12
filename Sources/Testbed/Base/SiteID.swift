/// A location with its own row in the latency matrix. IDs are dense; names are used only for input and output.
package struct SiteID: Hashable, Comparable, Sendable {
  /// The index into per-site tables.
  package var rawValue: UInt16
  package init(_ rawValue: UInt16) { self.rawValue = rawValue }
  /// The number as an array index.
  package var slot: Int { Int(rawValue) }
  /// Orders by number.
  package static func < (left: SiteID, right: SiteID) -> Bool { left.rawValue < right.rawValue }
}
