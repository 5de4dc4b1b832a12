import Raft
import RaftKeyValue

/// Bounds the retries that reach an adapter. An outage leaves thousands of operations waiting, whose retries would overload
/// the adapter and the host, and so prolong the outage. First attempts always pass. Sans-I/O.
///
/// A retry takes a slot of its server until it succeeds, or else for a second.
struct RetryLimiter {
  static let slots = (leader: 64, other: 16)
  private static let hold = TimeSpan.seconds(1)

  /// A server's failures say nothing about it under another leader.
  var leader: NodeID? { didSet { if leader != oldValue { taken = [:] } } }
  private var taken: [NodeID: [(client: ClientID, until: Instant)]] = [:]
  private var latest: [ClientID: SequenceNumber] = [:]

  mutating func admits(_ request: ClientRequest, to server: NodeID, at now: Instant) -> Bool {
    guard latest.updateValue(request.sequence, forKey: request.client) == request.sequence else { return true }
    taken[server]?.removeAll { $0.until <= now }
    guard taken[server, default: []].count < (server == leader ? Self.slots.leader : Self.slots.other) else {
      return false
    }
    taken[server, default: []].append((request.client, now + Self.hold))
    return true
  }

  mutating func recordSuccess(of client: ClientID, at server: NodeID) {
    taken[server]?.removeAll { $0.client == client }
  }
}
