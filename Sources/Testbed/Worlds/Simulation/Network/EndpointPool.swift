import RaftBase
import RaftNetworkModel

/// Reuses the endpoints of released members, because the network's tables are quadratic in its endpoints.
///
/// An endpoint stays at its site. The first one that a site gets back becomes the address of all its released members, so that a
/// late message to one of them crosses the right link and shares no connection with a live node.
struct EndpointPool {
  private var sinks: [SiteID: EndpointID] = [:]
  private var free: [SiteID: [EndpointID]] = [:]
  private var pinned: [PartitionID: [NetworkLocation]] = [:]

  mutating func take(at site: SiteID) -> EndpointID? { free[site]?.popLast() }

  /// Takes an endpoint back, and returns the address of its former owner from now on.
  mutating func release(_ endpoint: EndpointID, at site: SiteID) -> EndpointID {
    guard let sink = sinks[site] else {
      sinks[site] = endpoint
      return endpoint
    }
    free[site, default: []].append(endpoint)
    return sink
  }

  /// Whether a partition in force names the endpoint, and would cut off its next owner too.
  func isPinned(_ endpoint: EndpointID) -> Bool { pinned.values.contains { $0.contains(.endpoint(endpoint)) } }

  mutating func pin(namedBy partition: Partition, _ id: PartitionID) {
    switch partition {
    case .groups(let groups): pinned[id] = Array(groups.joined())
    case .oneWay(let from, let to): pinned[id] = from + to
    case .isolated(let endpoint): pinned[id] = [.endpoint(endpoint)]
    }
  }

  mutating func unpin(except inForce: [PartitionID]) { pinned = pinned.filter { inForce.contains($0.key) } }
}
