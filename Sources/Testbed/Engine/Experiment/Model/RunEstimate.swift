import Raft
import RaftBase
import RaftNetworkModel
import RaftWorkload

/// A rough estimate of a run's resource needs. The sizes per operation are rounded from simulated runs of three voters.
package struct RunEstimate: Sendable {
  /// Operations that are executed: in a sampled run, only those of its transients and windows. A bundle counts once.
  package var operations = 0.0
  /// The simulator's peak memory, in bytes.
  package var memory = 52e6
  /// Bytes of the run directory.
  package var disk = 0.0
  /// Whether the number of operations depends on an assumed latency.
  package var hasClosedLoop = false
  /// Nil if they are invalid, which validation reports.
  private let links: LinkTable?

  package init(_ spec: ExperimentSpec) {
    let links = try? spec.links.table(sites: spec.sites)
    let weights = links.map { WeightChoice(spec, links: $0).weights } ?? .unweighted
    self.init(spec, links, weights, share: 1)
    guard let sampling = spec.sampling else { return }
    let share = sampling.expectedShare(of: spec, at: operations / spec.duration.seconds)
    self = RunEstimate(spec, links, weights, share: share)
  }

  /// `share` of the run is simulated.
  private init(_ spec: ExperimentSpec, _ links: LinkTable?, _ weights: OperationWeights, share: Double) {
    self.links = links
    let nodes = Double(spec.nodes.count + spec.fleet.observers.reduce(0) { $0 + $1.count })
    var (retained, stored) = (0.0, 0.0)
    for (position, phase) in spec.workload.enumerated() {
      let end = min(spec.duration, spec.workload.dropFirst(position + 1).first?.load.start ?? spec.duration)
      guard end > phase.load.start else { continue }
      var arrived = 0.0
      for site in phase.sites {
        arrived += share * arrivals(phase.arrival(at: site), in: end - phase.load.start, phase.load, spec, site)
      }
      let total = phase.load.mix.weights.reduce(0) { $0 + $1.weight }
      let ratePerSite = arrived / share / (end - phase.load.start).seconds / Double(max(1, phase.sites.count))
      func weight(isRead: Bool) -> Double {
        Double(weights.weight(isRead: isRead, at: ratePerSite * phase.load.mix.fraction(ofReads: isRead)))
      }
      func number(_ matches: (OperationKind) -> Bool) -> Double {
        let kinds = phase.load.mix.weights.filter { matches($0.kind) }
        return arrived * kinds.reduce(0) { $0 + $1.weight / weight(isRead: $1.kind.isRead) } / total
      }
      let count = weights.isWeighted ? number { _ in true } : arrived
      let (writes, keys) = (number { !$0.isRead }, Double(phase.load.keyCount) / Double(weights.keyStride))
      let value = phase.load.value.meanBytes
      let commands = count + number { $0 == .readModifyWrite || $0 == .compareAndSwap }
      let scanned = number { $0 == .scan } * Double(spec.clients.longestScan) / 2
      operations += count
      disk += count * spec.record.latencyRatio * 90
      if spec.record.history {
        // Histories store the padding of a large value as a count.
        let recorded = value > Double(ValuePadding.shortest) ? 40 : value
        disk += commands * (205 + recorded) + scanned * (15 + recorded) + min(keys, count + scanned) * (230 + recorded)
        if spec.record.checks != .none { memory += (commands + scanned) * 120 + writes * (30 + value * 1.15) }
      }
      let kept = spec.group.snapshotEvery.map { Double(($0 + spec.group.keepEntries) * spec.group.count) } ?? .infinity
      retained = max(retained, min(writes, kept) * (value / nodes + 450))
      stored = max(stored, min(writes, keys) * (value / nodes + 100))
    }
    memory += nodes * (retained + stored)
    disk += share * spec.duration.seconds / spec.record.windows.seconds * 900 * Double(spec.sites.count + 1)
  }

  private mutating func arrivals(
    _ arrival: Arrival, in span: TimeSpan, _ load: LoadPhase, _ spec: ExperimentSpec, _ site: String
  ) -> Double {
    guard case .closed(let clients, let think) = arrival else { return arrival.openLoopCount(in: span) }
    hasClosedLoop = true
    let cycle = (think + load.thinkJitter).seconds + latency(from: site, spec)
    return Double(clients) * span.seconds / cycle
  }

  /// An operation's latency in seconds without queueing: a round trip to a voter and one to its quorum, averaged over
  /// the voters.
  private func latency(from site: String, _ spec: ExperimentSpec) -> Double {
    let processing = 0.001
    let voters = spec.nodes.filter { $0.origin == .voter }.map(\.site)
    guard let links, let client = spec.siteID(of: site), !voters.isEmpty
    else { return processing }
    func roundTrip(_ one: SiteID, _ other: SiteID) -> Double {
      (links[one, other].delay + links[other, one].delay).seconds
    }
    let decisive = spec.group.commitQuorum.size(.commit, of: voters.count) - 1
    let sum = voters.reduce(0) { sum, leader in
      sum + roundTrip(client, leader) + voters.map { roundTrip(leader, $0) }.sorted()[decisive]
    }
    return processing + sum / Double(voters.count)
  }
}
