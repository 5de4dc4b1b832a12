import Raft

/// A leader's announcement that its group has quiesced. A member that has the same log, and knows that all of it is
/// committed, expects no heartbeats while the leader's process is connected.
package struct QuiescenceNotice: Hashable, Sendable {
  /// The leader's term.
  package var term: Term
  /// The leader's last log index.
  package var last: LogIndex

  package init(term: Term, last: LogIndex) {
    self.term = term
    self.last = last
  }
}
