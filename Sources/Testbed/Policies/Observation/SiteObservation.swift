import Raft
import RaftBase

/// What the clients of one site asked and got in the last epoch, for one kind of operation.
package struct OperationObservation: Hashable, Sendable {
  /// Operations offered per second.
  package var offeredPerSecond: Double
  /// Operations that succeeded per second.
  package var okPerSecond: Double
  /// Operations that failed or whose outcome is unknown, per second.
  package var failedPerSecond: Double
  /// Operations that succeeded within the SLO, per second.
  package var goodputPerSecond: Double
  /// The median latency of what succeeded; nil when nothing did.
  package var median: TimeSpan?
  /// The 95th percentile of the latency of what succeeded; nil when nothing did.
  package var p95: TimeSpan?

  /// Creates an observation.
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

/// What the clients of one site asked and got in the last epoch.
package struct SiteObservation: Hashable, Sendable {
  /// The site's number.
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

  /// Creates an observation.
  package init(id: SiteID, name: String, reads: OperationObservation, writes: OperationObservation) {
    self.id = id
    self.name = name
    self.reads = reads
    self.writes = writes
  }
}
