import Raft
import RaftBase
import RaftTraces

/// Bytes that a provider may bill.
package struct Transfer {
  /// Indexed by source site * sites + destination site.
  package private(set) var bytes: [Int]
  /// By site.
  package private(set) var crossZoneBytes: [Int]

  package init(sites: Int) {
    bytes = Array(repeating: 0, count: sites * sites)
    crossZoneBytes = Array(repeating: 0, count: sites)
  }

  package init(bytes: [Int], crossZoneBytes: [Int]) {
    self.bytes = bytes
    self.crossZoneBytes = crossZoneBytes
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
package struct TransferSample {
  /// What the skipped spans would have sent.
  package private(set) var skipped: Transfer
  /// The weighted total, by random group.
  private(set) var groups: [Transfer]
  private var last: Transfer

  init(sites: Int) {
    last = Transfer(sites: sites)
    skipped = last
    groups = Array(repeating: last, count: RandomGroups.indices.count)
  }

  /// Adds what was sent since the last reading of the totals.
  package mutating func record(_ current: Transfer, group: Int, weight: Int) {
    groups[group].add(from: last, to: current, times: weight)
    skipped.add(from: last, to: current, times: weight - 1)
    last = current
  }
}
