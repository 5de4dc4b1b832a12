import Raft
import RaftBase

/// The load and latency of one site's clients in the last epoch, for one kind of operation.
package struct OperationObservation: Hashable, Sendable {
  /// Operations offered per second.
  package var offeredPerSecond: Double
  /// Operations that succeeded per second.
  package var okPerSecond: Double
  /// Operations that failed or whose outcome is unknown, per second.
  package var failedPerSecond: Double
  /// Operations that succeeded within the SLO, per second.
  package var goodputPerSecond: Double
  /// The median latency of successful operations; nil if there were none.
  package var median: TimeSpan?
  /// The 95th percentile latency of successful operations; nil if there were none.
  package var p95: TimeSpan?

  package init(
    offeredPerSecond: Double, okPerSecond: Double, failedPerSecond: Double, goodputPerSecond: Double,
    median: TimeSpan?, p95: TimeSpan?
  ) {
    self.offeredPerSecond = offeredPerSecond
    self.okPerSecond = okPerSecond
    self.failedPerSecond = failedPerSecond
    self.goodputPerSecond = goodputPerSecond
    self.median = median
    self.p95 = p95
  }
}

/// The load and latency of one site's clients in the last epoch.
package struct SiteObservation: Hashable, Sendable {
  package var id: SiteID
  /// The site's name, such as `us-east-1`.
  package var name: String
  /// Operations that change nothing.
  package var reads: OperationObservation
  /// Operations that change something.
  package var writes: OperationObservation
  /// Its availability zones; empty at a site without zones.
  package var zones: [String] = []
  /// The round-trip time to each site, without jitter and queueing.
  package var roundTrips: [SiteID: TimeSpan] = [:]
  /// The price of a GiB sent to each site; for this site, to another of its zones.
  package var transferPrices: [SiteID: Money] = [:]

  package init(id: SiteID, name: String, reads: OperationObservation, writes: OperationObservation) {
    self.id = id
    self.name = name
    self.reads = reads
    self.writes = writes
  }
}
