import Raft
import RaftBase
import RaftCloud
import RaftExperiment
import RaftExperimentEngine
import RaftKeyValue
import RaftNetworkModel
import RaftNodeHarness
import RaftPolicies
import RaftRuntime
import RaftTraces
import RaftWire
import RaftWorkload

/// The load process of one site: the clients that the simulation would have there, on real sockets.
package enum LoadProcess {
  /// Runs a site's clients under ``ProcessWorld``; `configuration` is that of any member.
  package static func run(_ spec: ExperimentSpec, site: String, configuration: NodeConfiguration) async throws {
    let plan = try RunPlan(spec)
    guard let here = spec.siteID(of: site), var clients = try plan.clients().first(where: { $0.site == here }) else {
      throw RunError("the spec has no clients at \(site)")
    }
    route(&clients, plan, configuration)
    // The key loader used these client IDs, each for at most one command per key.
    clients.continueSessions(above: SequenceNumber(UInt64(plan.keys.count)))
    let adapter = try spec.adapter.map {
      try ClientAdapter(
        $0.command(with: CurrentExecutable.path), parameters: $0.parameters,
        hosts: configuration.nodes.map(\.address.host), timeout: spec.clients.operationDeadline)
    }
    await load(spec, site, configuration, through: adapter).run(clients)
  }

  /// Writes the initial keys to empty members.
  package static func fill(_ spec: ExperimentSpec, site: String, configuration: NodeConfiguration) async throws {
    let plan = try RunPlan(spec)
    var clients = try SiteClients(
      filling: plan.keys, into: .empty, by: router(of: plan), site: spec.siteID(of: site) ?? SiteID(0),
      servers: configuration.nodes.prefix(plan.initialNodes.count).map(\.node), random: RandomSource(seed: spec.seed))
    route(&clients, plan, configuration)
    await load(spec, site, configuration).fill(clients)
  }

  /// Gives clients the initial routing of keys to groups. `configuration` lists the members group by group.
  private static func route(_ clients: inout SiteClients, _ plan: RunPlan, _ configuration: NodeConfiguration) {
    let (groups, size) = (plan.spec.group.count, plan.initialNodes.count)
    guard plan.spec.system == .multiRaft, groups > 1 else { return }
    let members = configuration.nodes.filter { $0.role.isMember }
    let sites = Dictionary(uniqueKeysWithValues: members.map { ($0.node, plan.spec.siteID(of: $0.site) ?? SiteID(0)) })
    for group in 0..<groups {
      let own = members[group * size..<(group + 1) * size].map(\.node)
      let servers = plan.servers(nearest: clients.site, among: own, at: { sites[$0]! })
      clients.setServers(servers, of: GroupID(UInt16(group)))
    }
    clients.setRouter(router(of: plan))
  }

  /// The initial routing of keys to groups.
  private static func router(of plan: RunPlan) -> KeyRouter {
    let groups = plan.spec.system == .multiRaft ? plan.spec.group.count : 1
    return groups > 1 ? .dividing(among: groups) : KeyRouter()
  }

  private static func load(
    _ spec: ExperimentSpec, _ site: String, _ configuration: NodeConfiguration, through adapter: ClientAdapter? = nil
  ) -> DrivenLoad {
    var generator = LoadGenerator(
      cluster: configuration.cluster, nodes: configuration.nodes.filter { $0.role.isMember }, site: site,
      sites: configuration.sites, links: configuration.links, sharedLinks: configuration.sharedLinks,
      tls: configuration.tls)
    generator.adapter = adapter
    return DrivenLoad(
      generator, for: spec.duration, seed: spec.seed &+ UInt64(spec.siteID(of: site)?.rawValue ?? 0),
      reportsValues: spec.record.history)
  }
}
