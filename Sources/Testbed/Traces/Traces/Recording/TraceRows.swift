/// Rows buffered between the recorder and the files.
package struct TraceRows: Sendable {
  /// Rows of `latency.csv`.
  package var latency: [LatencyRow] = []
  /// Rows of `latency_windows.csv`.
  package var latencyWindows: [LatencyWindowRow] = []
  /// Rows of `elections.csv`.
  package var elections: [ElectionRow] = []
  /// Rows of `availability.csv`.
  package var availability: [AvailabilityRow] = []
  /// Rows of `outages.csv`.
  package var outages: [OutageRow] = []
  /// Rows of `site_outages.csv`.
  package var siteOutages: [SiteOutageRow] = []
  /// Rows of `tolerance.csv`.
  package var tolerance: [ToleranceRow] = []
  /// Rows of `membership.csv`.
  package var membership: [MembershipRow] = []
  /// Rows of `traffic.csv`.
  package var traffic: [TrafficRow] = []
  /// Rows of `faults.csv`.
  package var faults: [FaultRow] = []
  /// Rows of `revocations.csv`.
  package var revocations: [RevocationRow] = []
  /// Rows of `cost.csv`.
  package var cost: [CostRow] = []
  /// Rows of `epochs.csv`.
  package var epochs: [EpochRow] = []
  /// Rows of `actions.csv`.
  package var actions: [ActionRow] = []
  /// Rows of `prices.csv`.
  package var prices: [PriceRow] = []
  /// Rows of `instances.csv`.
  package var instances: [InstanceRow] = []
  /// Rows of `stops.csv`.
  package var stops: [StopRow] = []
  /// Rows of `segments.csv`.
  package var segments: [SegmentRow] = []
  /// Rows of `switch.csv`.
  package var switchCommands: [SwitchRow] = []

  package init() {}

  /// Removes all rows and keeps the capacity.
  package mutating func removeAll() {
    latency.removeAll(keepingCapacity: true)
    latencyWindows.removeAll(keepingCapacity: true)
    elections.removeAll(keepingCapacity: true)
    availability.removeAll(keepingCapacity: true)
    outages.removeAll(keepingCapacity: true)
    siteOutages.removeAll(keepingCapacity: true)
    tolerance.removeAll(keepingCapacity: true)
    membership.removeAll(keepingCapacity: true)
    traffic.removeAll(keepingCapacity: true)
    faults.removeAll(keepingCapacity: true)
    revocations.removeAll(keepingCapacity: true)
    cost.removeAll(keepingCapacity: true)
    epochs.removeAll(keepingCapacity: true)
    actions.removeAll(keepingCapacity: true)
    prices.removeAll(keepingCapacity: true)
    instances.removeAll(keepingCapacity: true)
    stops.removeAll(keepingCapacity: true)
    segments.removeAll(keepingCapacity: true)
    switchCommands.removeAll(keepingCapacity: true)
  }
}
