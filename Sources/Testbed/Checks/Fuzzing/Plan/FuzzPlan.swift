import Raft
import RaftBase
import RaftKeyValue
import RaftNetworkModel
import RaftSimulation
import RaftWorkload

/// Everything that one seed determines: the group, its links, machines, settings, clients and faults.
///
/// A plan is a value so that a failing one can be minimised: faults can be removed and noise disabled without affecting
/// the rest.
package struct FuzzPlan: Sendable {
  /// The seed that the plan was drawn from.
  package let seed: UInt64
  /// The group's first members and how they behave.
  package var setup: SimulationSetup
  /// Machines that belong to no configuration at first.
  package var spares: [SimulationSetup.Node]
  /// The initial secretaries and observers; those hired later are also drawn from this list.
  package var fleet: [FleetMachine]
  /// The clients of each site.
  package var clients: [SitePlan]
  /// The faults, in order of time.
  package var faults: [PlannedFault]
  /// When faults stop.
  package var calm: Instant
  /// The maximum clock drift, in parts per million.
  package var clockError: Int64
  /// Whether some new members are witnesses.
  var addsWitnesses = false
  /// Whether membership changes may set the commit quorum.
  var changesCommitQuorum = false
  /// A custom check at the end of a run; nil selects the key-value store's linearizability checker.
  package var check: (@Sendable (GroupRecord) -> FuzzFailure?)?

  package struct FleetMachine: Sendable {
    package var site: SiteID
    package var role: FleetMachineRole
  }

  /// What the clients of one site do.
  package struct SitePlan: Sendable {
    package var site: SiteID
    /// The index of the server nearest to the clients, modulo the number of servers.
    package var nearest: Int
    /// The clients' only load phase.
    package var phase: LoadPhase
    /// The clients' routing, timeouts and retries.
    package var settings: ClientSettings
    /// A fixed list of operations; nil to draw them from the phase.
    package var operations: [Operation]?
  }

  /// The maximum staleness of a bounded read in true time, allowing for slow server clocks.
  var longestBoundedAge: TimeSpan {
    let age = setup.server.boundedAge
    return age + age * (clockError + 1) / (1_000_000 - clockError) + .nanoseconds(2)
  }

  /// The recovery bound, in maximum election timeouts. Within it, after faults stop, a connected majority elects a
  /// leader and applies a write that started after that. Every member catches up by then, or within the same bound
  /// after the slowest one last made progress.
  ///
  /// Split votes recur when the range of timeouts is narrow and links are slow: with 60, one plan in a million misses
  /// the bound.
  package static let recoveryTimeouts: Int64 = 150

  /// How long the group may take to recover, and how long a member that lags may go without progress after that.
  package var recoveryTime: TimeSpan { setup.raft.electionTimeout.upperBound * FuzzPlan.recoveryTimeouts }

  /// When the group must have recovered at the latest.
  package var deadline: Instant { calm + recoveryTime }
}
