import Raft
import RaftBase
import RaftNetworkModel
import RaftNodeConfig
import RaftReplica
import RaftWire

/// Who stands where: what members need to know to assign secretaries, secretaries to find the leader, and observers to find
/// a feed.
extension NodeHost {
  /// All nodes that are known, this one included, in order of their numbers.
  private var places: [NodeIntroduction] {
    (peers.links.compactMap { $0.introduction ?? configured($0.node) } + [introduction]).sorted { $0.node < $1.node }
  }

  /// Passes what is known of all nodes' places on to the server, when some have become known.
  func placesChanged() {
    let places = places
    switch process {
    case .member:
      var localities = ContiguousArray<Locality?>()
      for place in places where place.role.isMember {
        while localities.count <= place.node.slot { localities.append(nil) }
        localities[place.node.slot] = place.locality
      }
      process.server.setLocalities(localities)
    case .secretary(let server):
      server.pointee.setContacts(places.filter { $0.role.isMember }.map(\.node))
    case .observer(let server):
      server.pointee.setSources(sources(places))
    }
    if shaper != nil, linkTable != nil { shapeNewPeers(places) }
  }

  /// Those that have a feed, nearest first: by the delay of the links where there is a model of them, else those of the
  /// own site before others; at one distance secretaries before members.
  private func sources(_ places: [NodeIntroduction]) -> [NodeID] {
    func distance(_ place: NodeIntroduction) -> Int64 {
      guard place.locality != introduction.locality else { return 0 }
      guard let links = linkTable else { return 1 }
      return max(1, links[siteID(place.locality), siteID(introduction.locality)].delay.nanoseconds)
    }
    let ranked =
      places.filter { $0.role != .observer && $0.node != introduction.node }
      .map { (place: $0, distance: distance($0)) }
      .sorted { left, right in
        if left.distance != right.distance { return left.distance < right.distance }
        let (first, second) = (left.place.role == .secretary, right.place.role == .secretary)
        return first != second ? first : left.place.node < right.place.node
      }
      .map(\.place)
    let secretaries = ranked.prefix { $0.role == .secretary && $0.locality == ranked[0].locality }
    return ObserverServer.spread(ranked.map(\.node), overFirst: secretaries.count, for: introduction.node)
  }

  /// The site of a locality; one that a peer made up counts as the last.
  private func siteID(_ locality: Locality) -> SiteID {
    SiteID(min(locality.rawValue, UInt16(clamping: configuration.sites.count - 1)))
  }

  private func shapeNewPeers(_ places: [NodeIntroduction]) {
    for place in places where place.node != introduction.node {
      do throws(NetworkError) {
        try shaper!.addPeer(
          place.node.slot, from: siteID(introduction.locality), to: siteID(place.locality), in: linkTable!,
          now: turnTime())
      } catch {
        note("the link to \(place.node) has no model: \(error)")
      }
    }
  }
}
