import RaftCloud

/// The load of sites and nodes over some time.
struct LoadSample {
  var sites: [ReadWriteTally]
  var nodes: [InstanceID: NodeLoad] = [:]

  mutating func add(_ other: LoadSample) {
    for site in sites.indices { sites[site].add(other.sites[site]) }
    nodes.merge(other.nodes, uniquingKeysWith: +)
  }

  mutating func removeAll() {
    for site in sites.indices { sites[site].removeAll() }
    nodes.removeAll(keepingCapacity: true)
  }
}
