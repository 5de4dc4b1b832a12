import Raft
import RaftBase
import RaftNetworkModel
import RaftPolicies
import RaftWorkload

/// An experiment. Together with the binary, it is the complete input of a run.
///
/// Names are as the spec gives them; ``nodes`` and ``siteID(of:)`` map them to the IDs that the other modules use.
package struct ExperimentSpec: Hashable, Sendable {
  /// Part of the run directory's name.
  package var name = ""
  /// The seed of all random streams.
  package var seed: UInt64 = 1
  /// Where the experiment runs.
  package var world = WorldKind.simulated
  /// How long the workload runs.
  package var duration = TimeSpan.seconds(60)
  /// The state of the system at time zero.
  package var start = Start.ready
  /// The initial period whose operations are excluded from the metrics.
  package var warmup = TimeSpan.zero
  /// The names of the sites; a site's index in the list is its ``SiteID``.
  package var sites: [String] = []
  /// The availability zones of the sites; a site that is left out has one.
  package var zones = PerSite.everywhere(ZonePlan.count(1))
  /// The network links between the sites.
  package var links = LinkPlan()
  /// The system under test.
  package var system = SystemKind.raft
  /// Nil for eraft's own nodes.
  package var adapter: AdapterPlan?
  /// The secretaries and observers at the start.
  package var fleet = FleetPlan()
  /// The spot markets.
  package var spot = SpotPlan()
  /// The policy that manages the membership.
  package var policy = PolicyPlan()
  /// The spending limits.
  package var budget = BudgetPlan()
  /// The billing settings; nil means that nothing is billed.
  package var costs: CostPlan?
  /// How steady states are fast-forwarded; nil simulates all of the run.
  package var sampling: Sampling?
  /// How much time a sampled run may simulate.
  package var maximumSimulated: TimeSpan?
  /// The latency error that weighted operations may add; nil if the spec leaves it to ``effectiveResolution``.
  package var resolution: Resolution?
  /// The group's members and settings.
  package var group = GroupPlan()
  /// The machine that every node runs on.
  package var resources = MachinePresets.m5Large.model
  /// The machine that a mapping in `resources` is based on.
  package var resourcesPreset = InstanceTypeName(MachinePresets.m5Large.model.name)
  /// The keys of a machine that such a mapping sets.
  package var resourceKeys: Set<String> = []
  /// The instance types that the spec defines.
  package var instanceTypes: [InstanceTypeDefinition] = []
  /// The machines of `world: remote`.
  package var hosts = HostPlan()
  /// The ports of real nodes; nil for the usual ones.
  package var ports: Range<UInt16>?
  /// The workload phases, ordered by start time.
  package var workload: [WorkloadPhase] = []
  /// The clients' routing, timeout and retry settings.
  package var clients = ClientSettings()
  /// The faults and scheduled changes, in spec order.
  package var faults: [TimedFault] = []
  /// The latency SLOs that define goodput.
  package var objectives = SLOSpec()
  /// The recording and checking options.
  package var record = Recording()
  /// What `eraft sweep` varies; empty for a spec that is one run.
  package var sweep: [SweepAxis] = []

  /// An experiment without sites, members and load, to be filled in.
  init() {}
}

/// The state of a system at time zero.
package enum Start: String, Hashable, Sendable, CaseIterable {
  /// Every group has a leader, and the initial fleet serves.
  case ready
  /// The voters have just started, and the fleet has just been requested.
  case cold
}

/// Where an experiment runs.
package enum WorldKind: String, Hashable, Sendable, CaseIterable {
  /// Under virtual time, in one thread.
  case simulated
  /// With real processes on this machine, which delay their outgoing messages.
  case local
  /// With real processes, each in a network namespace of its own, behind a switch that delays their packets.
  case netns
  /// With real processes on machines that are reached over ssh, using the real network between them.
  case remote

  /// Whether nodes are real processes, in real time.
  package var isReal: Bool { self != .simulated }
}

/// The longest that an operation may take to count towards goodput; nil means that any success counts.
package struct SLOSpec: Hashable, Sendable {
  /// For reads.
  package var read: TimeSpan?
  /// For everything else.
  package var write: TimeSpan?
}

/// A run's recording and checking options.
package struct Recording: Hashable, Sendable {
  /// The share of operations that get a row in `latency.csv`, in 0 ... 1.
  package var latencyRatio = 1.0
  /// Whether `history.jsonl` is written and checked for linearizability.
  package var history = true
  /// The length of the windows that counts and quantiles are given for.
  package var windows = TimeSpan.seconds(1)
  /// When the invariants are checked.
  package var checks = Checks.end
  /// Whether every packet between the nodes is captured, and the links are verified by that.
  package var packets = false

  /// When a run's invariants are checked.
  package enum Checks: String, Hashable, Sendable, CaseIterable {
    /// Not at all.
    case none
    /// Once, when the run has ended.
    case end
    /// After every simulated step: slow, but finds the step that violated an invariant.
    case everyStep = "every-step"
  }
}
