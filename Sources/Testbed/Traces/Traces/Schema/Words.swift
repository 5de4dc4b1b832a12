import Raft
import RaftKeyValue
import RaftWorkload

/// How an operation ended, as the client knows it.
package enum OutcomeWord: String, Hashable, Sendable, WordField {
  /// It took effect once.
  case ok
  /// It certainly took no effect.
  case failed
  /// It may or may not have taken effect.
  case unknown

  /// The word for an outcome.
  package init(_ outcome: OperationRecord.Outcome) {
    self =
      switch outcome {
      case .ok: .ok
      case .failed: .failed
      case .unknown: .unknown
      }
  }

  /// The word for a command's outcome.
  package init(_ outcome: CommandRecord.Outcome) { self.init(OperationRecord.Outcome(outcome)) }
}

/// A node's role.
package enum NodeRole: String, Hashable, Sendable, WordField {
  /// The voter that leads the term.
  case leader
  /// A voter that follows.
  case follower
  /// A voter in the pre-vote phase.
  case preCandidate = "pre-candidate"
  /// A voter that asks for votes.
  case candidate
  /// A voter in any Raft role.
  case voter
  /// A voter without a state machine.
  case witness
  /// A member without a vote.
  case learner
  /// A stateless relay for log replication.
  case secretary
  /// A stateless server of reads.
  case observer

  /// Whether an instance with this role has a vote.
  package var votes: Bool { self == .voter || self == .witness }

  /// The role of the node that replied to a client.
  package init(_ responder: Responder) {
    switch responder {
    case .member(let role): self.init(role)
    case .secretary: self = .secretary
    case .observer: self = .observer
    }
  }

  /// The word for a role of the consensus core.
  package init(_ role: Role) {
    self =
      switch role {
      case .leader: .leader
      case .follower: .follower
      case .preCandidate: .preCandidate
      case .candidate: .candidate
      }
  }
}

/// Why a group needed a new leader.
package enum ElectionTrigger: String, Hashable, Sendable, WordField {
  /// The run began.
  case initial
  /// The leader crashed.
  case crash
  /// The leader shut down gracefully, and nobody took over.
  case stop
  /// The leader stalled.
  case pause
  /// The leader was cut off from a quorum.
  case partition
  /// The leader's instance was revoked.
  case revocation
  /// The leader left the group.
  case removal
  /// The leader stepped down, because of check quorum or a message with a higher term.
  case stepDown = "step-down"
  /// The leader transferred leadership.
  case transfer
  /// Others replaced a leader that had not been seen to fail.
  case timeout
}

/// The two kinds of operation that an outage can concern.
package enum OutageKind: String, Hashable, Sendable, WordField {
  /// Operations that change nothing.
  case read
  /// Operations that change the store.
  case write

  /// Classifies a kind of operation; any operation that writes counts as a write.
  @inline(__always)
  package init(_ kind: OperationKind) {
    self =
      switch kind {
      case .read, .scan: .read
      case .update, .insert, .readModifyWrite, .delete, .compareAndSwap, .increment, .append: .write
      }
  }
}

/// What happened to the membership.
package enum MembershipChange: String, Hashable, Sendable, WordField {
  /// The node was a member when the run began.
  case initial
  /// The node became a voter.
  case addVoter = "add-voter"
  /// The node became a learner.
  case addLearner = "add-learner"
  /// The node left the group.
  case remove
  /// A secretary or observer was hired.
  case hire
  /// A secretary or observer was dismissed.
  case dismiss
  /// The node's spot instance was revoked.
  case revoke

  /// Whether the change concerns the fleet rather than a group's members.
  var isOfFleet: Bool {
    switch self {
    case .hire, .dismiss, .revoke: true
    case .initial, .addVoter, .addLearner, .remove: false
    }
  }
}

/// What ended an instance, or the request for it.
package enum InstanceEnd: String, Hashable, Sendable, WordField {
  /// A policy, the budget or the engine released it, or withdrew the request.
  case user
  /// Its provider revoked it.
  case provider
  /// The load ended.
  case endOfRun = "end-of-run"
  /// The pool rejected the request.
  case rejection
}

/// Whether a link behaved as configured.
package enum LinkVerdict: String, Hashable, Sendable, WordField {
  /// It did, as far as its packets can show.
  case ok
  /// Packets were delivered while the link was cut.
  case leaky
  /// More or fewer packets were lost than its loss rate allows.
  case lossy
  /// More or fewer packets were duplicated than its duplication rate allows.
  case repeating
  /// Packets were reordered although the link preserves order.
  case disordered
  /// Packets took longer than the model says.
  case late
  /// Packets took less time than the model says.
  case early
  /// Throughput in some second was lower than expected.
  case slow
  /// Throughput in some second exceeded its bandwidth.
  case fast
  /// There were too few packets to say.
  case unchecked
}

/// The outcome of a fault.
package enum FaultOutcome: String, Hashable, Sendable, WordField {
  /// It was injected.
  case injected
  /// It had no target.
  case skipped
  /// It could not be injected.
  case failed
}

extension OperationKind: WordField {}
extension ReadConsistency: WordField {}
