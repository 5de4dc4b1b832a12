import Raft
import RaftKeyValue
import RaftNetworkModel
import RaftSimulation
import RaftStorage
import RaftStorageModel
import RaftVerification
import RaftWorkload

/// Turns the simulation's observations into coverage, history and timeline.
extension FuzzRun {
  mutating func observe() {
    let breach = simulation.violation
    for event in simulation.observations.events {
      // A node failure that precedes the violation is the more direct cause.
      if let breach, breach.at < event.at { break }
      observeEvent(event)
    }
    if let breach { fail(breach.property, [breach.text], at: breach.at) }
    for observation in simulation.observations.applied {
      let group = simulation.group(of: observation.node)
      guard observation.command.index > lastAudited[group] ?? .zero else { continue }
      if observation.command.client == FuzzRun.prober { probedGroups.insert(group) }
      lastAudited[group] = observation.command.index
      audit.applied(
        client: observation.command.client, sequence: observation.command.sequence, at: observation.command.index)
      if plan.check != nil { record.applied.append(observation.command) }
    }
    for command in simulation.observations.commands { observeCommand(command) }
    for change in simulation.observations.groupChanges { observeGroupChange(change) }
    simulation.observations.removeAll()
  }

  private mutating func observeEvent(_ event: NodeEvent) {
    let slot = event.node.slot
    switch event.event {
    case .campaignStarted(let campaign, _):
      campaigns[slot] = (campaign, event.at)
      coverage.count(campaign == .preVote ? .preVoteCampaigns : .voteCampaigns)
      if campaign == .transfer, let objection = handover?.objection(to: event.node, at: event.at, simulation) {
        fail(FuzzFailure.Check.handover, [objection], at: event.at)
      }
    case .roleChanged(.leader, _):
      if simulation.isWitness(event.node) { coverage.count(.witnessesElected) }
      if simulation.configuration(of: event.node).commitQuorum != .majority {
        coverage.count(.electionsWithCommitQuorum)
      }
      switch campaigns[slot]?.kind {
      case .transfer: coverage.count(.electionsByTransfer)
      default: coverage.count(plan.setup.raft.usesPreVote ? .electionsAfterPreVote : .electionsWithoutPreVote)
      }
    case .roleChanged, .leaderChanged: break
    case .logTruncated: coverage.count(.conflictsTruncated)
    case .configurationApplied(let configuration, let index):
      lastConfigurationIndex = max(lastConfigurationIndex, index)
      coverage.count(configuration.isJoint ? .jointConfigurationsApplied : .plainConfigurationsApplied)
    case .secretaryHired: coverage.count(.secretariesHired)
    case .secretaryRetiring: coverage.count(.secretariesRetiring)
    case .secretaryLost: coverage.count(.secretariesLost)
    case .learnerCaughtUp: coverage.count(.learnersCaughtUp)
    case .transferAborted: coverage.count(.transfersAborted)
    case .snapshotStarted: coverage.count(.snapshotsSent)
    case .snapshotInstalled: coverage.count(.snapshotsInstalled)
    case .stopped(let fault):
      if case .durableWriteFailed = fault, isDoomed[event.node.slot] { break }
      fail(FuzzFailure.Check.nodeFault, ["\(event.node) stopped: \(fault)"], at: event.at)
    }
    timeline?.log(event, simulation)
  }

  private mutating func observeCommand(_ record: CommandRecord) {
    if plan.check == nil { history.append(record) } else { self.record.commands.append(record) }
    audit.acknowledged(record)
    if record.attempts > 1 { coverage.count(.operationsRetried) }
    switch record.outcome {
    case .ok:
      coverage.count(record.operation.isRead ? .readsAnswered : .writesAnswered)
      if record.role == .follower, record.operation.isRead { coverage.count(.readsByFollowers) }
      if record.role == .observer { coverage.count(.readsByObservers) }
    case .failed: coverage.count(.operationsFailed)
    case .unknown: coverage.count(.operationsUnknown)
    }
    timeline?.log(record)
  }

  /// Collects the coverage that is counted once, at the end of the run.
  mutating func collectCoverage() {
    collectFleetCoverage()
    collectStorageCoverage()
    let nodes = simulation.nodeCounters
    coverage.count(.readsByLease, nodes.leaseReads)
    coverage.count(.readsByHolders, simulation.leasedReadCount)
    coverage.count(.readsByRound, nodes.roundReads)
    coverage.count(.readsHeldForTerm, nodes.readsHeldForTerm)
    coverage.count(.quorumStepDowns, nodes.quorumStepDowns)
    coverage.count(.stallStepDowns, nodes.stallStepDowns)
    coverage.count(.storageHandovers, nodes.storageHandovers)
    coverage.count(.appendsRejected, nodes.appendsRejected)
    coverage.count(.roundsRepeated, nodes.roundsRepeated)
    coverage.count(.campaignsIgnored, nodes.campaignsIgnored)
    coverage.count(.commitsLearntFromVoters, nodes.commitsLearntFromVoters)
    coverage.count(.snapshotsUnneeded, nodes.snapshotsUnneeded)
    coverage.count(.snapshotsFromDelegates, nodes.snapshotsFetched)
    coverage.count(.batchesFromDelegates, nodes.batchesFetched)
    coverage.count(.transfersOverdue, nodes.transfersOverdue)
    coverage.count(.transferChecksFailed, nodes.transferChecksFailed)
    coverage.count(.takeovers, nodes.takeovers)
    coverage.count(.strandedStepDowns, nodes.strandedStepDowns)
    coverage.count(.witnessLogsFull, nodes.witnessLogsFull)
    let links = simulation.linkCounters
    coverage.count(.messagesLost, Int(links.lost))
    coverage.count(.messagesDuplicated, Int(links.duplicated))
    coverage.count(.messagesBlocked, Int(links.blocked))
    coverage.count(.messagesRetransmitted, Int(links.retransmitted))
    let disks = simulation.diskFaultCounts
    coverage.count(.tailsLost, disks.lostTails)
    coverage.count(.tailsTorn, disks.tornTails)
    coverage.count(.tornRecordsDiscarded, disks.tornRecordsDiscarded)
    coverage.count(.writesFailed, disks.writesFailed)
    coverage.count(.damageRefused, disks.corruptionsDetected)
    coverage.count(.wipedStartsRefused, disks.wipedStartsRefused)
    coverage.count(.crashesBeforeWrite, disks.crashesBeforeWrite)
    coverage.count(.crashesAfterWrite, disks.crashesAfterWrite)
    coverage.count(.crashesBeforeMessages, disks.crashesBeforeMessages)
  }

  private mutating func collectStorageCoverage() {
    let storage = simulation.storageCounts
    for operation in FileOperation.allCases {
      coverage.count(Coverage.Item(crashIn: operation), storage.crashes[operation] ?? 0)
    }
    coverage.count(.segmentsStarted, storage.segmentsStarted)
    coverage.count(.segmentsRetired, storage.segmentsRetired)
    coverage.count(.snapshotsPlaced, storage.snapshotsPlaced)
    coverage.count(.snapshotsContinued, storage.snapshotsContinued)
    coverage.count(.startsInterrupted, storage.startsInterrupted)
    coverage.count(.disksNearlyFull, storage.nearlyFull)
    coverage.count(.flipsWithoutHarm, storage.flipsWithoutHarm)
    coverage.count(.looksAtFiles, storage.looks)
  }
}
