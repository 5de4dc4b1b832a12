import Raft
import RaftBase
import RaftNetworkModel

/// Counts the bytes that machines send to other zones of their own site, which providers bill. Clients have no zone.
struct ZoneTraffic: Sendable {
  /// By endpoint: the zone's number within its site, counted from 1; 0 for none.
  private var zones: ContiguousArray<UInt8> = []
  private var bytes: [Int] = []

  /// Puts an endpoint into a zone, by the zone's index within its site.
  mutating func place(_ endpoint: EndpointID, inZone zone: Int, of site: SiteID) {
    while zones.count <= endpoint.slot { zones.append(0) }
    while bytes.count <= site.slot { bytes.append(0) }
    zones[endpoint.slot] = UInt8(zone + 1)
  }

  /// Takes an endpoint out of its zone, before another machine gets it.
  mutating func remove(_ endpoint: EndpointID) {
    if endpoint.slot < zones.count { zones[endpoint.slot] = 0 }
  }

  /// Counts a message between two endpoints of one site.
  @inline(__always)
  mutating func count(_ size: Int, from: EndpointID, to: EndpointID, at site: SiteID) {
    guard max(from.slot, to.slot) < zones.count else { return }
    let (source, target) = (zones[from.slot], zones[to.slot])
    if source != target, source != 0, target != 0 { bytes[site.slot] += size }
  }

  func bytes(at site: SiteID) -> Int { site.slot < bytes.count ? bytes[site.slot] : 0 }
}

extension Simulation {
  /// Puts a node into a zone, by the zone's index within its site.
  package mutating func place(_ node: NodeID, inZone zone: Int) {
    zoneTraffic.place(machines[node.slot].endpoint, inZone: zone, of: machines[node.slot].site)
  }

  /// How many bytes the machines of a site have sent from one of its zones to another.
  package func crossZoneBytes(at site: SiteID) -> Int { zoneTraffic.bytes(at: site) }
}
