import Raft
import RaftBase
import RaftNetworkModel
import RaftSimulation

/// The cumulative counters of the running nodes and of the links between sites, at one instant.
struct Usage {
  private var at = Instant.zero
  private var nodes: [NodeID: MachineCounters] = [:]
  private var transfer: Transfer

  init(sites: Int) { transfer = Transfer(sites: sites) }

  init(_ simulation: borrowing Simulation) {
    at = simulation.now
    transfer = Transfer(simulation, sites: simulation.network.siteCount)
    for node in simulation.memberIDs + simulation.fleet where simulation.status(node).isUp {
      nodes[node] = simulation.counters(node)
    }
  }

  /// The share of its capacity that each node, and each link of limited bandwidth, has used since `earlier`.
  func utilisations(since earlier: Usage, in network: Network) -> [Double] {
    let ofNodes = nodes.compactMap { node, counters in
      earlier.nodes[node].map { NodeLoad(from: $0, to: counters, reads: []).utilisation }
    }
    let (sites, seconds) = (network.siteCount, max((at - earlier.at).seconds, 1e-9))
    let ofLinks = transfer.bytes.indices.compactMap { pair in
      network.link(from: SiteID(UInt16(pair / sites)), to: SiteID(UInt16(pair % sites))).bandwidth.map {
        Double(transfer.bytes[pair] - earlier.transfer.bytes[pair]) * 8 / Double($0.bitsPerSecond) / seconds
      }
    }
    return ofNodes + ofLinks
  }
}
