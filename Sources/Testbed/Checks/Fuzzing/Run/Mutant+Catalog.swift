import Raft
import RaftKeyValue

extension Mutant {
  /// The profile whose faults expose it.
  var profile: FuzzProfile {
    switch self {
    case .readsWithoutIndex, .readBeforeFirstCommit, .readWithoutRound, .readBeforeApplied, .leaseFromReceipt,
      .leaseDuringTransfer, .raisedTermEndsPromise:
      .reads
    case .twoChangesAtOnce, .entriesWithoutCommit, .campaignsUnderOldConfiguration, .jointNeverLeft,
      .outgoingHalfIgnored:
      .membership
    case .relayAdoptsTerm, .relayRaisesCommit, .relayCachesMatch, .relayMisattributes, .relayForgesRejection,
      .relayAcknowledges, .relaySendsToLeader, .relayKeepsAlive, .relayWithholdsCommit, .relayNeverTakenOver,
      .repeatedRoundCounts, .feedsUncommitted, .observerReadsEarly, .observerReusesIndex, .mergesIntoSentRequest,
      .keepaliveIsProgress:
      .elastic
    case .commitIgnoresHolders, .leaseFloorIgnored, .grantFromReceipt, .grantWithoutDrift, .grantWithoutQuorum,
      .renewalRaisesAcked, .invalidationGapIgnored, .grantAfterRelease, .staleReleaseEndsLease, .transferIgnoresHolders,
      .grantsAfterAbortedTransfer, .footprintOmitsKeys:
      .readLeases
    case .followerRelaysOwnCommit, .earlyAppendAcknowledged: .followerRelays
    case .witnessCompactsEarly, .witnessServesReads, .witnessSendsSnapshot, .fullWitnessDrops: .witnesses
    case .transferUnchecked, .stopUnannounced, .removalUnchecked, .strandedLeaderStays: .elections
    case .witnessHidesGap: .managedWitnesses
    case .changesWithoutJoint, .electsByMajority, .quorumReadByMajority: .commitQuorums
    default: .core
    }
  }

