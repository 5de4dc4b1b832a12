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
