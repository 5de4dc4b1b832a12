import Raft
import RaftBase
import RaftNetworkModel
import RaftSimulation

/// The cumulative counters of the running nodes and of the links between sites, at one instant.
struct Usage {
  var at = Instant.zero
  var nodes: [NodeID: MachineCounters] = [:]
  /// By source site times the number of sites, plus destination site.
  var bytes: [Int]
  /// By site.
  var crossZoneBytes: [Int]

  init(sites: Int) {
    bytes = Array(repeating: 0, count: sites * sites)
    crossZoneBytes = Array(repeating: 0, count: sites)
  }

  init(_ simulation: borrowing Simulation, sites: Int) {
    at = simulation.now
    (bytes, crossZoneBytes) = ([], [])
    for site in 0..<sites { crossZoneBytes.append(simulation.crossZoneBytes(at: SiteID(UInt16(site)))) }
    for pair in 0..<sites * sites {
      bytes.append(simulation.bytesSent(from: SiteID(UInt16(pair / sites)), to: SiteID(UInt16(pair % sites))))
    }
    for node in simulation.memberIDs + simulation.fleet where simulation.status(node).isUp {
      nodes[node] = simulation.counters(node)
    }
  }

  /// Adds `times` what was used between two instants.
  mutating func add(from earlier: Usage, to later: Usage, times: Int) {
    for pair in bytes.indices { bytes[pair] += (later.bytes[pair] - earlier.bytes[pair]) * times }
    for site in crossZoneBytes.indices {
      crossZoneBytes[site] += (later.crossZoneBytes[site] - earlier.crossZoneBytes[site]) * times
    }
    for (node, counters) in later.nodes {
      guard let before = earlier.nodes[node] else { continue }
      nodes[node, default: MachineCounters()] += (counters - before) * times
    }
  }

  /// The highest share of the time since `earlier` in which a CPU, a NIC or a link of limited bandwidth was busy.
  func peakUtilisation(since earlier: Usage, links: LinkTable) -> Double {
    let busy = nodes.compactMap { node, counters in
      earlier.nodes[node].map { max(counters.cpuBusy - $0.cpuBusy, counters.egressBusy - $0.egressBusy).seconds }
    }
    let sending = bytes.indices.compactMap { pair in
      links[SiteID(UInt16(pair / links.siteCount)), SiteID(UInt16(pair % links.siteCount))].bandwidth.map {
        Double(bytes[pair] - earlier.bytes[pair]) * 8 / Double($0.bitsPerSecond)
      }
    }
    return ((busy + sending).max() ?? 0) / max((at - earlier.at).seconds, 1e-9)
  }
}

extension MachineCounters {
  fileprivate static func * (change: MachineCounters, times: Int) -> MachineCounters {
    var product = change
    for count in [
      \MachineCounters.messagesOut, \.bytesOut, \.messagesIn, \.bytesIn, \.wanBytesOut, \.localBytesOut, \.overflowed,
    ] {
      product[keyPath: count] *= times
    }
    for span in [\MachineCounters.cpuBusy, \.cpuSlack, \.egressBusy, \.diskBusy] {
      product[keyPath: span] = change[keyPath: span] * Int64(times)
    }
    return product
  }
}
