import Raft
import RaftBase
import RaftNodeHarness
import RaftRecords

/// The counters that a policy sees. They are sampled at the end of each epoch, whatever `record.windows` is.
struct EpochSamples {
  /// How long a decision waits for a process that does not reply.
  static let timeout = TimeSpan.seconds(1)

  /// When the next sample is due.
  private(set) var next: Instant
  private(set) var traffic = TrafficSamples()
  private let length: TimeSpan
  private var pending: (due: Instant, began: Instant, clients: Set<SiteID>)?
  private var totals: [NodeID: MachineCounters] = [:]

  init(epoch length: TimeSpan) { (self.length, next) = (length, .zero + length) }

  /// The engine must not end an epoch after this instant, because its sample is incomplete.
  var known: Instant { (pending?.due ?? next) - .nanoseconds(1) }

  func isDue(at now: Instant) -> Bool { pending == nil && now >= next }

  mutating func begin(_ nodes: [TrafficSamples.Subject], clients: Set<SiteID>, at now: Instant) {
    traffic.begin(nodes, at: now)
    pending = (next, now, clients)
    while next <= now { next = next + length }
    // Time passes for nodes that are down too, or their next epoch would be averaged over the outage.
    for node in Set(totals.keys).subtracting(nodes.map(\.node)) { totals[node]?.until = now }
  }

  mutating func ingest(_ sample: NodeSample, of node: NodeID, life: UInt64) {
    traffic.ingest(sample, of: node, life: life)
  }

  mutating func setBaseline(_ sample: NodeSample, of node: NodeID, life: UInt64) {
    traffic.setBaseline(sample, of: node, life: life)
  }

  mutating func ingest(_ links: [NodeSample.Link], ofClientsAt site: SiteID) {
    traffic.ingest(links, ofClientsAt: site)
  }

  mutating func place(_ node: NodeID, at site: SiteID) { traffic.sites[node] = site }

  mutating func place(_ node: NodeID, inZone zone: Int, of count: Int) { traffic.zones[node] = (zone, count) }

  mutating func recordLaunch(of node: NodeID) { traffic.transfers.begin(to: node) }

  mutating func recordCatchUp(of node: NodeID, bytes: Int) { traffic.transfers.end(to: node, total: bytes) }

  /// Updates the counters once all processes have replied, or after the timeout.
  mutating func closeIfComplete(at now: Instant) {
    guard let (_, began, clients) = pending,
      traffic.isComplete && clients.isSubset(of: traffic.repliedSites) || now >= began + Self.timeout
    else { return }
    pending = nil
    for reading in traffic.close() { totals[reading.subject.node, default: MachineCounters()] += reading.counters }
  }

  /// A node's counters as of the last sample. One that was never sampled counts from `now`, not from the start of the
  /// run.
  func counters(of node: NodeID, at now: Instant) -> MachineCounters {
    var fresh = MachineCounters()
    fresh.until = now
    return totals[node] ?? fresh
  }
}
