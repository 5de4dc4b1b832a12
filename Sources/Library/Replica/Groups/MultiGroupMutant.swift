/// A mutant of ``ReplicaGroups``, which the fuzzer has to catch. Only builds with the package trait `Mutants` can run one.
package enum MultiGroupMutant: String, Hashable, Sendable, CaseIterable {
  case acknowledgesAtSubmission = "shared-log-acks-before-fsync"
  case completesNextWrite = "shared-log-completes-next-write"
  case skipsReceivedSnapshot = "shared-log-skips-snapshot"
  case compactsTooFar = "shared-log-compacts-too-far"
  case keepsLaterTimer = "group-timer-not-advanced"
  case quiescesWithLaggingMember = "quiesces-with-lagging-member"
  case quiescesUnacknowledged = "quiesces-unacknowledged"
  case ignoresMessages = "quiescent-ignores-messages"
  case ignoresLostLeader = "quiescent-ignores-lost-leader"
  case ignoresReconnect = "quiescent-ignores-reconnect"
  case staysAwakeAfterRequest = "local-read-ends-quiescence"

  /// What the mutant does wrong, in a few words.
  package var summary: String {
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
