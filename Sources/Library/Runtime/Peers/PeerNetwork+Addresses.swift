import Raft
import RaftNodeConfig
import RaftWire

/// Address gossip: a new node that one peer knows becomes known to all.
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

  /// All candidate addresses, for administrators to try. A node that moved has both its old and its new one.
  var possibleAddresses: [PeerAddress] {
    var found = knownAddresses
    for link in links {
      guard let address = link.elsewhere, let node = link.introduction ?? configured(link.node) else { continue }
      found.append(PeerAddress(node: node, host: address.host, port: address.port))
    }
    return found
  }

  /// Records node addresses, and gossips the new ones. `teller` is the announcing node, connected from `host`, or nil
  /// for an administrator.
  func learn(_ nodes: [PeerAddress], from teller: NodeID? = nil, at host: String? = nil) {
    var news = false
    for peer in nodes where peer.node.node != introduction.node {
      guard let link = table.link(to: peer.node.node, allocator: allocator) else { continue }
      // A connected node's own announcement overrides those of others.
      if link.introduction == nil || (link.introduction?.incarnation == 0 && peer.node.incarnation != 0) {
        link.introduction = peer.node
        news = true
      }
      var address = NetworkAddress(host: peer.host, port: peer.port)
      let isOwnWord = teller == peer.node.node
      // A wildcard listen address does not identify the machine.
      if isOwnWord, address.isUnspecified, let host { address.host = host }
      let isNews = teller == nil ? link.move(to: address) : link.learn(address, fromItself: isOwnWord)
      news = news || isNews
    }
    guard news else { return }
    placesChanged()
    spreadAddresses()
  }

  /// Sends all connected peers the addresses and storage IDs that this node knows.
  func spreadAddresses() {
    let known = knownAddresses
    for link in links where link.isUp {
      writeDirectly(to: link) { $0.writeFrame(.adminRequest(AdminRequest(id: 0, order: .introduce(known)))) }
    }
  }

  /// A node's identity from the configuration; nil if it is not listed there.
  func configured(_ node: NodeID) -> NodeIntroduction? {
    host.configuration.nodes.first { $0.node == node }.map(host.configuration.introduction)
  }
}
