/// A node that an observer may ask for a feed.
package struct FeedCandidate: Sendable, Hashable {
  /// At equal distance and load, observers prefer the kinds in this order.
  package enum Kind: Sendable, Comparable {
    case secretary, member, observer
  }

  package var node: NodeID
  /// Any measure that is equal for the nodes of one site, and larger for sites that are further away.
  package var distance: Int64
  package var kind: Kind

  package init(node: NodeID, distance: Int64, kind: Kind) {
    self.node = node
    self.distance = distance
    self.kind = kind
  }
}

/// What an observer knows of its possible sources, and their order: saturated ones last, then by distance, the leader last, then
/// by load.
///
/// A source counts as idle until it rejects a request with its load, so the observer finds the least loaded by asking.
struct SourceTable: Sendable {
  /// Sources with this many feeds rank below idle ones that are further from the leader, so that feeds form a tree.
  static var fanOut: UInt16 { 2 }
  /// The maximum backoff from a source, as a multiple of the initial one.
  private static var longestAvoidance: Int64 { 64 }

  /// For how long a source counts as saturated.
  private static var saturationLifetime: TimeSpan { .seconds(30) }
  /// With this many saturated sources the group is overloaded, and trying more of them would only lose time.
  private static var saturatedInOverload: Int { 3 }

  /// Observers tend to have equal machines and loads. If one is saturated, members are preferred to all of them for this long.
  private static var distrustLifetime: TimeSpan { .seconds(300) }

  struct Source: Sendable {
    var candidate: FeedCandidate
    var avoidedUntil = Instant.zero
    /// The number of consecutive times that it timed out or could not serve.
    var failures = 0
    /// Its last reported load, and when that report expires.
    var load: SourceLoad?
    var loadExpires = Instant.zero
    var saturatedUntil = Instant.zero

    var node: NodeID { candidate.node }
  }

  /// The position of a source in the order; lower is better.
  struct Rank: Comparable {
    var isSaturated: Bool
    var distance: Int64
    var isLeader: Bool
    var isDistrusted: Bool
    var feeds: UInt16
    var kind: FeedCandidate.Kind
    var depth: UInt8

    /// The leading fields of the rank. A busy source is worth waiting for only if its tier is better.
    var tier: (Int, Int64, Int, UInt16) {
      let role = isLeader ? 2 : isDistrusted && !isSaturated ? 1 : 0
      return (isSaturated ? 1 : 0, distance, role, isSaturated ? feeds : feeds / SourceTable.fanOut)
    }

    static func < (left: Rank, right: Rank) -> Bool {
      guard left.tier == right.tier else { return left.tier < right.tier }
      return (left.kind, left.depth, left.feeds) < (right.kind, right.depth, right.feeds)
    }
  }

  /// The leader, if known.
  var leader: NodeID?
  private var sources: ContiguousArray<Source> = []
  private var anySaturatedUntil = Instant.zero
  private var observersDistrustedUntil = Instant.zero
  private let settings: ObserverSettings

  init(_ settings: ObserverSettings) { self.settings = settings }

  var members: [NodeID] { sources.filter { $0.candidate.kind == .member }.map(\.node) }

  func contains(_ node: NodeID) -> Bool { index(of: node) != nil }

  func candidate(_ node: NodeID) -> FeedCandidate? { index(of: node).map { sources[$0].candidate } }

  func isAvailable(_ node: NodeID, at now: Instant) -> Bool {
    index(of: node).map { sources[$0].avoidedUntil <= now } ?? false
  }

  func isSaturated(_ node: NodeID, at now: Instant) -> Bool {
    index(of: node).map { sources[$0].saturatedUntil > now } ?? false
  }

  /// Whether a source has recently reported that it is busy, and has not failed since.
  func hasBusySource(at now: Instant) -> Bool {
    sources.contains { $0.failures == 0 && $0.loadExpires > now && $0.load?.isBusy == true }
  }

  /// Replaces the candidates. Those that remain keep their state; among equals, earlier ones are preferred.
  mutating func replace(with candidates: [FeedCandidate]) {
    let known = Dictionary(sources.map { ($0.node, $0) }) { first, _ in first }
    sources = ContiguousArray(
      candidates.map { candidate in
        var source = known[candidate.node] ?? Source(candidate: candidate)
        source.candidate = candidate
        return source
      })
  }

  // MARK: Choosing

