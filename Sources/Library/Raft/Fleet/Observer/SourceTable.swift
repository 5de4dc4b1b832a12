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

/// What an observer knows of its possible sources: one ``State`` for each, and one order, by ``Rank``.
///
/// A source counts as idle until it rejects a request with its load, so the observer finds the least loaded by asking.
struct SourceTable: Sendable {
  /// Sources with this many feeds rank below idle ones that are further from the leader, so that feeds form a tree.
  static var fanOut: UInt16 { 2 }
  /// With this many saturated sources the group is overloaded, and trying more of them would only lose time.
  private static var saturatedInOverload: Int { 3 }
  private static var saturationLifetime: TimeSpan { .seconds(30) }
  /// Observers tend to have equal machines and loads. If one is saturated, members are preferred to all of them for this long.
  private static var weaknessLifetime: TimeSpan { saturationLifetime * 10 }

  /// The outcome of the last request to a source. Its meaning fades with its age.
  private enum State: Sendable {
    case idle
    case loaded(SourceLoad)
    /// It timed out or could not serve, this many times in a row.
    case failed(times: Int)
  }

  private struct Source: Sendable {
    var candidate: FeedCandidate
    var state = State.idle
    var since = Instant.zero
    /// Whether the observer already had its state when it learnt of the load, so that it asked only for the log.
    var wasAskedForLog = true

    var node: NodeID { candidate.node }
    var load: SourceLoad? { if case .loaded(let load) = state { load } else { nil } }
    var failures: Int { if case .failed(let times) = state { times } else { 0 } }

    func wasSaturated(within span: TimeSpan, of now: Instant) -> Bool {
      load?.isSaturated == true && now < since + span
    }
  }

  /// The position of a source in the order; lower is better.
  private struct Rank: Comparable {
    /// The leader sends more than any other node, and a weak observer may not be able to send at all.
    enum Burden: Comparable {
      case replica(crowding: UInt16)
      case weakObserver(crowding: UInt16)
      case leader
    }

    enum Readiness: Comparable {
      case ready(FeedCandidate.Kind, depth: UInt8, feeds: UInt16)
      case busy
    }

    enum Standing: Comparable { case sound, saturated }

    var standing: Standing
    var distance: Int64
    var burden: Burden
    var readiness: Readiness

    static func < (left: Rank, right: Rank) -> Bool {
      (left.standing, left.distance, left.burden, left.readiness) < (
        right.standing, right.distance, right.burden, right.readiness
      )
    }
  }

  /// What the saturated sources say about the others.
  private struct Saturation {
    var sources = 0
    var observers = 0
    var areObserversWeak = false
  }

  /// The leader, if known.
  var leader: NodeID? {
    // Loads tell which source led when they were reported.
    didSet {
      guard let oldValue, oldValue != leader else { return }
      for index in sources.indices where [oldValue, leader].contains(sources[index].node) && sources[index].load != nil
      {
        sources[index].state = .idle
      }
    }
  }
  /// The sources that kept the feed waiting.
  var outliers = OutlierDetector()
  private var sources: ContiguousArray<Source> = []
  private let settings: ObserverSettings

  init(_ settings: ObserverSettings) { self.settings = settings }

  var members: [NodeID] { sources.filter { $0.candidate.kind == .member }.map(\.node) }

  func contains(_ node: NodeID) -> Bool { index(of: node) != nil }

  func candidate(_ node: NodeID) -> FeedCandidate? { index(of: node).map { sources[$0].candidate } }

  /// Whether a source has neither rejected nor ignored its last request, if it had any.
  func isIdle(_ node: NodeID) -> Bool {
    if let index = index(of: node), case .idle = sources[index].state { true } else { false }
  }

  func isAvailable(_ node: NodeID, at now: Instant) -> Bool {
    index(of: node).map { retryTime(of: sources[$0]) <= now } ?? false
  }

  func isSaturated(_ node: NodeID, at now: Instant) -> Bool {
    index(of: node).map { sources[$0].wasSaturated(within: Self.saturationLifetime, of: now) } ?? false
  }

