import Raft
import RaftNodeConfig
import RaftRuntime
import RaftWire

/// The candidate addresses of a group's nodes: those in a file, and those that nodes report.
struct GroupDirectory: Sendable {
  /// All addresses, those of the file first. A node that moved has several.
  private(set) var places: [KnownNode]
  /// How many of them the file names.
  private let ownCount: Int
  private var known: Set<Place>
  /// Each member's storage ID, as reported by other nodes.
  private var storages: [NodeID: UInt64] = [:]

  private struct Place: Hashable {
    var node: NodeID
    var address: NetworkAddress
  }

  /// Starts with the addresses in a node's file.
  init(_ configuration: NodeConfiguration) {
    places = configuration.cast
    ownCount = places.count
    known = Set(places.map { Place(node: $0.node, address: $0.address) })
  }

  /// Records what a node reports about itself and others.
  mutating func learn(from status: NodeStatus) {
    for peer in status.addresses {
      // A node's report of its own storage ID is not evidence.
      if peer.node.node != status.node.node, peer.node.role.isMember, peer.node.incarnation != 0 {
        storages[peer.node.node] = peer.node.incarnation
      }
      let address = NetworkAddress(host: peer.host, port: peer.port)
      guard !address.isUnspecified, address.port != 0,
        known.insert(Place(node: peer.node.node, address: address)).inserted
      else { continue }
      places.append(KnownNode(node: peer.node.node, role: peer.node.role, site: peer.node.site, address: address))
    }
  }

  /// A node's candidate addresses.
  func places(of node: NodeID) -> [KnownNode] { places.filter { $0.node == node } }

  /// Whether the file lists an address.
  func isOwn(_ index: Int) -> Bool { index < ownCount }

  /// A member's storage ID according to the other nodes; nil if none has reported it.
  func storage(of node: NodeID) -> UInt64? { storages[node] }
}

extension NodeConfiguration {
  /// All nodes in the file, including its own, ordered by node ID.
  package var cast: [KnownNode] {
    var found = nodes
    if !found.contains(where: { $0.node == node }) {
      found.append(KnownNode(node: node, role: role, site: site, address: listen, clients: clients))
    }
    return found.sorted { $0.node < $1.node }
  }
}
