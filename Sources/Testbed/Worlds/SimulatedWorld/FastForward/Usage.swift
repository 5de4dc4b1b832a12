import Raft
import RaftBase
import RaftExperimentEngine
import RaftNetworkModel
import RaftSimulation

/// The cumulative counters of the running nodes and of the links between sites, at one instant.
struct Usage {
  private var at = Instant.zero
  private var nodes: [NodeID: MachineCounters] = [:]
  /// The sites of the nodes that only serve reads.
  private var readers: [NodeID: SiteID] = [:]
  private var transfer: Transfer
  private var events: UInt64 = 0

  init(sites: Int) { transfer = Transfer(sites: sites) }

  init(_ simulation: borrowing Simulation) {
    (at, events) = (simulation.now, simulation.eventCount)
    let learners = Set(simulation.configuration(of: .first).learners)
    transfer = Transfer(simulation)
    for node in simulation.memberIDs + simulation.fleet where simulation.status(node).isUp {
      nodes[node] = simulation.counters(node)
      if simulation.feedSource(of: node) != nil || learners.contains(node) { readers[node] = simulation.site(of: node) }
    }
  }

  func eventRate(since earlier: Usage) -> Double {
    Double(events - earlier.events) / max((at - earlier.at).seconds, 1e-9)
  }

  /// The share of its capacity that each node, and each link of limited bandwidth, has used since `earlier`.
  ///
  /// State transfers yield to other traffic, so a node's do not count. A site's observers and learners count as one, since
  /// clients send each read to one that has room.
  func utilisations(since earlier: Usage, in network: Network) -> [Double] {
    var (ofNodes, pools) = ([Double](), [SiteID: [Double]]())
    for (node, counters) in nodes.sorted(by: { $0.key < $1.key }) {
      guard let before = earlier.nodes[node] else { continue }
      let utilisation = NodeLoad(from: before, to: counters, reads: []).foregroundUtilisation
      if let site = readers[node] { pools[site, default: []].append(utilisation) } else { ofNodes.append(utilisation) }
    }
    ofNodes += pools.values.map { $0.reduce(0, +) / Double($0.count) }
    let (sites, seconds) = (network.siteCount, max((at - earlier.at).seconds, 1e-9))
    let ofLinks = transfer.bytes.indices.compactMap { pair in
      network.link(from: SiteID(UInt16(pair / sites)), to: SiteID(UInt16(pair % sites))).bandwidth.map {
        Double(transfer.bytes[pair] - earlier.transfer.bytes[pair]) * 8 / Double($0.bitsPerSecond) / seconds
      }
    }
    return ofNodes + ofLinks
  }
}

extension Transfer {
  /// The totals of a simulation so far.
  init(_ simulation: borrowing Simulation) {
    let sites = (0..<simulation.network.siteCount).map { SiteID(UInt16($0)) }
    var (bytes, crossZoneBytes) = ([Int](), [Int]())
    for site in sites {
      crossZoneBytes.append(simulation.crossZoneBytes(at: site))
      for other in sites { bytes.append(simulation.bytesSent(from: site, to: other)) }
    }
    self.init(bytes: bytes, crossZoneBytes: crossZoneBytes)
  }
}
