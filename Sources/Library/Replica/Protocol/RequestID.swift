/// Names a request of a connection; numbers go up and start again after the highest.
package struct RequestID: Hashable, Sendable {
  /// The number.
  package var rawValue: UInt32
  /// Makes a ticket from a plain number.
  package init(_ rawValue: UInt32) { self.rawValue = rawValue }
}

extension ClientAddress {
  /// The address of a connection's request: the connection's number above the ticket's.
  package init(connection: UInt32, ticket: RequestID) { self.init(UInt64(connection) << 32 | UInt64(ticket.rawValue)) }

  /// The number of the connection that the address is of.
  package var connection: UInt32 { UInt32(truncatingIfNeeded: rawValue >> 32) }

  /// The ticket of the request that the address is of.
  package var ticket: RequestID { RequestID(UInt32(truncatingIfNeeded: rawValue)) }
}
