import Raft

/// The leader of a group has nothing to say until somebody asks for something: a member that has the same log, and knows that
/// all of it is committed, expects no heartbeats for as long as the leader's process is connected.
package struct Rest: Hashable, Sendable {
  /// The leader's term.
  package var term: Term
  /// The end of its log.
  package var last: LogIndex

  /// Makes the announcement.
  package init(term: Term, last: LogIndex) {
    self.term = term
    self.last = last
  }
}
