import Raft
import RaftBase
import RaftKeyValue
import RaftNetworkModel
import RaftReplica

/// One finished command as its client knows it: what was asked of the store, and what came back.
///
/// Commands are what histories and audits are made of. An operation of a mix takes one or several, see
/// ``OperationRecord``.
package struct CommandRecord: Hashable, Sendable {
  /// Whose command it was.
  package var client: ClientID
  /// Its number within the client's session.
  package var sequence: SequenceNumber
  /// Where the client is.
  package var site: SiteID
  /// What was asked.
  package var operation: Operation
  /// How fresh a read had to be.
  package var consistency: ReadConsistency
  /// When the first attempt was sent: the command took no effect before.
  package var started: Instant
  /// When the client learnt or gave up on the outcome.
  package var ended: Instant
  /// The server that answered last, and its role; nil when none did.
  package var server: NodeID?
  /// The role of the server that answered last.
  package var role: Responder?
  /// How many times the command was sent.
  package var attempts: Int
  /// What the client knows of the end.
  package var outcome: Outcome

  /// What the client knows of a command's end.
  package enum Outcome: Hashable, Sendable {
    /// It took effect once, with this result.
    case ok(OperationResult)
    /// It certainly took no effect.
    case failed
    /// It may or may not have taken effect, now or later.
    case unknown
  }

  /// Makes a record.
  package init(
    client: ClientID, sequence: SequenceNumber, site: SiteID, operation: Operation, consistency: ReadConsistency,
    started: Instant, ended: Instant, server: NodeID?, role: Responder?, attempts: Int, outcome: Outcome
  ) {
    self.client = client
    self.sequence = sequence
    self.site = site
    self.operation = operation
    self.consistency = consistency
    self.started = started
    self.ended = ended
    self.server = server
    self.role = role
    self.attempts = attempts
    self.outcome = outcome
  }
}
