/// A deliberately wrong variant of the protocol, which shows that the checkers can fail.
///
/// Compiled in only with the package trait `Mutants`. Only `eraft fuzz --mutant` enables one; no setting or spec
/// does. `eraft list mutants` describes each one.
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
  case followerRelaysOwnCommit = "follower-relays-own-commit"
  case earlyAppendAcknowledged = "early-append-acknowledged"

  // Observers.

  case feedsUncommitted = "feeds-uncommitted"
  case observerReadsEarly = "observer-reads-early"
  case observerReusesIndex = "observer-reuses-index"
  case mergesIntoSentRequest = "merges-into-sent-request"
  /// A member with a stalled disk keeps replying to its observers.
  case keepaliveIsProgress = "keepalive-is-progress"

  // Leadership transfers.

  case transferUnchecked = "transfer-unchecked"
  case stopUnannounced = "stop-unannounced"
  case removalUnchecked = "removal-unchecked"
  case strandedLeaderStays = "stranded-leader-stays"

  // Witnesses and commit quorums.

  case fullWitnessDrops = "full-witness-drops"
  case witnessHidesGap = "witness-hides-gap"
  case witnessCompactsEarly = "witness-compacts-early"
  case witnessServesReads = "witness-serves-reads"
  case witnessSendsSnapshot = "witness-sends-snapshot"
  case changesWithoutJoint = "changes-without-joint"
  case electsByMajority = "elects-by-majority"
  case quorumReadByMajority = "quorum-read-by-majority"

  /// The mutant as a non-zero number.
  @inlinable
  package var tag: UInt8 { unsafeBitCast(self, to: UInt8.self) + 1 }
}
