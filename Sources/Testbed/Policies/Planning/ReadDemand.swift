import Raft
import RaftBase

/// How many fully busy nodes the reads of a site need, by the last epoch.
struct ReadDemand {
  /// The most by which the offered load is taken to exceed the served load.
  private static let largestShortfall = 16.0

  /// The members that share the site's reads.
  let members: Int
  /// The sum of the replicas' busy ratios, had they served all reads that were offered.
  let busyNodes: Double
  private let hasReads: Bool

  init(_ site: SiteObservation, in observation: Observation) {
    let replicas = observation.replicas(at: site.id)
    // A voter that is being replaced and its successor count once.
    members = replicas.count { $0.role == .voter && !$0.isDismissed }
    hasReads = site.reads.offeredPerSecond > 0
    let settled = replicas.filter(observation.servedWholeEpoch)
    let measured = settled.isEmpty ? replicas.filter(\.isServing) : settled
    let served = measured.reduce(0) { $0 + $1.readsPerSecond }
    // Busy ratios saturate, and miss the reads of nodes that came or went. Without this an overload is chased for epochs.
    let shortfall = served > 0 ? min(max(1, site.reads.offeredPerSecond / served), Self.largestShortfall) : 1
    busyNodes = measured.reduce(0) { $0 + $1.busyRatio } * shortfall
  }

  /// The observers that keep the mean utilisation at or below `target`.
  func observers(at target: Double) -> Int {
    guard hasReads else { return 0 }
    return max(0, max(1, Int((busyNodes / target).rounded(.up))) - members)
  }
}

extension Observation {
  /// The nodes that share the reads of a site, or will.
  func replicas(at site: SiteID) -> [NodeObservation] {
    nodes.filter { $0.site == site && $0.role != .secretary && (membersServeReads || $0.role == .observer) }
  }

  /// Whether a node at a site is fetching the state, which makes busy ratios useless for sizing.
  func isTransferringState(at site: SiteID) -> Bool {
    nodes.contains { $0.site == site && $0.state == .running && $0.isCatchingUp && $0.age < Self.longestWarmUp }
  }

  /// After this time a node that does not serve no longer holds scaling up.
  private static let longestWarmUp = TimeSpan.seconds(1_800)

  /// Whether a node's measurements cover a whole epoch of service.
  func servedWholeEpoch(_ node: NodeObservation) -> Bool {
    node.isServing && !node.isDismissed && node.revokedAt == nil
      && node.readyAfter.map { node.age - $0 >= epochLength } ?? true
  }
}

/// The recommendations of a sliding time window.
struct RecommendationWindow {
  private var entries: [(at: Instant, count: Int)] = []

  /// Adds a recommendation, and returns the lowest and highest of the last `length`.
  mutating func add(_ count: Int, at now: Instant, length: TimeSpan) -> (lowest: Int, highest: Int) {
    entries.removeAll { now - $0.at >= length }
    entries.append((now, count))
    return entries.reduce((count, count)) { (min($0.0, $1.count), max($0.1, $1.count)) }
  }
}
