/// Bounds how many other observers one observer may ask for a feed. If all asked all, a large site would start in quadratic time.
enum PeerSample {
  static var size: Int { 16 }

  /// The candidates in order, with only a sample of the observers among them.
  ///
  /// The sample is drawn by rendezvous hashing, so that it changes little when the fleet does. It always has the observer with the
  /// lowest ID, which fetches the state for those that start with it, and the sources in use.
  static func of(_ candidates: [FeedCandidate], for id: NodeID, inUse: [NodeID?]) -> [FeedCandidate] {
    let peers = candidates.filter { $0.kind == .observer }.map(\.node)
    guard peers.count > size else { return candidates }
    func weight(_ peer: NodeID) -> UInt64 {
      var random = RandomSource(seed: UInt64(id.rawValue), stream: UInt64(peer.rawValue))
      return random.next()
    }
    let limit = peers.map(weight).sorted()[size - 1]
    let kept = inUse + [peers.min()]
    return candidates.filter { $0.kind != .observer || weight($0.node) <= limit || kept.contains($0.node) }
  }
}
