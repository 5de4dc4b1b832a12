import Raft
import RaftBase
import RaftKeyValue

/// One finished command as its client knows it: the request and its outcome.
///
/// Histories and audits consist of commands. A workload operation (`OperationRecord`) takes one or more.
package struct CommandRecord: Hashable, Sendable {
  package var client: ClientID
  /// Its number within the client's session.
  package var sequence: SequenceNumber
  package var site: SiteID
  package var operation: Operation
  /// The consistency level of a read.
  package var consistency: ReadConsistency
  /// When the first attempt was sent: the command took no effect before.
  package var started: Instant
  /// When the client learnt or gave up on the outcome.
  package var ended: Instant
  /// The last server that replied; nil if none did.
  package var server: NodeID?
  /// That server's role.
  package var role: Responder?
  /// How many times the command was sent.
  package var attempts: Int
  package var outcome: Outcome
  /// How many operations the record stands for.
  package var weight: Int

  /// The outcome as known to the client.
  package enum Outcome: Hashable, Sendable {
    /// It took effect once, with this result.
    case ok(OperationResult)
    /// It certainly took no effect.
    case failed
    /// It may or may not have taken effect, now or later.
    case unknown
  }

  package init(
    client: ClientID, sequence: SequenceNumber, site: SiteID, operation: Operation, consistency: ReadConsistency,
    started: Instant, ended: Instant, server: NodeID?, role: Responder?, attempts: Int, outcome: Outcome,
    weight: Int = 1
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
    self.weight = weight
  }
}
