import Raft
import RaftNodeConfig
import RaftReplica
import RaftSystem
import RaftWire

/// Node localities: members need them to assign secretaries, secretaries to find the leader, and observers to find a
/// feed.
extension PeerNetwork {
  /// All known nodes, including this one, ordered by node ID.
  private var places: [NodeIntroduction] {
    (links.compactMap { $0.introduction ?? configured($0.node) } + [introduction]).sorted { $0.node < $1.node }
  }

  /// Tells the replica and the shaper where all known nodes are.
  func placesChanged() {
    let places = places
    host.replica.placesChanged(places) { sources(places) }
    shaper?.placesChanged(places)
  }

  /// Updates an observer's feed sources after another observer has connected or disconnected.
  func observersChanged() {
    if introduction.role == .observer, host.replica != nil, !host.hasEnded { placesChanged() }
  }

  /// The possible feed sources. Their distance is the link delay if there is a link model; otherwise all other sites are equally
  /// far.
  private func sources(_ places: [NodeIntroduction]) -> [FeedCandidate] {
    places.compactMap { place in
      let isLocal = place.locality == introduction.locality
      guard place.role != .observer || (isLocal && mayFeed(observer: place.node)) else { return nil }
      let distance = isLocal ? 0 : max(1, shaper?.delay(from: place.locality)?.nanoseconds ?? 1)
      let kind: FeedCandidate.Kind = place.role.isMember ? .member : place.role == .secretary ? .secretary : .observer
      return FeedCandidate(node: place.node, distance: distance, kind: kind)
    }
  }

  /// Whether an observer is a usable feed source. Links to departed observers stay in the table, and each would cost a
  /// timeout.
  private func mayFeed(observer node: NodeID) -> Bool {
    guard let link = table[node] else { return false }
    return link.hasConnected ? link.isUp : !link.pause.hasFailed
  }
}
