import NIOCore
import Raft
import RaftNodeConfig
import RaftWire

/// The links to all other nodes, by the slot of their node ID.
struct PeerTable {
  private var slots: ContiguousArray<PeerLink?> = []
  /// The links in the order in which they became known.
  private(set) var links: ContiguousArray<PeerLink> = []
  /// The links that have frames to flush in this turn.
  var touched: ContiguousArray<PeerLink> = []

  /// The maximum number of known nodes, so that a peer that invents IDs cannot grow the table without bound.
  static let capacity = 4_096

  /// The link to a node; nil for one that is not known.
  @inline(__always)
  subscript(node: NodeID) -> PeerLink? { node.slot < slots.count ? slots[node.slot] : nil }

  /// The link to a node, created if necessary; nil if the table is full.
  mutating func link(to node: NodeID, allocator: ByteBufferAllocator) -> PeerLink? {
    if let link = self[node] { return link }
    guard links.count < PeerTable.capacity, node <= NodeID.largest else { return nil }
    while slots.count <= node.slot { slots.append(nil) }
    let link = PeerLink(node, allocator: allocator)
    slots[node.slot] = link
    links.append(link)
    return link
  }
}
