/// A deliberately wrong variant of the protocol, which shows that the checkers can fail.
///
/// Compiled in only with the package trait `Mutants`. Only `eraft fuzz --mutant` enables one; no setting or spec
/// does. ``summary`` describes each one.
@usableFromInline
package enum Mutant: String, Hashable, Sendable, CaseIterable {
  // Elections.

  case votesAlwaysGranted = "votes-always-granted"
  case voteIgnoresLog = "vote-ignores-log"
  case voteNotPersisted = "vote-not-persisted"
  case voteBeforeDurable = "vote-before-durable"

  // Replication.

  case acknowledgedBeforeDurable = "acknowledged-before-durable"
  case truncatesWithoutConflict = "truncates-without-conflict"
  /// A follower acknowledges the end of its own log instead of the request's last entry, also after heartbeats.
  case acknowledgesLocalLast = "acknowledges-local-last"
  case previousTermIgnored = "previous-term-ignored"
  case staleWriteCompletion = "stale-write-completion"

  // Commitment.

  /// Entries of older terms are committed by counting (Raft thesis, 3.6.2).
  case commitsOlderTerm = "commits-older-term"
  case commitsOnHalf = "commits-on-half"
  case commitsOneBeyond = "commits-one-beyond"
  case appliesUncommitted = "applies-uncommitted"
  case outgoingHalfIgnored = "outgoing-half-ignored"

  // Membership.

  /// Changes are accepted while others are pending, and several voters change directly.
  case twoChangesAtOnce = "two-changes-at-once"
  /// Entries travel without the commit index, and followers accept configurations that it does not cover.
  case entriesWithoutCommit = "entries-without-commit"
  case campaignsUnderOldConfiguration = "campaigns-under-old-configuration"
  case jointNeverLeft = "joint-never-left"

  // Reads.

  case readsWithoutIndex = "reads-without-index"
  case readBeforeFirstCommit = "read-before-first-commit"
  case readWithoutRound = "read-without-round"
  case readBeforeApplied = "read-before-applied"
  case leaseFromReceipt = "lease-from-receipt"
  case leaseDuringTransfer = "lease-during-transfer"
  /// A voter whose term was raised by another message skips the stickiness check for vote requests of that term.
  case raisedTermEndsPromise = "raised-term-ends-promise"

  // Read leases.

  case commitIgnoresHolders = "commit-ignores-holders"
  case leaseFloorIgnored = "lease-floor-ignored"
  case grantFromReceipt = "grant-from-receipt"
  case grantWithoutDrift = "grant-without-drift"
  case grantWithoutQuorum = "grant-without-quorum"
  case renewalRaisesAcked = "renewal-raises-acked"
  case invalidationGapIgnored = "invalidation-gap-ignored"
  case grantAfterRelease = "grant-after-release"
  case staleReleaseEndsLease = "stale-release-ends-lease"
  case transferIgnoresHolders = "transfer-ignores-holders"
  case grantsAfterAbortedTransfer = "grants-after-aborted-transfer"
  case footprintOmitsKeys = "footprint-omits-keys"

  // Clients.

  case duplicateExecuted = "duplicate-executed"
  /// A client waiting for an index gets a reply, even if a different entry is applied there.
  case answersOverwritten = "answers-overwritten"

  // Secretaries.

  case relayAdoptsTerm = "relay-adopts-term"
  /// A secretary relays batches of older terms with the highest commit index that it has seen.
  case relayRaisesCommit = "relay-raises-commit"
  case relayCachesMatch = "relay-caches-match"
  case relayMisattributes = "relay-misattributes"
  case relayForgesRejection = "relay-forges-rejection"
  case relayAcknowledges = "relay-acknowledges"
  case relaySendsToLeader = "relay-sends-to-leader"
  case relayKeepsAlive = "relay-keeps-alive"
  case relayWithholdsCommit = "relay-withholds-commit"
  case relayNeverTakenOver = "relay-never-taken-over"
  case repeatedRoundCounts = "repeated-round-counts"

  // Observers.

  case feedsUncommitted = "feeds-uncommitted"
  case observerReadsEarly = "observer-reads-early"
  case observerReusesIndex = "observer-reuses-index"

  /// The mutant as a non-zero number.
  @inlinable
  package var tag: UInt8 { unsafeBitCast(self, to: UInt8.self) + 1 }

  /// The activity that exposes a mutant.
  package enum Concern: Sendable, Hashable {
    /// Elections, writes and crashes.
    case everything
    /// Changes of the configuration.
    case membership
    /// Linearizable reads.
    case reads
    /// Reads at the holders of leases.
    case readLeases
    /// Secretaries and observers.
    case fleet
  }

  /// The activity that exposes this mutant.
  package var concern: Concern {
    switch self {
    case .readsWithoutIndex, .readBeforeFirstCommit, .readWithoutRound, .readBeforeApplied, .leaseFromReceipt,
      .leaseDuringTransfer, .raisedTermEndsPromise:
      .reads
    case .twoChangesAtOnce, .entriesWithoutCommit, .campaignsUnderOldConfiguration, .jointNeverLeft,
      .outgoingHalfIgnored:
      .membership
    case .relayAdoptsTerm, .relayRaisesCommit, .relayCachesMatch, .relayMisattributes, .relayForgesRejection,
      .relayAcknowledges, .relaySendsToLeader, .relayKeepsAlive, .relayWithholdsCommit, .relayNeverTakenOver,
      .repeatedRoundCounts, .feedsUncommitted, .observerReadsEarly, .observerReusesIndex:
      .fleet
    case .commitIgnoresHolders, .leaseFloorIgnored, .grantFromReceipt, .grantWithoutDrift, .grantWithoutQuorum,
      .renewalRaisesAcked, .invalidationGapIgnored, .grantAfterRelease, .staleReleaseEndsLease, .transferIgnoresHolders,
      .grantsAfterAbortedTransfer, .footprintOmitsKeys:
      .readLeases
    default: .everything
    }
  }

  /// A one-line description.
  package var summary: String {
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
    case .feedsUncommitted: "observers receive uncommitted entries"
    case .observerReadsEarly: "an observer serves reads before their index is applied"
    case .observerReusesIndex: "an observer serves reads with an earlier read's index"
    }
  }
}
