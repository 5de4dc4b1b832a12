import Raft
import RaftBase
import RaftPolicies

/// The keys of a spec: the root of the one table that reads, writes and documents them all.
enum SpecKeys {
  static var section: Section<ExperimentSpec> {
    Section(
      fields: [
        Field(
          "name", .experimentName, \.name, isRequired: true,
          "The experiment's name, also used in the name of the run directory."),
        Field("seed", .seed, \.seed, "The seed of all random numbers; `--seed` overrides it."),
        Field(
          "world", .words(), \.world,
          "Where the experiment runs. `simulated`: deterministic simulation in virtual time; `local`: real "
            + "processes that delay their outgoing messages; `netns`: real processes in network namespaces, behind "
            + "a switch that delays their packets; `remote`: real processes on the machines in `hosts`."
        ),
        Field(
          "system", system, \.system,
          "`raft`: voters and learners; `multi-raft`: keys sharded over several groups; `geo-raft`: adds "
            + "secretaries and observers; `bw-raft`: `geo-raft` with a budget for every epoch."),
        Field(
          "implementation", ImplementationKeys.codec, \.adapter, fallback: "`eraft`",
          "Whose nodes run. With `world: netns`, an [adapter](../guides/adapters.md) can run another system."),
        Field("duration", .positiveDuration, \.duration, "How long the workload runs."),
        Field(
          "start", .words(), \.start,
          "`ready`: at time zero every group has a leader, the clients know it, and the initial fleet serves. `cold`: the "
            + "voters have just started, and the fleet has just been requested."),
        Field(
          "warmup", .duration, \.warmup, "Operations that begin before this time are not counted in the summary."),
        Field(
          "sites",
          Codec<String>.siteName.list("a list of sites", of: "sites").stating("at most \(Validation.siteLimit)"),
          \.sites, isRequired: true,
          "The regions, named as in the latency matrix."),
        Field(
          "zones", PoolKeys.zones, \.zones,
          "The availability zones of each site: a count (they are then named `us-east-1a`, `us-east-1b`, ...) "
            + "or their names. Nodes are spread over the zones, each zone has its own pools, and cross-zone "
            + "traffic is billed."),
        Field("links", LinkKeys.codec, \.links, fallback: "see the keys below", "The network between the sites."),
        Field("group", GroupKeys.codec, \.group, isRequired: true, "The group's members and Raft settings."),
        Field(
          "fleet", FleetKeys.codec, \.fleet, fallback: "see the keys below",
          "Secretaries and observers, and the instances that they run on."),
        Field(
          "spot", SpotKeys.codec, \.spot, fallback: "see the keys below",
          "The spot markets. A pool is one instance type in one zone; these keys apply to all pools."),
        Field(
          "policy", PolicyKeys.codec, \.policy, fallback: "see the keys below", "The policy that scales the system."),
        Field(
          "budget", CostKeys.budget, \.budget, fallback: "see the keys below", "Limits on the whole bill."),
        Field(
          "costs", CostKeys.costs.optional("none"), \.costs,
          fallback: "the keys below, or `none` if the machines have no prices",
          "The billing model."),
        Field(
          "sampling", PolicyKeys.sampling.optional("none"), \.sampling,
          "For long runs: simulates every transient and a window of each steady state, and estimates the whole run. "
            + "`auto` chooses the windows itself, and also weights operations (see `resolution`)."),
        Field(
          "max_simulated", Codec<TimeSpan>.positiveDuration.optional(), \.maximumSimulated, fallback: "unlimited",
          "A sampled run fails once it has simulated this much time. It bounds runs that never become steady, such as "
            + "one whose follower keeps falling behind."),
        Field(
          "resolution", RunKeys.resolution.optional(), \.resolution,
          fallback: "`none`, or `auto` with `sampling: auto`",
          "For high rates in the simulator: one simulated operation stands for as many as add at most this error to "
            + "latencies. `auto` is at most 4 % of the tightest SLO; `none` simulates every operation."),
        Field(
          "instance_types", InstanceTypeKeys.codec, \.instanceTypes,
          "Additional instance types, for `resources`, `fleet.instance` and `spot.pools`."),
        ResourceKeys.field,
        Field(
          "hosts", HostKeys.codec, \.hosts, fallback: "none",
          "With `world: remote`: the machines that run the nodes and the clients, and how to reach them. "
            + "`--hosts FILE` overrides this key."),
        Field(
          "ports", HostKeys.ports.optional(), \.ports, fallback: "`12000..31999`",
          "With `world: local` or `remote`: the TCP ports that nodes may listen on. Each node and each remote machine takes one."
        ),
        Field(
          "workload", WorkloadKeys.codec, \.workload, isRequired: true,
          "The client workload, as a sequence of phases. A phase inherits omitted keys from the previous one."),
        Field(
          "clients", RunKeys.clients, \.clients, fallback: "see the keys below", "Client routing, timeouts and retries."
        ),
        Field("faults", FaultKeys.codec, \.faults, "The faults and changes to inject, one per item."),
        Field(
          "slo", RunKeys.objectives, \.objectives, fallback: "see the keys below",
          "The service-level objective (SLO) that defines goodput."),
        Field("record", RunKeys.record, \.record, fallback: "see the keys below", "What the run records and checks."),
        Field(
          "sweep", SweepKeys.codec, \.sweep, fallback: "none",
          "The parameters that `eraft sweep` varies, with one run per combination of values. Maps keys to "
            + "lists of values or ranges, such as `{system: [raft, geo-raft], seed: 1..5}`. A mapping in place of "
            + "a list defines named cases that set several keys together: `{size: {small: {seed: 1, duration: 1s}, "
            + "large: {seed: 2}}}`."),
      ])
  }

  private static let system = Codec<SystemKind>.words()
}

extension SystemKind {
  /// What the system is, in one line.
  package var summary: String {
    switch self {
    case .raft: "plain Raft: one group of voters and learners"
    case .multiRaft: "a sharded key space; each shard's group has a voter at every site"
    case .geoRaft: "one group that offloads replication to secretaries and reads to observers"
    case .bwRaft: "geo-raft, provisioned within a budget for every epoch"
    }
  }

  /// Whether the system has secretaries and observers.
  package var hasFleet: Bool { self == .geoRaft || self == .bwRaft }
}
