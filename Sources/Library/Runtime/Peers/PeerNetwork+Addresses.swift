import Raft
import RaftNodeConfig
import RaftWire

/// Where other nodes are, which nodes tell each other: a newcomer that one of them knows becomes known to all.
extension PeerNetwork {
  /// The nodes whose addresses this node knows, itself included.
  var knownAddresses: [PeerAddress] {
    var found: [PeerAddress] = []
    for link in links {
      guard let address = link.address, let node = link.introduction ?? configured(link.node) else { continue }
      found.append(PeerAddress(node: node, host: address.host, port: address.port))
    }
    found.append(PeerAddress(node: introduction, host: listenAddress.host, port: listenAddress.port))
    return found
  }

  /// All places where nodes may be, for administrators, who try them: of a node that moved, both are named.
  var possibleAddresses: [PeerAddress] {
    var found = knownAddresses
    for link in links {
      guard let address = link.elsewhere, let node = link.introduction ?? configured(link.node) else { continue }
      found.append(PeerAddress(node: node, host: address.host, port: address.port))
    }
    return found
  }

  /// Takes note of where nodes are, and tells the others what is news; `teller` is the node that says so, which calls from
  /// `host`, or nil for an administrator.
  func learn(_ nodes: [PeerAddress], from teller: NodeID? = nil, at host: String? = nil) {
    var news = false
    for peer in nodes where peer.node.node != introduction.node {
      guard let link = table.link(to: peer.node.node, allocator: allocator) else { continue }
      // What a connected node said of itself is not overruled by what others say of it.
      if link.introduction == nil || (link.introduction?.incarnation == 0 && peer.node.incarnation != 0) {
        link.introduction = peer.node
        news = true
      }
      var address = NetworkAddress(host: peer.host, port: peer.port)
      let isOwnWord = teller == peer.node.node
      // Who listens at all addresses of a machine does not say which one that is.
      if isOwnWord, address.isUnspecified, let host { address.host = host }
      let isNews = teller == nil ? link.move(to: address) : link.learn(address, fromItself: isOwnWord)
      news = news || isNews
    }
    guard news else { return }
    placesChanged()
    spreadAddresses()
  }

  /// Tells all nodes that are connected what this one knows of where others are, and on which storage.
  func spreadAddresses() {
    let known = knownAddresses
    for link in links where link.isUp {
      writeDirectly(to: link) { $0.writeFrame(.adminRequest(AdminRequest(id: 0, order: .introduce(known)))) }
    }
  }

  /// What the configuration says of a node; nil when it does not know it.
  func configured(_ node: NodeID) -> NodeIntroduction? {
    host.configuration.nodes.first { $0.node == node }.map(host.configuration.introduction)
  }
}
