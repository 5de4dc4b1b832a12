import Raft
import RaftBase
import RaftKeyValue
import RaftNetworkModel
import RaftStorage
import RaftWorkload

@testable import RaftSimulation

/// A group on identical machines at the sites of a matrix, checked at every step.
func makeGroup(
  at sites: [Int] = [0, 1, 2], roundTrip: TimeSpan = .milliseconds(40), within: TimeSpan = .milliseconds(1),
  machine: MachineModel = .ideal, link: LinkModel = LinkModel(delay: .zero), seed: UInt64 = 1,
  server: ServerSettings = ServerSettings(), raft: Settings = Settings(), storage: StorageSettings? = nil,
  prepared: PreparedKeys? = nil, change: (inout SimulationSetup) -> Void = { _ in }
) throws -> Simulation {
  let names = (0...(sites.max() ?? 0)).map { "s\($0)" }
  let matrix = try LatencyMatrix(sites: names, roundTrip: roundTrip, within: within)
  var setup = SimulationSetup(
    links: LinkTable(matrix, between: link, within: link),
    nodes: sites.map { SimulationSetup.Node(site: SiteID(UInt16($0)), machine: machine) },
    configuration: Configuration(voters: sites.indices.map { NodeID(UInt32($0)) }), raft: raft, server: server,
    seed: seed, checksEveryStep: true)
  setup.storage = storage
  if let prepared { setup.prepare(prepared, groups: 1) }
  change(&setup)
  return try Simulation.make(setup)
}

/// Clients at a site that use the given servers, starting with the first.
func makeClients(
  at site: Int = 0, servers: [NodeID], arrival: Arrival, mix: [(OperationKind, Double)] = [(.update, 1)],
  keys: Int = 50, value: Int = 64, stop: TimeSpan, consistency: ReadConsistency = .linearizable,
  change: (inout ClientSettings) -> Void = { _ in }
) throws -> SiteClients {
  var settings = ClientSettings()
  change(&settings)
  return try SiteClients(
    site: SiteID(UInt16(site)), place: SitePlace(index: 0, of: 1), servers: servers,
    phases: [
      LoadPhase(
        start: .zero, mix: OperationMix(name: "test", weights: mix.map { (kind: $0.0, weight: $0.1) }),
        arrival: arrival, keys: .uniform, keyCount: keys, value: .constant(value), consistency: consistency)
    ], stop: stop, settings: settings, random: RandomSource(seed: 5, stream: UInt64(site)))
}

extension Simulation {
  /// Runs until there is a leader, and returns it.
  mutating func electLeader() -> NodeID? {
    let limit = now + .seconds(30)
    while now < limit {
      run(until: now + .milliseconds(10))
      if let leader, node(leader).commitIndex > .zero, reachesQuorum(leader) { return leader }
    }
    return nil
  }

  /// Lets clients finish their in-flight operations.
  mutating func drain(within span: TimeSpan = .seconds(30)) {
    stopClients()
    let limit = now + span
    while now < limit, !clientsAreDrained { run(until: now + .milliseconds(100)) }
    run(until: now + .seconds(3))
  }

  /// Counts the operations that succeeded, have an unknown outcome, or failed since the last check.
  func outcomes() -> (ok: Int, unknown: Int, failed: Int) {
    var counts = (ok: 0, unknown: 0, failed: 0)
    for record in observations.records {
      switch record.outcome {
      case .ok: counts.ok += 1
      case .unknown: counts.unknown += 1
      case .failed: counts.failed += 1
      }
    }
    return counts
  }

  /// Whether all nodes are running and hold the same state.
  func replicasAgree() -> Bool {
    var digests: Set<UInt64> = []
    for slot in 0..<machineCount where status(NodeID(UInt32(slot))) == .running {
      digests.insert(digest(NodeID(UInt32(slot))))
    }
    return digests.count == 1
  }

  /// Whether each acknowledged value is in the state of `node`, or was overwritten by a later write of the history:
  /// with one closed-loop client per key space the last acknowledged write of a key must be there.
  func holdsLastAcknowledged(_ node: NodeID) -> Bool {
    var last: [Key: Value] = [:]
    var doubtful: Set<Key> = []
    for record in observations.commands {
      guard case .put(let key, let value) = record.operation else { continue }
      if case .ok = record.outcome {
        last[key] = value
        doubtful.remove(key)
      } else {
        doubtful.insert(key)
      }
    }
    let store = machines[node.slot].process.server.store
    return last.allSatisfy { doubtful.contains($0.key) || store.read($0.key) == $0.value }
  }
}
