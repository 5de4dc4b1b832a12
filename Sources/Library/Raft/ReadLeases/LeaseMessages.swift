/// What a holder tells the leader, in a ``ReadIndexRequest``. Times are on the holder's clock, and identify its requests.
package enum HolderMessage: Sendable, Hashable {
  case request(Incarnation, sent: Instant)
  /// It knows the footprints of all entries up to `covered`.
  case ack(Incarnation, covered: LogIndex)
  /// It uses no grant for a request that it has sent up to this time.
  case release(Incarnation, through: Instant)
}

/// What the leader tells a holder, in a ``ReadIndexResponse``. Boxed, so that it does not enlarge all messages.
package indirect enum GrantorMessage: Sendable, Hashable {
  /// The lease lasts for `span` from the sending of the request. Entries up to `floor` may commit without another ack.
  case grant(Incarnation, requested: Instant, span: TimeSpan, floor: LogIndex)
  /// The footprint of a range of entries.
  case invalidation(after: LogIndex, through: LogIndex, Footprint)
  case recall
}

extension ReadID {
  /// A reserved ID that no batch uses. An older leader treats a lease message as a ReadIndex request, and its response
  /// is ignored.
  package static var lease: ReadID { ReadID(.max) }
}

extension ReadIndexRequest {
  package init(term: Term, _ message: HolderMessage) {
    self.init(term: term, id: .lease)
    lease = message
  }
}

extension ReadIndexResponse {
  package init(term: Term, _ message: GrantorMessage) {
    self.init(term: term, id: .lease, index: nil)
    lease = message
  }
}
