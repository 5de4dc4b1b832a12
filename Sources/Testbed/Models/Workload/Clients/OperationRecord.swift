import Raft
import RaftBase
import RaftKeyValue
import RaftNetworkModel

/// One finished operation of the workload mix, from its intended start to the end of its last step.
///
/// Each step is a separate command with a ``CommandRecord``. The next step starts if the previous one succeeded and the
/// operation's deadline has not passed. The operation is `ok` if its last step is; `failed` if a step failed or the
/// deadline left no time for the next one; and `unknown` if a step that writes is. Only an operation's last step
/// writes, so a failed operation has certainly changed nothing.
package struct OperationRecord: Hashable, Sendable {
  /// Whose operation it was.
  package var client: ClientID
  /// The sequence number of its first command within the client's session.
  package var sequence: SequenceNumber
  /// Where the client is.
  package var site: SiteID
  /// The kind of operation.
  package var kind: OperationKind
  /// The key that it concerns; the first one of a scan.
  package var key: Key
  /// How fresh a read had to be.
  package var consistency: ReadConsistency
  /// When the operation was meant to start: latency and deadline count from here (no coordinated omission).
  package var intended: Instant
  /// When its first command was sent.
  package var started: Instant
  /// When the client learnt the outcome of its last command, or gave up.
  package var ended: Instant
  /// The last server to reply to its last command; nil if none did.
  package var server: NodeID?
  /// That server's role.
  package var role: Responder?
  /// 1 plus the number of retries of its commands; 0 if nothing was sent.
  package var attempts: Int
  /// The outcome as the client knows it.
  package var outcome: Outcome
  /// How many operations the record stands for.
  package var weight: Int

  /// An operation's outcome as the client knows it.
  package enum Outcome: Hashable, Sendable {
    /// All steps succeeded.
    case ok
    /// It did not complete, and certainly changed nothing.
    case failed
    /// It may or may not have changed something, or may yet.
    case unknown

    /// The outcome of an operation whose last command had this outcome.
    package init(_ outcome: CommandRecord.Outcome) {
      self =
        switch outcome {
        case .ok: .ok
        case .failed: .failed
        case .unknown: .unknown
        }
    }
  }

  package init(
    client: ClientID, sequence: SequenceNumber, site: SiteID, kind: OperationKind, key: Key,
    consistency: ReadConsistency, intended: Instant, started: Instant, ended: Instant, server: NodeID?,
    role: Responder?, attempts: Int, outcome: Outcome, weight: Int = 1
  ) {
    self.client = client
    self.sequence = sequence
    self.site = site
    self.kind = kind
    self.key = key
    self.consistency = consistency
    self.intended = intended
    self.started = started
    self.ended = ended
    self.server = server
    self.role = role
    self.attempts = attempts
    self.outcome = outcome
    self.weight = weight
  }
}
