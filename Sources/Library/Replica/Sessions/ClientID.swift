/// Identifies a client session; chosen by the client, unique in a run.
package struct ClientID: Hashable, Comparable, Sendable {
  package var rawValue: UInt64
  package init(_ rawValue: UInt64) { self.rawValue = rawValue }
  /// The ID of all clients without a session. Their commands are executed as often as they are committed, without
  /// deduplication, so such a client retries only a command that certainly had no effect.
  package static let sessionless = ClientID(0)
  package static func < (left: ClientID, right: ClientID) -> Bool { left.rawValue < right.rawValue }
}

/// Numbers a client's commands upwards from 1; a retry repeats the number (Raft thesis, 6.3).
///
/// There may be gaps, since a client may give up on a command that then never reaches the log. A number is never used
/// for two different commands.
package struct SequenceNumber: Hashable, Comparable, Sendable {
  package var rawValue: UInt64
  package init(_ rawValue: UInt64) { self.rawValue = rawValue }
  package static func < (left: SequenceNumber, right: SequenceNumber) -> Bool { left.rawValue < right.rawValue }
}
