/// Identifies a node or a group of clients at a site. The network assigns IDs densely.
package struct EndpointID: Hashable, Comparable, Sendable {
  /// An index into per-endpoint tables.
  package var rawValue: UInt32
  package init(_ rawValue: UInt32) { self.rawValue = rawValue }
  /// The number as an array index.
  package var slot: Int { Int(rawValue) }
  /// Orders by number.
  package static func < (left: EndpointID, right: EndpointID) -> Bool { left.rawValue < right.rawValue }
}
