import RaftStorage
import RaftStorageModel

/// Counts how often a run, or all runs of a campaign, reached each coverage item.
package struct Coverage: Sendable, Hashable {
  /// A state or code path that the fuzzer should reach.
  package enum Item: Int, Sendable, Hashable, CaseIterable {
    case preVoteCampaigns, voteCampaigns, electionsAfterPreVote, electionsWithoutPreVote, electionsByTransfer
    case campaignsIgnored, quorumStepDowns, stallStepDowns, storageHandovers, commitsLearntFromVoters, roundsRepeated
    case appendsRejected, conflictsTruncated
    case snapshotsSent, snapshotsInstalled, snapshotsUnneeded, snapshotsFromDelegates, batchesFromDelegates
    case changesProposed, changesRefused, plainConfigurationsApplied, jointConfigurationsApplied, jointLeftByProposal
    case learnersCaughtUp, membersReplaced
    case transfersBegun, transfersRefused, transfersAborted, transfersOverdue, transferChecksFailed, takeovers
    case witnessesElected, witnessLogsFull, strandedStepDowns, electionsWithCommitQuorum
    case readsByRound, readsByLease, readsByHolders, readsByFollowers, readsHeldForTerm
    case writesAnswered, readsAnswered, operationsRetried, operationsFailed, operationsUnknown
    case crashes, restarts, tailsLost, tailsTorn, tornRecordsDiscarded, crashesBeforeWrite, crashesAfterWrite
    case crashesBeforeMessages
    case crashesInCreate, crashesInWrite, crashesInAllocate, crashesInSynchronize, crashesInRename, crashesInRemove
    case crashesInDirectorySynchronize, startsInterrupted
    case segmentsStarted, segmentsRetired, snapshotsPlaced, snapshotsContinued, disksNearlyFull, flipsWithoutHarm,
      looksAtFiles
    case writesFailed, damageRefused, wipedStartsRefused, pauses, clocksSkewed, disksSlowed, disksStalled, disksFilled
    case splits, isolations, oneWayCuts, bridges, siteCuts, leadersStranded, transfersDeafened, linksDisturbed
    case messagesLost, messagesDuplicated, messagesBlocked, messagesRetransmitted
    case secretariesHired, secretariesRetiring, secretariesLost, batchesRelayed, relaysTakenOver, relaysDropped
    case responsesCarried, readsByObservers, feedSourcesChanged, feedSnapshots, snapshotsByObservers
    case fleetHired, fleetRevoked, fleetNoticed, fleetPaused, fleetCutOff
    case groupsAdded, groupsRemoved, keysMoved
    case groupsQuiesced, groupsWoken, writesShared, sharedLogsCompacted, connectionsLost, requestsForwarded
    case recoveries, recoveriesWithoutOne, disruptersHeldUp, historiesUndecided
  }

  private var counts: ContiguousArray<Int>
  private var runs: ContiguousArray<Int>

  package init() {
    counts = ContiguousArray(repeating: 0, count: Item.allCases.count)
    runs = counts
  }

  /// How often something was reached.
  package func count(of item: Item) -> Int { counts[item.rawValue] }

  /// In how many runs something was reached.
  package func runs(reaching item: Item) -> Int { runs[item.rawValue] }

  /// Records that one run reached something.
  mutating func count(_ item: Item, _ times: Int = 1) {
    guard times > 0 else { return }
    counts[item.rawValue] += times
    runs[item.rawValue] = 1
  }

  /// Merges the coverage of other runs.
  mutating func add(_ other: Coverage) {
    for place in counts.indices {
      counts[place] += other.counts[place]
      runs[place] += other.runs[place]
    }
  }

  /// The items that no run reached, except those that are too rare to demand.
  package var missing: [Item] {
    Item.allCases.filter {
      ![.historiesUndecided, .disruptersHeldUp, .strandedStepDowns].contains($0) && runs(reaching: $0) == 0
    }
  }
}

extension Coverage.Item {
  /// The item's name in files: `snapshots-installed`.
  package var name: String {
    var result = ""
    for character in String(describing: self) {
      if character.isUppercase { result += "-" + character.lowercased() } else { result.append(character) }
    }
    return result
  }

  /// The item for a power loss during a file operation.
  init(crashIn operation: FileOperation) {
    self =
      switch operation {
      case .create: .crashesInCreate
      case .write: .crashesInWrite
      case .allocate: .crashesInAllocate
      case .synchronize: .crashesInSynchronize
      case .rename: .crashesInRename
      case .remove: .crashesInRemove
      case .synchronizeDirectory: .crashesInDirectorySynchronize
      }
  }

  /// Whether a profile has the faults and features that the item needs.
  func isReachable(in profile: FuzzProfile) -> Bool {
    if profile == .manyGroups { return Self.reachedByManyGroups.contains(self) }
    if self == .readsByHolders { return profile.features.contains(.readLeases) }
    if self == .witnessesElected || self == .witnessLogsFull {
      return profile.features.contains(.witnesses)
    }
    if self == .electionsWithCommitQuorum { return profile.features.contains(.commitQuorums) }
    // Where followers relay, all acks go directly to the leader.
    if self == .responsesCarried, profile == .followerRelays { return false }
    return needs.map(profile.weights.map(\.kind).contains) ?? !Self.onlyManyGroups.contains(self)
  }

  /// The fault kind that is required to reach the item, if any.
  private var needs: FaultKind? {
    switch self {
    case .crashesBeforeWrite, .crashesAfterWrite, .crashesBeforeMessages: .crashAtWrite
    case .crashesInCreate, .crashesInWrite, .crashesInAllocate, .crashesInSynchronize, .crashesInRename,
      .crashesInRemove, .crashesInDirectorySynchronize, .startsInterrupted, .segmentsStarted, .segmentsRetired,
      .snapshotsPlaced, .snapshotsContinued, .disksNearlyFull, .flipsWithoutHarm, .looksAtFiles:
      .crashInsideWrite
    case .tailsTorn, .tornRecordsDiscarded, .crashes: .crash
    case .writesFailed: .failWrite
    case .damageRefused: .corrupt
    case .wipedStartsRefused, .membersReplaced: .wipe
    case .pauses: .pause
    case .clocksSkewed: .skewClock
    case .disksSlowed: .slowDisk
    case .disksStalled, .stallStepDowns: .stallDisk
    case .disksFilled, .storageHandovers: .fillDisk
    case .splits: .split
    case .isolations: .isolate
    case .oneWayCuts: .oneWay
    case .bridges: .bridge
    case .siteCuts: .cutSites
    case .leadersStranded: .strandLeader
    case .transfersDeafened: .deafenAfterTransfer
    case .linksDisturbed: .disturbLinks
    case .changesProposed, .changesRefused, .plainConfigurationsApplied, .jointConfigurationsApplied,
      .jointLeftByProposal:
      .change
    case .electionsByTransfer, .transfersBegun, .transfersRefused, .transfersAborted, .transfersOverdue: .transfer
    case .secretariesHired, .secretariesRetiring, .secretariesLost, .batchesRelayed, .relaysTakenOver, .relaysDropped,
      .responsesCarried, .readsByObservers, .feedSourcesChanged, .feedSnapshots, .snapshotsByObservers, .fleetHired,
      .fleetRevoked, .fleetNoticed, .fleetPaused, .fleetCutOff, .batchesFromDelegates:
      .hire
    case .groupsAdded, .groupsRemoved, .keysMoved: .addGroup
    default: nil
    }
  }

  /// The item in words: `snapshots installed`.
  package var words: String { String(name.map { $0 == "-" ? " " : $0 }) }
}