  /// The source to ask when there is none that works, other than `current`; nil means to wait.
  ///
  /// Sources that failed less often go first. Otherwise the observer could cycle for ever through a few dead nearby ones,
  /// each of whose backoffs expires while it waits for the others. With `waitsForBusy`, a busy source is not passed over for
  /// one of a worse tier: that is how a site fetches one copy of the state, and the leader sends at most one. It is never
  /// passed over for a saturated one.
  func best(besides current: NodeID?, waitsForBusy: Bool, at now: Instant) -> NodeID? {
    var available: (node: NodeID, failures: Int, rank: Rank)?
    var busy: Rank?
    for source in sources where source.node != current {
      let rank = rank(of: source, at: now)
      if source.avoidedUntil > now {
        if source.failures == 0 { busy = min(busy ?? rank, rank) }
      } else if available.map({ (source.failures, rank) < ($0.failures, $0.rank) }) ?? true {
        available = (source.node, source.failures, rank)
      }
    }
    guard let available else {
      return busy == nil && current == nil ? sources.min { $0.avoidedUntil < $1.avoidedUntil }?.node : nil
    }
    if waitsForBusy || available.rank.isSaturated, let busy, busy.tier < available.rank.tier { return nil }
    return available.node
  }

  /// A source that is worth leaving `current` for: it is nearer, offloads the leader, or is a secretary with spare
  /// capacity.
  func improvement(on current: NodeID, at now: Instant) -> NodeID? {
    guard let index = index(of: current) else { return nil }
    var own = rank(of: sources[index], at: now)
    own.isSaturated = false
    var best: (node: NodeID, rank: Rank)?
    for source in sources where source.avoidedUntil <= now && source.node != current {
      let other = rank(of: source, at: now)
      let isBetter =
        other.distance != own.distance || other.isLeader != own.isLeader
        ? other < own : other.kind == .secretary && own.kind != .secretary && other.feeds < Self.fanOut
      if isBetter, !other.isSaturated, !other.isDistrusted, best.map({ other < $0.rank }) ?? true {
        best = (source.node, other)
      }
    }
    return best?.node
  }

  /// The conditions for a subscription: the source must be no worse than the rank that it was chosen for.
  func conditions(for node: NodeID, depth: UInt8, at now: Instant) -> FeedConditions {
    guard settings.feed == .nearest, sources.count > 1, let index = index(of: node) else {
      return FeedConditions(mostFeeds: .max, depth: depth, acceptsLeader: true)
    }
    let rank = rank(of: sources[index], at: now)
    let isLastResort = rank.isSaturated || sources.count { $0.saturatedUntil > now } >= Self.saturatedInOverload
    return FeedConditions(mostFeeds: isLastResort ? .max : rank.feeds, depth: depth, acceptsLeader: rank.isLeader)
  }

  private func rank(of source: Source, at now: Instant) -> Rank {
    let load = max(source.loadExpires, source.saturatedUntil) > now ? source.load : nil
    let isLeader = load.map { $0.depth == 0 } ?? (source.node == leader)
    // The leader sends more than its followers, so it is no alternative to a saturated one.
    var rank = Rank(
      isSaturated: (isLeader ? anySaturatedUntil : source.saturatedUntil) > now, distance: source.candidate.distance,
      isLeader: isLeader, isDistrusted: source.candidate.kind == .observer && observersDistrustedUntil > now,
      feeds: load?.feeds ?? 0, kind: source.candidate.kind, depth: load?.depth ?? 0)
    if settings.feed == .leader, source.node == leader { rank.distance = .min }
    return rank
  }

  // MARK: Outcomes

  mutating func recordResponse(of node: NodeID) {
    guard let index = index(of: node) else { return }
    (sources[index].failures, sources[index].avoidedUntil) = (0, .zero)
  }

  /// Backs off exponentially from a source that timed out or cannot serve.
  mutating func recordFailure(of node: NodeID, at now: Instant) {
    guard let index = index(of: node) else { return }
    let factor = min(1 << Int64(min(sources[index].failures, 62)), Self.longestAvoidance)
    sources[index].avoidedUntil = now + settings.sourceAvoidance * factor
    sources[index].failures += 1
  }

  mutating func record(_ load: SourceLoad, of node: NodeID, at now: Instant) {
    guard let index = index(of: node) else { return }
    // Every waiting observer of a site polls every busy one, so the interval grows with their number.
    let pause = load.isBusy ? settings.requestInterval * Int64(1 + sources.count / 16) : .zero
    (sources[index].load, sources[index].loadExpires) = (load, now + pause + settings.sourceAvoidance * 4)
    (sources[index].failures, sources[index].avoidedUntil) = (0, now + pause)
    guard load.isSaturated else { return }
    anySaturatedUntil = now + Self.saturationLifetime
    sources[index].saturatedUntil = anySaturatedUntil
    guard sources[index].candidate.kind == .observer else { return }
    observersDistrustedUntil = now + Self.distrustLifetime
    // The next source is the last resort, and must not be yet another observer.
    let observers = sources.indices.filter { sources[$0].candidate.kind == .observer }
    guard observers.count(where: { sources[$0].saturatedUntil > now }) >= Self.saturatedInOverload else { return }
    for other in observers { sources[other].saturatedUntil = anySaturatedUntil }
  }

  private func index(of node: NodeID) -> Int? { sources.firstIndex { $0.node == node } }
}
