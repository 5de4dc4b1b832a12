import Raft
import RaftBase
import RaftNetworkModel

/// Counts the traffic that providers bill: between sites, and between the zones of each. An endpoint without a zone counts as a client.
struct TrafficMeter: Sendable {
  private let siteCount: Int
  /// By ordered pair of sites.
  private var betweenSites: ContiguousArray<Int>
  /// By endpoint: the zone's number within its site, counted from 1; 0 for none.
  private var zones: ContiguousArray<UInt8> = []
  private var bytes: [CrossZoneBytes] = []

  init(siteCount: Int) {
    (self.siteCount, betweenSites) = (siteCount, ContiguousArray(repeating: 0, count: siteCount * siteCount))
  }

  /// Puts an endpoint into a zone, by the zone's index within its site.
  mutating func place(_ endpoint: EndpointID, inZone zone: Int, of count: Int, at site: SiteID) {
    while zones.count <= endpoint.slot { zones.append(0) }
    while bytes.count <= site.slot { bytes.append(CrossZoneBytes()) }
    bytes[site.slot].zoneCount = count
    zones[endpoint.slot] = UInt8(zone + 1)
  }

  /// Takes an endpoint out of its zone, before another machine gets it.
  mutating func remove(_ endpoint: EndpointID) {
    if endpoint.slot < zones.count { zones[endpoint.slot] = 0 }
  }

  /// Starts counting anew. `departed` says how many of the bytes between two sites have left their machines; the others still count.
  mutating func restart(departed: (SiteID, SiteID) -> Int) {
    for pair in betweenSites.indices {
      betweenSites[pair] -= departed(SiteID(UInt16(pair / siteCount)), SiteID(UInt16(pair % siteCount)))
    }
    for site in bytes.indices { (bytes[site].betweenNodes, bytes[site].withClients) = (0, 0) }
  }

  @inline(__always)
  mutating func count(_ size: Int, from: EndpointID, at site: SiteID, to: EndpointID, at destination: SiteID) {
    betweenSites[site.slot * siteCount + destination.slot] += size
    guard site == destination, site.slot < bytes.count else { return }
    let (source, target) = (zone(of: from), zone(of: to))
    guard source != target else { return }
    if source == 0 || target == 0 {
      bytes[site.slot].withClients += size
    } else {
      bytes[site.slot].betweenNodes += size
    }
  }

  @inline(__always)
  private func zone(of endpoint: EndpointID) -> UInt8 { endpoint.slot < zones.count ? zones[endpoint.slot] : 0 }

  func bytes(from: SiteID, to: SiteID) -> Int { betweenSites[from.slot * siteCount + to.slot] }

  func crossZoneBytes(at site: SiteID) -> Int { site.slot < bytes.count ? bytes[site.slot].total : 0 }
}
