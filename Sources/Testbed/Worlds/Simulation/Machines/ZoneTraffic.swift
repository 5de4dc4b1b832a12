import Raft
import RaftBase
import RaftNetworkModel

/// The traffic between the zones of one site, which providers bill.
package struct CrossZoneBytes: Sendable {
  /// How many zones the site has.
  package var zoneCount = 1
  /// Bytes between nodes in different zones.
  package var betweenNodes = 0
  /// All bytes between the site's nodes and its clients, in both directions.
  package var withClients = 0

  package init() {}

  /// Clients are spread evenly over the zones and do not prefer their own, so all but one zone's share crosses.
  package var total: Int { betweenNodes + withClients * (zoneCount - 1) / zoneCount }
}

/// Counts the cross-zone traffic of every site. An endpoint without a zone counts as a client.
struct ZoneTraffic: Sendable {
  /// By endpoint: the zone's number within its site, counted from 1; 0 for none.
  private var zones: ContiguousArray<UInt8> = []
  private var bytes: [CrossZoneBytes] = []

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

  /// Counts a message between two endpoints of one site.
  @inline(__always)
  mutating func count(_ size: Int, from: EndpointID, to: EndpointID, at site: SiteID) {
    guard site.slot < bytes.count else { return }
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

  func bytes(at site: SiteID) -> Int { site.slot < bytes.count ? bytes[site.slot].total : 0 }
}

extension Simulation {
  /// Puts a node into a zone, by the zone's index within its site.
  package mutating func place(_ node: NodeID, inZone zone: Int, of count: Int) {
    zoneTraffic.place(machines[node.slot].endpoint, inZone: zone, of: count, at: machines[node.slot].site)
  }

  /// Bills a message from clients or the range mover. It counts on arrival, so that the bill follows from the nodes' counters.
  @inline(__always)
  mutating func countRequest(_ arrival: SimulatedEvent.Arrival, from sender: EndpointID) {
    let (machine, bytes) = (machines + arrival.receiver.slot, Int(arrival.bytes))
    let (from, to) = (network.sites[sender.slot], machine.pointee.site)
    if from == to {
      machine.pointee.counters.localRequestBytes += bytes
      zoneTraffic.count(bytes, from: sender, to: machine.pointee.endpoint, at: to)
    } else {
      machine.pointee.counters.wanRequestBytes += bytes
    }
    transferred[from.slot * network.siteCount + to.slot] += bytes
  }

  /// How many bytes the machines and clients of a site have sent from one of its zones to another.
  package func crossZoneBytes(at site: SiteID) -> Int { zoneTraffic.bytes(at: site) }
}
