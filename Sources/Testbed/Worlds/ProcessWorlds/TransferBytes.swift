import Raft

/// Separates state transfers from other traffic in sampled counters: the first bytes that a process receives count as
/// its transfer.
struct TransferBytes {
  private var transfers: [NodeID: (counted: Int, total: Int)] = [:]

  mutating func begin(to node: NodeID) { transfers[node] = (0, .max) }

  mutating func end(to node: NodeID, total: Int) { transfers[node]?.total = total }

  mutating func forgetIfEnded(to node: NodeID) { if transfers[node]?.total != .max { transfers[node] = nil } }

  /// Returns how many of the next `bytes` for a node belong to its transfer.
  mutating func count(_ bytes: Int, to node: NodeID) -> Int {
    guard let (counted, total) = transfers[node] else { return 0 }
    let part = max(0, min(bytes, total - counted))
    transfers[node] = (counted + part, total)
    return part
  }
}
