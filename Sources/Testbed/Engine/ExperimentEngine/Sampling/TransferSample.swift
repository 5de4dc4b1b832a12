import Raft
import RaftBase
import RaftSimulation
import RaftTraces

/// Bytes that a provider may bill.
struct Transfer {
  /// Indexed by source site * sites + destination site.
  private(set) var bytes: [Int]
  /// By site.
  private(set) var crossZoneBytes: [Int]

  init(sites: Int) {
    bytes = Array(repeating: 0, count: sites * sites)
    crossZoneBytes = Array(repeating: 0, count: sites)
  }

  /// The totals of the simulation so far.
  init(_ simulation: borrowing Simulation, sites: Int) {
    (bytes, crossZoneBytes) = ([], [])
    for site in 0..<sites { crossZoneBytes.append(simulation.crossZoneBytes(at: SiteID(UInt16(site)))) }
    for pair in 0..<sites * sites {
      bytes.append(simulation.bytesSent(from: SiteID(UInt16(pair / sites)), to: SiteID(UInt16(pair % sites))))
    }
  }

  /// Adds the bytes sent between two readings, multiplied by `times`.
  mutating func add(from earlier: Transfer, to later: Transfer, times: Int) {
    for pair in bytes.indices { bytes[pair] += (later.bytes[pair] - earlier.bytes[pair]) * times }
    for site in crossZoneBytes.indices {
      crossZoneBytes[site] += (later.crossZoneBytes[site] - earlier.crossZoneBytes[site]) * times
    }
  }
}

/// The data transfer of a sampled run.
struct TransferSample {
  /// What the skipped spans would have sent.
  private(set) var skipped: Transfer
  /// The weighted total, by random group.
  private(set) var groups: [Transfer]
  private var last: Transfer

  init(sites: Int) {
    last = Transfer(sites: sites)
    skipped = last
    groups = Array(repeating: last, count: RandomGroups.indices.count)
  }

  /// Adds what was sent since the last call.
  mutating func read(_ simulation: borrowing Simulation, group: Int, weight: Int) {
    let current = Transfer(simulation, sites: last.crossZoneBytes.count)
    groups[group].add(from: last, to: current, times: weight)
    skipped.add(from: last, to: current, times: weight - 1)
    last = current
  }
}
