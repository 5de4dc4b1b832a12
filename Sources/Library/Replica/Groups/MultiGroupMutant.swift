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
}
