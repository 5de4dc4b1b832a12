import Raft

/// The invariants of secretaries and observers.
///
/// Even the checks that change nothing are declared mutating, so that callers in other modules do not copy the checker.
extension InvariantChecker {
  /// Checks a message that a secretary or an observer sends: neither may vote, acknowledge or lead.
  package mutating func observe(_ envelope: Envelope, sentBy node: NodeID) -> InvariantViolation? {
    switch envelope.message {
    case .appendEntries(let cut) where envelope.via == node:
      return relayHonesty.check(cut, of: envelope.from, to: envelope.to, by: node)
    case .carriedResponses(let carried) where envelope.from == node:
      for response in carried.envelopes {
        let found: InvariantViolation? =
          switch response.message {
          case .appendAccepted(let accepted): sentMatches.check(accepted, of: response.from, by: node)
          case .appendRejected(let rejected): sentRejections.check(rejected, of: response.from, by: node)
          default: nil
          }
        if let found { return found }
      }
      return nil
    case .readIndexRequest, .readIndexResponse:
      if envelope.from == node { return readIndices.check(envelope, committed: committed.records.end) }
    case .relayNotice, .enlistment, .feedRequest, .feedEntries, .feedSnapshot, .feedRefusal, .feedCancel,
      .feedKeepAlive, .leaderQuery, .quorumReadRequest, .leaseRequest, .leaseRelease, .invalidationAck:
      if envelope.from == node { return nil }
    default: break
    }
    return InvariantViolation(
      .fleetSilence, nodes: [node, envelope.from], "\(node) said what only members say, in the name of \(envelope.from)"
    )
  }

  /// Checks a leader's match indices for its followers.
  package mutating func observeCounting(_ node: UnsafePointer<RaftNode>) -> InvariantViolation? {
    sentMatches.check(node)
  }

  /// Checks an entry that an observer applied: its index must already be committed, and it must be the committed entry.
  package mutating func observe(_ observer: NodeID, applied entry: Entry, at position: LogPosition)
    -> InvariantViolation?
  {
    guard position.index >= committed.records.floor else { return nil }
    if position.index > committed.records.end {
      return InvariantViolation(
        .committedFeed, nodes: [observer], index: position.index, term: position.term,
        "\(observer) applied \(position), and nothing beyond \(committed.records.end) was committed")
    }
    guard let record = committed[position.index] else { return nil }
    guard record.term != position.term || record.digest != entry.payloadDigest else { return nil }
    return InvariantViolation(
      .committedFeed, nodes: [observer, record.node], index: position.index, term: position.term,
      "\(observer) applied \(position), and \(record.node) committed another entry of term \(record.term) there")
  }
}
