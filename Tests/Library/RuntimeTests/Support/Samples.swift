import Raft
import RaftExperiment
import RaftKeyValue
import RaftWire

@testable import RaftKeyValueNode
@testable import RaftRuntime

/// An error type whose cases can be enumerated. A new case does not compile until it has a sample here.
protocol Enumerated: Error, CustomStringConvertible {
  /// The sample after the given one, or nil after the last. Pass nil to get the first.
  static func sample(after sample: Self?) -> Self?
}

extension Enumerated {
  /// A sample of every case.
  static var samples: [Self] { Array(sequence(first: sample(after: nil)!) { sample(after: $0) }) }
}

private let (two, four) = (NodeID(2), NodeID(4))
private let address = NetworkAddress(host: "127.0.0.1", port: 7_100)
private let silence = AdministrationError(address: address, reason: "connection refused")

extension ProposalRefusal: Enumerated {
  static func sample(after sample: ProposalRefusal?) -> ProposalRefusal? {
    switch sample {
    case nil: .notLeader(hint: nil)
    case .notLeader(nil): .notLeader(hint: two)
    case .notLeader: .transferring(to: two)
    case .transferring: .logFull
    case .logFull: .removed
    case .removed: nil
    }
  }
}

extension ConfigurationRefusal: Enumerated {
  static func sample(after sample: ConfigurationRefusal?) -> ConfigurationRefusal? {
    switch sample {
    case nil: .proposal(.logFull)
    case .proposal: .changePending(at: LogIndex(7))
    case .changePending: .mustLeaveJointFirst
    case .mustLeaveJointFirst: .notJoint
    case .notJoint: .noVotersLeft
    case .noVotersLeft: .invalidStep(.addVoter(four))
    case .invalidStep(.addVoter(four)): .invalidStep(.addVoter(NodeID(70_000)))
    case .invalidStep(.addVoter): .invalidStep(.addLearner(four))
    case .invalidStep(.addLearner): .invalidStep(.remove(four))
    case .invalidStep(.remove): .learnerBehind(four, lag: 12)
    case .learnerBehind: .noSuccessor
    case .noSuccessor: nil
    }
  }
}

extension TransferRefusal: Enumerated {
  static func sample(after sample: TransferRefusal?) -> TransferRefusal? {
    switch sample {
    case nil: .notLeader(hint: nil)
    case .notLeader(nil): .notLeader(hint: two)
    case .notLeader: .alreadyLeader
    case .alreadyLeader: .notVoter(four)
    case .notVoter: .alreadyTransferring(to: two)
    case .alreadyTransferring: .tooFewElectors
    case .tooFewElectors: nil
    }
  }
}

extension NodeFault: Enumerated {
  static func sample(after sample: NodeFault?) -> NodeFault? {
    switch sample {
    case nil: .acknowledgedEntriesLost(commit: LogIndex(7), last: LogIndex(5))
    case .acknowledgedEntriesLost: .committedEntryContradicted(at: LogIndex(7), held: Term(2), received: Term(3))
    case .committedEntryContradicted: .twoLeaders(term: Term(2), two, four)
    case .twoLeaders: .durableWriteFailed(after: WriteSequence(3))
    case .durableWriteFailed: .stateMachineFailed
    case .stateMachineFailed: nil
    }
  }
}

extension RecoveryRefusal: Enumerated {
  static func sample(after sample: RecoveryRefusal?) -> RecoveryRefusal? {
    switch sample {
    case nil: .identifierTooLarge(NodeID(70_000))
    case .identifierTooLarge: .commitBeyondLog(commit: LogIndex(7), last: LogIndex(5))
    case .commitBeyondLog: .entryBeyondTerm(last: LogPosition(index: LogIndex(5), term: Term(3)), term: Term(2))
    case .entryBeyondTerm: nil
    }
  }
}

extension AdminRejection: Enumerated {
  static func sample(after sample: AdminRejection?) -> AdminRejection? {
    switch sample {
    case nil: .configuration(.noVotersLeft)
    case .configuration: .transfer(.notVoter(four))
    case .transfer: .notInRole(.observer)
    case .notInRole: .noSuchGroup(GroupID(3))
    case .noSuchGroup: .busy
    case .busy: .notAllowed("the node's links have no model")
    case .notAllowed: nil
    }
  }
}