  /// Whether nothing speaks against a source but its number of feeds.
  func isSound(_ node: NodeID, at now: Instant) -> Bool {
    guard let index = index(of: node) else { return false }
    var saturation = saturation(at: now)
    // A peer without room for a state transfer may well relay the log. Otherwise a growing fleet would gather at one member.
    saturation.areObserversWeak =
      saturation.observers > 0
      || sources.contains {
        $0.candidate.kind == .observer && $0.wasAskedForLog && $0.wasSaturated(within: Self.weaknessLifetime, of: now)
      }
    let rank = rank(of: sources[index], saturation, at: now)
    guard case .replica = rank.burden else { return false }
    return rank.standing == .sound && rank.readiness != .busy
  }

  /// Whether a source has recently reported that it is busy.
  func hasBusySource(at now: Instant) -> Bool { sources.contains { load(of: $0, at: now)?.isBusy == true } }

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
  /// each of whose backoffs expires while it waits for the others. With `waitsForBusy`, it waits if a busy source ranks higher:
  /// that is how a site fetches one copy of the state, and the leader sends at most one. It never passes one over for a
  /// saturated source.
  func best(besides current: NodeID?, waitsForBusy: Bool, at now: Instant) -> NodeID? {
    let others = ranked(at: now).filter { $0.source.node != current }
    let busy = others.filter { $0.rank.readiness == .busy && $0.source.failures == 0 }.map(\.rank).min()
    let available = others.filter { $0.rank.readiness != .busy }
    guard let best = available.min(by: { ($0.source.failures, $0.rank) < ($1.source.failures, $1.rank) }) else {
      return busy == nil && current == nil ? sources.min { retryTime(of: $0) < retryTime(of: $1) }?.node : nil
    }
    if waitsForBusy || best.rank.standing == .saturated, let busy, busy < best.rank { return nil }
    return best.source.node
  }

  /// A source that is worth leaving `current` for, because it would rank higher even if `current` were an idle member.
  func improvement(on current: NodeID, at now: Instant, among isEligible: (NodeID) -> Bool = { _ in true }) -> NodeID? {
    guard let index = index(of: current) else { return nil }
    var bar = rank(of: sources[index], Saturation(), at: now)
    if !outliers.isEjected(current, at: now) { bar.standing = .sound }
    if bar.burden != .leader { bar.burden = .replica(crowding: 0) }
    bar.readiness = .ready(min(sources[index].candidate.kind, .member), depth: 0, feeds: 0)
    let better = ranked(at: now).filter { source, rank in
      if case .weakObserver = rank.burden { return false }
      return rank < bar && rank.standing == .sound && rank.readiness != .busy && source.node != current
    }
    return Array(better).filter { isEligible($0.source.node) }.min { $0.rank < $1.rank }?.source.node
  }

  /// When a backoff, a saturation or an ejection next ends and leaves an improvement.
  func nextImprovement(on current: NodeID, after now: Instant, among isEligible: (NodeID) -> Bool) -> Instant? {
    var ends = outliers.ejectionEnds
    for source in sources {
      if source.failures > 0 { ends.append(retryTime(of: source)) }
      guard source.load?.isSaturated == true else { continue }
      ends += [source.since + Self.saturationLifetime, source.since + Self.weaknessLifetime]
    }
    return ends.filter { $0 > now }.sorted().first { improvement(on: current, at: $0, among: isEligible) != nil }
  }

  /// The conditions for a subscription: the source must be no worse than the rank that it was chosen for.
  func conditions(for node: NodeID, depth: UInt8, at now: Instant) -> FeedConditions {
    guard settings.feed == .nearest, sources.count > 1, let index = index(of: node) else {
      return FeedConditions(mostFeeds: .max, depth: depth, acceptsLeader: true)
    }
    let saturation = saturation(at: now)
    let rank = rank(of: sources[index], saturation, at: now)
    let isLastResort = rank.standing == .saturated || saturation.sources >= Self.saturatedInOverload
    let feeds = isLastResort ? .max : load(of: sources[index], at: now)?.feeds ?? 0
    return FeedConditions(mostFeeds: feeds, depth: depth, acceptsLeader: rank.burden == .leader)
  }