  /// A one-line description.
  var summary: String {
    switch self {
    case .votesAlwaysGranted: "every vote request is granted"
    case .voteIgnoresLog: "votes for candidates whose log is behind"
    case .voteNotPersisted: "votes are not persisted"
    case .voteBeforeDurable: "votes are sent before they are durable"
    case .acknowledgedBeforeDurable: "entries are acknowledged before they are durable"
    case .truncatesWithoutConflict: "every append truncates the log, even without a conflict"
    case .acknowledgesLocalLast: "acknowledges up to the follower's own last entry"
    case .previousTermIgnored: "the term of the entry before an append is not compared"
    case .staleWriteCompletion: "a stale write completion counts for the entry that replaced it"
    case .commitsOlderTerm: "entries of older terms are committed by counting"
    case .commitsOnHalf: "half of the voters count as a majority"
    case .commitsOneBeyond: "followers commit one entry beyond the leader's commit index"
    case .appliesUncommitted: "entries are applied before they are committed"
    case .outgoingHalfIgnored: "joint consensus ignores the outgoing voters"
    case .twoChangesAtOnce: "concurrent membership changes, without joint consensus"
    case .entriesWithoutCommit: "entries are sent without the commit index"
    case .campaignsUnderOldConfiguration: "campaigns with a committed configuration that is not applied"
    case .jointNeverLeft: "joint configurations are not left automatically"
    case .readsWithoutIndex: "reads are answered from local state"
    case .readBeforeFirstCommit: "read index before the term's first commit"
    case .readWithoutRound: "read index without confirming leadership"
    case .readBeforeApplied: "reads are served before their index is applied"
    case .leaseFromReceipt: "leases start when responses arrive, not when the round is sent"
    case .leaseDuringTransfer: "leases are trusted during a transfer"
    case .raisedTermEndsPromise: "a voter whose term was raised without a vote breaks its lease promise"
    case .commitIgnoresHolders: "entries commit without the acks of lease holders"
    case .leaseFloorIgnored: "a holder ignores a grant's floor"
    case .grantFromReceipt: "a read lease starts when its grant arrives"
    case .grantWithoutDrift: "a read lease has no margin for clock drift"
    case .grantWithoutQuorum: "a read lease outlasts the leader lease"
    case .renewalRaisesAcked: "a renewal counts as an ack"
    case .invalidationGapIgnored: "a holder ignores a lost invalidation"
    case .grantAfterRelease: "a holder accepts a grant that it has released"
    case .staleReleaseEndsLease: "a late release ends a newer lease"
    case .transferIgnoresHolders: "a transfer does not wait for read leases to end"
    case .grantsAfterAbortedTransfer: "grants resume while a TimeoutNow may still arrive"
    case .footprintOmitsKeys: "commands declare no keys"
    case .duplicateExecuted: "a retried command is executed again"
    case .answersOverwritten: "a write that was overwritten is acknowledged"
    case .relayAdoptsTerm: "a secretary sends old batches under a higher term"
    case .relayRaisesCommit: "a secretary relays old batches with a newer commit index"
    case .relayCachesMatch: "a secretary repeats acknowledgements of earlier terms"
    case .relayMisattributes: "a secretary attributes acknowledgements to the wrong follower"
    case .relayForgesRejection: "a secretary turns acknowledgements into rejections"
    case .relayAcknowledges: "a secretary acknowledges for followers"
    case .relaySendsToLeader: "a secretary sends the leader its own batch, which truncates the leader's log"
    case .relayKeepsAlive: "a secretary forges heartbeats"
    case .relayWithholdsCommit: "a secretary relays entries without their commit index"
    case .relayNeverTakenOver: "no fallback to direct replication when a secretary is silent"
    case .repeatedRoundCounts: "a repeated round resets the election timer"
    case .followerRelaysOwnCommit: "a follower relays entries with its own commit index"
    case .earlyAppendAcknowledged: "a member acknowledges an append while it still fetches the entries before it"
    case .feedsUncommitted: "observers receive uncommitted entries"
    case .observerReadsEarly: "an observer serves reads before their index is applied"
    case .observerReusesIndex: "an observer serves reads with an earlier read's index"
    case .mergesIntoSentRequest: "an observer answers another one's read index request from a request already in flight"
    case .keepaliveIsProgress: "a member whose disk has stalled keeps its observers"
    case .transferUnchecked: "a leader yields to a voter without asking whether it could be elected"
    case .stopUnannounced: "a member that is stopping does not say so, and accepts leadership"
    case .removalUnchecked: "a leader removes itself without asking whether the others could elect"
    case .strandedLeaderStays: "a leader that serves no writes and reaches no successor does not step down"
    case .witnessHidesGap: "a new witness hides that it lacks entries, so the one that has them is removed"
    case .fullWitnessDrops: "a witness whose log is full drops entries that only one full voter has"
    case .witnessCompactsEarly: "a witness drops entries that a full voter still lacks"
    case .witnessServesReads: "a witness answers reads from its empty state"
    case .witnessSendsSnapshot: "a witness sends its empty snapshot to members and observers"
    case .changesWithoutJoint: "one voter changes without joint consensus, although the commit quorum is fixed"
    case .electsByMajority: "a majority elects a leader, although fewer voters commit"
    case .quorumReadByMajority: "an observer reads from a majority, although fewer voters commit"
    }
  }
}

extension MultiGroupMutant {
  /// What the mutant does wrong, in a few words.
  var summary: String {
    switch self {
    case .acknowledgesAtSubmission: "groups are told that a shared write is durable when it is submitted"
    case .completesNextWrite: "an fsync also completes the shared write that follows it"
    case .skipsReceivedSnapshot: "a leader's snapshot is installed without being written to the shared log"
    case .compactsTooFar: "the shared log's snapshot claims the writes made while it was encoded"
    case .keepsLaterTimer: "a group's timer is not moved to an earlier deadline"
    case .quiescesWithLaggingMember: "a leader quiesces although a member is missing entries"
    case .quiescesUnacknowledged: "a leader quiesces although a connected member has not seen its last heartbeats"
    case .ignoresMessages: "a quiescent group drops messages instead of waking"
    case .ignoresLostLeader: "a follower stays quiescent when the connection to its leader closes"
    case .ignoresReconnect: "a leader stays quiescent when a member reconnects"
    case .staysAwakeAfterRequest: "a follower that served a local read expects heartbeats from its quiescent leader"
    }
  }
}
