import Raft
import RaftBase
import RaftExperiment
import RaftNetworkModel
import RaftPolicies
import RaftSimulation
import RaftTraces

/// The beat of markets and policies: when epochs end, what was seen in them, and who decides.
package struct EpochLoop {
  /// How long an epoch is.
  package let length: TimeSpan
  package var policy: (any MembershipPolicy)?
  package let name: String
  package var number = 0
  /// When the epoch began.
  package var start = Instant.zero
  /// What machines had done when it began, by number.
  package var counters: [NodeID: MachineCounters] = [:]
  /// The epochs that are over, without what they cost and what came of actions.
  package var rows: [EpochRow] = []
  let wakeUps: Set<PolicyEvent.Kind>
  /// Whether observations and replies are written to the run directory.
  let isRecorded: Bool
  /// Whether leaders are probed for the health of their members, which costs real nodes a little.
  let watchesHealth: Bool
  let monitor = HealthMonitor()
  var inbox = PolicyInbox()
  /// Nil before the first decision.
  var files: PolicyFiles?
  /// What was measured in the last complete epoch.
  var measured = EpochMeasurements()

  /// The loop of a run; nil when there is nothing to do at the end of epochs.
  ///
  /// Throws when the registry has no policy of the spec's name.
  package init?(_ spec: ExperimentSpec, _ policies: PolicyRegistry) throws {
    guard spec.hasEpochs else { return nil }
    length = spec.epochLength
    name = spec.policy.choice.name
    let policy = try PolicyFactory.policy(spec, policies)
    self.policy = policy
    wakeUps = policy?.wakeUps ?? []
    isRecorded = spec.policy.isRecorded ?? (policy is ExternalPolicy)
    watchesHealth = isRecorded || policy is ExternalPolicy || wakeUps.contains(.voterUnhealthy)
    if wakeUps.contains(.start) { inbox.wakeUp = (.start, .zero) }
  }

  /// When the epoch ends.
  package var end: Instant { start + length }
}

extension ExperimentSpec {
  /// Whether anything happens at the end of an epoch.
  var hasEpochs: Bool { policy.choice != .none || sampling != nil || system.hasFleet || !budget.isUnlimited }
}
