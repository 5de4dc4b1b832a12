import RaftBase

/// A site with all its endpoints, or one endpoint.
package enum NetworkLocation: Hashable, Sendable {
  /// Every endpoint at the site, also those added later.
  case site(SiteID)
  /// One endpoint, wherever it is.
  case endpoint(EndpointID)
}

/// A network partition.
///
/// An endpoint that is listed explicitly belongs to that group, not to its site's. Endpoints in no group can reach, and
/// be reached by, all others. An endpoint can always reach itself.
package enum Partition: Hashable, Sendable {
  /// Nothing passes between endpoints of different groups, in either direction.
  case groups([[NetworkLocation]])
  /// Blocks traffic from `from` to `to`; the reverse direction stays open.
  case oneWay(from: [NetworkLocation], to: [NetworkLocation])
  /// Nothing passes to or from the endpoint.
  case isolated(EndpointID)
}

/// Identifies an active partition, so that it can be healed.
package struct PartitionID: Hashable, Comparable, Sendable {
  /// Never reused within a network.
  package let rawValue: UInt64
  /// Orders by number, which is the order in which the partitions began.
  package static func < (left: PartitionID, right: PartitionID) -> Bool { left.rawValue < right.rawValue }
}

/// The active partitions, as bit masks per endpoint.
///
/// A barrier is one bit: an endpoint with it set in `outward` cannot reach one with it set in `inward`. A partition
/// into k groups uses k barriers, and a one-way cut uses one. The check per message is thus a single `and`, for any
/// number of endpoints.
struct Partitions: Sendable {
  private var inForce: [(id: PartitionID, partition: Partition)] = []
  private var nextID: UInt64 = 0
  private var outward: [SIMD4<UInt64>] = []
  private var inward: [SIMD4<UInt64>] = []
  private var isolated: [Bool] = []

  /// Whether any partition is active.
  private(set) var isAny = false

  /// The active partitions, oldest first.
  var identifiers: [PartitionID] { inForce.map(\.id) }

  @inline(__always)
  func isBlocked(_ from: Int, _ to: Int) -> Bool {
    guard isAny, from != to else { return false }
    return isolated[from] || isolated[to] || (outward[from] & inward[to]) != SIMD4<UInt64>.zero
  }

  mutating func begin(_ partition: Partition, sites: [SiteID], siteCount: Int) throws(NetworkError) -> PartitionID {
    try partition.check(endpointCount: sites.count, siteCount: siteCount)
    guard inForce.reduce(partition.barriers, { $0 + $1.partition.barriers }) <= Network.mostBarriers else {
      throw .tooManyPartitions
    }
    let id = PartitionID(rawValue: nextID)
    nextID += 1
    inForce.append((id, partition))
    rebuild(sites: sites)
    return id
  }

  mutating func heal(_ id: PartitionID, sites: [SiteID]) -> Bool {
    guard let index = inForce.firstIndex(where: { $0.id == id }) else { return false }
    inForce.remove(at: index)
    rebuild(sites: sites)
    return true
  }

  mutating func healAll(sites: [SiteID]) {
    inForce = []
    rebuild(sites: sites)
  }

  /// Recomputes every endpoint's barriers; `sites` holds the endpoints' sites by slot.
  mutating func rebuild(sites: [SiteID]) {
    isAny = !inForce.isEmpty
    outward = []
    inward = []
    isolated = []
    guard isAny else { return }
    outward = Array(repeating: .zero, count: sites.count)
    inward = outward
    isolated = Array(repeating: false, count: sites.count)
    var barrier = 0
    for (_, partition) in inForce {
      switch partition {
      case .groups(let groups):
        for (endpoint, group) in Self.members(of: groups, sites: sites) {
          outward[endpoint].raise(barrier + group)
          for other in groups.indices where other != group { inward[endpoint].raise(barrier + other) }
        }
      case .oneWay(let from, let to):
        for (endpoint, _) in Self.members(of: [from], sites: sites) { outward[endpoint].raise(barrier) }
        for (endpoint, _) in Self.members(of: [to], sites: sites) { inward[endpoint].raise(barrier) }
      case .isolated(let endpoint): isolated[endpoint.slot] = true
      }
      barrier += partition.barriers
    }
  }

  /// The endpoints that belong to a group, each with the group's index.
  private static func members(of groups: [[NetworkLocation]], sites: [SiteID]) -> [(endpoint: Int, group: Int)] {
    var ofSite: [SiteID: Int] = [:]
    var ofEndpoint: [Int: Int] = [:]
    for (index, group) in groups.enumerated() {
      for place in group {
        switch place {
        case .site(let site): ofSite[site] = index
        case .endpoint(let endpoint): ofEndpoint[endpoint.slot] = index
        }
      }
    }
    return sites.indices.compactMap { endpoint in
      (ofEndpoint[endpoint] ?? ofSite[sites[endpoint]]).map { (endpoint, $0) }
    }
  }
}

extension Partition {
  /// The number of barriers that it needs.
  fileprivate var barriers: Int {
    switch self {
    case .groups(let groups): groups.count
    case .oneWay: 1
    case .isolated: 0
    }
  }

  fileprivate func check(endpointCount: Int, siteCount: Int) throws(NetworkError) {
    let groups: [[NetworkLocation]]
    switch self {
    case .groups(let listed):
      guard listed.count >= 2 else { throw .tooFewGroups }
      groups = listed
      var seen: Set<NetworkLocation> = []
      for place in listed.joined() where !seen.insert(place).inserted { throw .inTwoGroups(place) }
    case .oneWay(let from, let to): groups = [from, to]
    case .isolated(let endpoint): groups = [[.endpoint(endpoint)]]
    }
    for group in groups {
      guard !group.isEmpty else { throw .tooFewGroups }
      for place in group {
        switch place {
        case .site(let site): guard site.slot < siteCount else { throw .unknownSite(site) }
        case .endpoint(let endpoint):
          guard endpoint.slot < endpointCount else { throw .unknownEndpoint(endpoint) }
        }
      }
    }
  }
}

extension SIMD4<UInt64> {
  /// Sets the bit with this number.
  fileprivate mutating func raise(_ bit: Int) { self[bit >> 6] |= 1 << UInt64(bit & 63) }
}
