import Raft

extension SessionTable<OperationResult> {
  /// All sessions, least recently used first.
  var inOrderOfUse: [MovedPart.Session] {
    var found: [MovedPart.Session] = []
    found.reserveCapacity(count)
    var slot: Int32?
    while let (next, session) = next(after: slot) {
      found.append(
        MovedPart.Session(client: session.client, sequence: session.sequence, result: session.result))
      slot = next
    }
    return found
  }

  /// Merges another group's sessions, so that this table covers every command that either group executed. For a client
  /// known to both, the higher sequence number wins. A client known to only one side may have expired on the other with
  /// a higher number, so it is dropped unless its number is above that side's expiry watermark.
  mutating func merge(_ other: MovedPart.Sessions, at index: LogIndex) {
    let theirs = Dictionary(other.sessions.map { ($0.client, $0.sequence) }, uniquingKeysWith: max)
    var merged = SessionTable(capacity: capacity, watermark: max(watermark, other.watermark))
    var slot: Int32?
    while let (next, session) = next(after: slot) {
      slot = next
      let isNewest = theirs[session.client].map { session.sequence >= $0 } ?? (session.sequence > other.watermark)
      if isNewest {
        merged.remember(session.client, session.sequence, session.result, at: session.lastUse)
      }
    }
    for session in other.sessions {
      let known = self.session(of: session.client)?.sequence ?? watermark
      if session.sequence > known {
        merged.remember(session.client, session.sequence, session.result, at: index)
      }
    }
    self = merged
  }
}