extension HandshakeRejection: Enumerated {
  static func sample(after sample: HandshakeRejection?) -> HandshakeRejection? {
    switch sample {
    case nil: .otherVersion(7)
    case .otherVersion: .otherCluster(ClusterID(high: 1, low: 2))
    case .otherCluster: .otherNode(four)
    case .otherNode: .ownIdentity(four)
    case .ownIdentity: .staleIncarnation(known: 9)
    case .staleIncarnation: .unknownSender
    case .unknownSender: .tooManyConnections
    case .tooManyConnections: .stopping
    case .stopping: .copyRuns(start: 3, at: "127.0.0.1:7001")
    case .copyRuns: .oldCopy(start: 3)
    case .oldCopy: .otherFounding
    case .otherFounding: .otherHistory(NodeID(2))
    case .otherHistory: nil
    }
  }
}

extension CodingError: Enumerated {
  static func sample(after sample: CodingError?) -> CodingError? {
    switch sample {
    case nil: .truncated(at: 3)
    case .truncated: .unknownVersion(9)
    case .unknownVersion: .unknownKind(9)
    case .unknownKind: .malformedNumber(at: 3)
    case .malformedNumber: .trailingBytes(2)
    case .trailingBytes: nil
    }
  }
}

extension SnapshotError: Enumerated {
  static func sample(after sample: SnapshotError?) -> SnapshotError? {
    switch sample {
    case nil: .notASnapshot
    case .notASnapshot: .unknownVersion(9)
    case .unknownVersion: .otherLimits(StoreLimits())
    case .otherLimits: .frameTooLong(1 << 40, offset: 8)
    case .frameTooLong: .malformed(.unknownKind(9), offset: 8)
    case .malformed: .wrongOrder(offset: 8)
    case .wrongOrder: .wrongCount(offset: 8)
    case .wrongCount: .checksumMismatch
    case .checksumMismatch: .trailingBytes(offset: 8)
    case .trailingBytes: .incomplete(bytes: 8)
    case .incomplete: .noStateMachine
    case .noStateMachine: .refused("the version is unknown")
    case .refused: nil
    }
  }
}

extension GroupProblem: Enumerated {
  static func sample(after sample: GroupProblem?) -> GroupProblem? {
    switch sample {
    case nil: .nobodyAnswers(silence)
    case .nobodyAnswers: .nobodyLeads
    case .nobodyLeads: .leaderNowhere(two)
    case .leaderNowhere: .leaderSilent(two)
    case .leaderSilent: .unknownNode(four, known: [two, NodeID(3)])
    case .unknownNode: .silent(four, silence)
    case .silent: .refused("transfer", .transfer(.notVoter(four)))
    case .refused: .misunderstood("transfer")
    case .misunderstood: .votesAlready(four)
    case .votesAlready: .learnsAlready(four)
    case .learnsAlready: .noMember(four, members: [two, NodeID(3)])
    case .noMember: .unheard(four)
    case .unheard: .unfit(four, "its disk is nearly full")
    case .unfit: .notLeading(four)
    case .notLeading: .membership(.wouldLoseQuorum(two, unreachable: [four]))
    case .membership: .interrupted
    case .interrupted: .cannotJoin(four, .otherStorage)
    case .cannotJoin: .takenOut(four, .unheard)
    case .takenOut: .leftBehind(four, .notInForce, file: "g/node-1.yaml")
    case .leftBehind: .conflict(.tooFewVoters(two, left: 2, intended: 3), newcomer: four)
    case .conflict: .promotedMeanwhile(four)
    case .promotedMeanwhile: .notFleet(four, .voter)
    case .notFleet: .leaving(four)
    case .leaving: .noMemberAnswers
    case .noMemberAnswers: nil
    }
  }
}

extension JoinFailure: Enumerated {
  static func sample(after sample: JoinFailure?) -> JoinFailure? {
    switch sample {
    case nil: .silent(silence)
    case .silent: .otherNode(two, at: address)
    case .otherNode: .otherCluster(at: address)
    case .otherCluster: .otherStorage
    case .otherStorage: .stopped("the state machine failed")
    case .stopped: .unheard
    case .unheard: .behind(12)
    case .behind: .notInForce
    case .notInForce: .unsafe(.hasNoState(two))
    case .unsafe: .interrupted
    case .interrupted: nil
    }
  }
}

extension JoinFailure: Error {}
