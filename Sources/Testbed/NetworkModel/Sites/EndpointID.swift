/// Something at a site that sends and receives: a node, or a group of clients; a dense number given by the network.
package struct EndpointID: Hashable, Comparable, Sendable {
  /// The number, which is an index into tables of endpoints.
  package var rawValue: UInt32
  /// Creates an endpoint from a raw value.
  package init(_ rawValue: UInt32) { self.rawValue = rawValue }
  /// The number as an array index.
  package var slot: Int { Int(rawValue) }
  /// Orders by number.
  package static func < (left: EndpointID, right: EndpointID) -> Bool { left.rawValue < right.rawValue }
}
