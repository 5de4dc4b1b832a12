import Raft
import RaftBase
import RaftKeyValue
import RaftNetworkModel
import RaftWorkload

/// Service discovery for secretaries and observers, and what is left of those that are gone.
struct FleetDirectory {
  typealias Counters = (secretaries: SecretaryCounters, observers: ObserverCounters)

  /// Whether fleet nodes have started since the last broadcast. The next turn makes one for all, since each takes quadratic time.
  var hasNews = false
  /// Secretaries and observers that are down but keep their slots, since they may restart.
  var crashed: Set<NodeID> = []
  private let links: LinkTable
  private var retired: Counters = (SecretaryCounters(), ObserverCounters())

  init(links: LinkTable) { self.links = links }

  /// Tells secretaries of the members, and observers of their possible sources. Returns the running observers.
  mutating func announce(members: [NodeID], _ machines: MachineTable) -> [NodeID] {
    hasNews = false
    var sources = [[FeedCandidate]?](repeating: nil, count: links.siteCount)
    var running: [NodeID] = []
    for id in machines.fleet where machines[id.slot].isUp {
      switch machines[id.slot].process {
      case .secretary(let server): server.pointee.setContacts(members)
      case .observer(let server):
        let site = machines[id.slot].site
        let candidates = sources[site.slot] ?? feedCandidates(at: site, members: members, machines)
        sources[site.slot] = candidates
        server.pointee.setCandidates(candidates)
        if machines[id.slot].status == .running { running.append(id) }
      case .member: break
      }
    }
    return running
  }

  /// Tells the clients which observers serve reads, as a load balancer's health check would.
  func announceReaders(_ machines: MachineTable, to clients: inout ClientSites) {
    let readers = machines.fleet.filter { id in
      guard case .observer = machines[id.slot].fleetRole else { return false }
      return machines[id.slot].isUp && !machines[id.slot].isLeaving && machines[id.slot].bytesInAtLaunch == nil
    }
    for site in (0..<links.siteCount).map({ SiteID(UInt16($0)) }) {
      let there = readers.filter { machines[$0.slot].site == site }
      for slot in clients.indices { clients[slot].setReaders(there, at: site) }
    }
  }

  /// The possible feed sources for the observers of a site: secretaries, members and other observers.
  private func feedCandidates(at site: SiteID, members: [NodeID], _ machines: MachineTable) -> [FeedCandidate] {
    func candidate(_ node: NodeID, _ kind: FeedCandidate.Kind) -> FeedCandidate {
      let there = machines[node.slot].site
      return FeedCandidate(
        node: node, distance: there == site ? 0 : max(1, links[there, site].delay.nanoseconds), kind: kind)
    }
    var candidates = members.map { candidate($0, .member) }
    for id in machines.fleet where machines[id.slot].status == .running && !machines[id.slot].isLeaving {
      if case .secretary = machines[id.slot].fleetRole {
        candidates.append(candidate(id, .secretary))
      } else if machines[id.slot].site == site {
        candidates.append(candidate(id, .observer))
      }
    }
    return candidates
  }

  // MARK: Counters

  /// Keeps the counters of a process that ends.
  mutating func retire(_ process: ServerProcess) { Self.add(process, to: &retired) }

  /// The counters of all processes, including those that have ended.
  func counters(_ machines: MachineTable) -> Counters {
    machines.fleet.filter { machines[$0.slot].isUp }.reduce(into: retired) {
      Self.add(machines[$1.slot].process, to: &$0)
    }
  }

  private static func add(_ process: ServerProcess, to sum: inout Counters) {
    switch process {
    case .secretary(let server): sum.secretaries = sum.secretaries + server.pointee.node.counters
    case .observer(let server): sum.observers = sum.observers + server.pointee.node.counters
    case .member: break
    }
  }
}