  private func ranked(at now: Instant) -> LazyMapSequence<ContiguousArray<Source>, (source: Source, rank: Rank)> {
    let saturation = saturation(at: now)
    return sources.lazy.map { (source: $0, rank: rank(of: $0, saturation, at: now)) }
  }

  private func rank(of source: Source, _ saturation: Saturation, at now: Instant) -> Rank {
    let load = load(of: source, at: now)
    let (isLeader, isObserver) = (
      load.map { $0.depth == 0 } ?? (source.node == leader), source.candidate.kind == .observer
    )
    // The leader is no alternative to a saturated follower, nor yet another observer to several saturated ones.
    let isSaturated =
      load?.isSaturated == true || outliers.isEjected(source.node, at: now) || (isLeader && saturation.sources > 0)
      || (isObserver && saturation.observers >= Self.saturatedInOverload)
    let feeds = load?.feeds ?? 0
    var burden = Rank.Burden.replica(crowding: isSaturated ? feeds : feeds / Self.fanOut)
    if isObserver, saturation.areObserversWeak, !isSaturated { burden = .weakObserver(crowding: feeds / Self.fanOut) }
    return Rank(
      standing: isSaturated ? .saturated : .sound,
      distance: settings.feed == .leader && source.node == leader ? .min : source.candidate.distance,
      burden: isLeader ? .leader : burden,
      readiness: retryTime(of: source) > now
        ? .busy : .ready(source.candidate.kind, depth: load?.depth ?? 0, feeds: feeds))
  }

  private func saturation(at now: Instant) -> Saturation {
    var saturation = Saturation(sources: outliers.ejected(at: now).count)
    for source in sources where source.wasSaturated(within: Self.weaknessLifetime, of: now) {
      let count = source.wasSaturated(within: Self.saturationLifetime, of: now) ? 1 : 0
      saturation.sources += count
      guard source.candidate.kind == .observer else { continue }
      saturation.observers += count
      saturation.areObserversWeak = true
    }
    return saturation
  }

  /// When a source may be asked again.
  private func retryTime(of source: Source) -> Instant {
    switch source.state {
    // Every waiting observer of a site polls every busy one, so the interval grows with their number.
    case .loaded(let load) where load.isBusy: source.since + settings.requestInterval * Int64(1 + sources.count / 16)
    case .idle, .loaded: source.since
    case .failed(let times): source.since + settings.sourceAvoidance * (1 << Int64(min(times - 1, 6)))
    }
  }

  /// A source's load, unless the report is out of date.
  private func load(of source: Source, at now: Instant) -> SourceLoad? {
    guard let load = source.load else { return nil }
    let end =
      load.isSaturated ? source.since + Self.saturationLifetime : retryTime(of: source) + settings.sourceAvoidance * 4
    return now < end ? load : nil
  }

  // MARK: Outcomes

  mutating func recordResponse(of node: NodeID) {
    if let index = index(of: node), sources[index].failures > 0 { sources[index].state = .idle }
  }

  /// Backs off exponentially from a source that timed out or cannot serve.
  mutating func recordFailure(of node: NodeID, at now: Instant) {
    guard let index = index(of: node) else { return }
    (sources[index].state, sources[index].since) = (.failed(times: sources[index].failures + 1), now)
  }

  mutating func record(_ load: SourceLoad, of node: NodeID, isReady: Bool = true, at now: Instant) {
    guard let index = index(of: node) else { return }
    (sources[index].state, sources[index].since) = (.loaded(load), now)
    sources[index].wasAskedForLog = isReady
  }

  /// Ages the outcomes by a span that a simulation skips.
  mutating func skip(_ span: TimeSpan) {
    outliers.skip(span)
    for index in sources.indices { sources[index].since = sources[index].since - span }
  }

  private func index(of node: NodeID) -> Int? { sources.firstIndex { $0.node == node } }
}
