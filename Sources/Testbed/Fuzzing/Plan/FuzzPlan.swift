import Raft
import RaftBase
import RaftKeyValue
import RaftNetworkModel
import RaftSimulation
import RaftWorkload

/// Everything that one seed decides: the group, its links, machines, settings and clients, and what is done to it.
///
/// A plan is a value, so that a failing one can be made smaller: faults can be left out and noise switched off
/// without a change to the rest.
package struct FuzzPlan: Sendable {
  /// The seed that the plan was drawn from.
  package let seed: UInt64
  /// The group's first members and how they behave.
  package var setup: SimulationSetup
  /// Machines that belong to no configuration at first.
  package var spares: [SimulationSetup.Node]
  /// Secretaries and observers that work from the start; what is hired later is drawn from them, too.
  package var fleet: [FleetMachine]
  /// The clients of each site.
  package var clients: [SitePlan]
  /// What is done, in order of time.
  package var faults: [PlannedFault]
  /// When faults stop.
  package var calm: Instant
  /// The most by which a clock's rate is off, in parts per million.
  package var clockError: Int64
  /// Checks the end of a run in place of the search that knows the key-value store; nil for that.
  package var check: (@Sendable (GroupRecord) -> FuzzFailure?)?

  /// A machine of the fleet.
  package struct FleetMachine: Sendable {
    /// Where it is.
    package var site: SiteID
    /// What it does.
    package var role: FleetMachineRole
  }

  /// What the clients of one site do.
  package struct SitePlan: Sendable {
    /// The site.
    package var site: SiteID
    /// Which server is nearest to them, counted from the first and around.
    package var nearest: Int
    /// Their one phase.
    package var phase: LoadPhase
    /// How they ask, wait and retry.
    package var settings: ClientSettings
    /// What they ask, in place of what the phase draws; nil for that.
    package var operations: [Operation]?
  }

  /// The age that a bounded read may show by true time: clocks of servers may be slow.
  var longestBoundedAge: TimeSpan {
    let age = setup.server.boundedAge
    return age + age * (clockError + 1) / (1_000_000 - clockError) + .nanoseconds(2)
  }

  /// The recovery bound, in maximum election timeouts. Within it, after faults stop, a connected majority elects a
  /// leader and applies a write that started after that. Every member catches up by then, or within the same bound
  /// after the slowest one last made progress.
  ///
  /// Votes split by chance, time and again where timeouts are narrow and links slow: with 60, one plan in a million did
  /// not make it.
  package static let recoveryTimeouts: Int64 = 150

  /// How long the group may take to recover, and how long a member that lags may go without progress after that.
  package var recoveryTime: TimeSpan { setup.raft.electionTimeout.upperBound * FuzzPlan.recoveryTimeouts }

  /// When the group must have recovered at the latest.
  package var deadline: Instant { calm + recoveryTime }
}
