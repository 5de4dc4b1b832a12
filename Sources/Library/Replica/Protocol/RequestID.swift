/// Identifies a request within its connection; IDs increase and wrap around.
package struct RequestID: Hashable, Sendable {
  package var rawValue: UInt32
  package init(_ rawValue: UInt32) { self.rawValue = rawValue }
}

extension ClientAddress {
  /// The reply address of a request: the connection ID in the upper 32 bits, and the request ID in the lower.
  package init(connection: UInt32, ticket: RequestID) { self.init(UInt64(connection) << 32 | UInt64(ticket.rawValue)) }

  /// The connection ID in the address.
  package var connection: UInt32 { UInt32(truncatingIfNeeded: rawValue >> 32) }

  /// The request ID in the address.
  package var ticket: RequestID { RequestID(UInt32(truncatingIfNeeded: rawValue)) }
}
