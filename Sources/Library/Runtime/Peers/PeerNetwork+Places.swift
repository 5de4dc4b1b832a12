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

  /// The possible feed sources, nearest first: by link delay if there is a link model, otherwise the own site first. At
  /// equal distance secretaries come before members.
  private func sources(_ places: [NodeIntroduction]) -> [NodeID] {
    func distance(_ place: NodeIntroduction) -> Int64 {
      guard place.locality != introduction.locality else { return 0 }
      return max(1, shaper?.delay(from: place.locality)?.nanoseconds ?? 1)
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
    return SourceOrder.spread(ranked.map(\.node), overFirst: secretaries.count, for: introduction.node)
  }
}
