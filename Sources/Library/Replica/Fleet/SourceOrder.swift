import Raft

extension ObserverServer {
  /// Rotates the first `count` sources, the nearest secretaries, by the observer's ID. With one order for all, a site's observers
  /// would saturate one secretary while the others are idle.
  package static func spread(_ sources: [NodeID], overFirst count: Int, for observer: NodeID) -> [NodeID] {
    guard count > 1 else { return sources }
    let first = observer.slot % count
    return Array(sources[first..<count] + sources[..<first] + sources[count...])
  }
}
