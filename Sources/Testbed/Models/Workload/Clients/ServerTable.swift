import Raft
import RaftBase

/// One site's view of the servers: their proximity, their recent timeouts, and the presumed leader. All clients of the
/// site share it, as they would through a client library within one process.
struct ServerTable: Sendable {
  private struct Server: Sendable {
    var node: NodeID
    /// Until when it is avoided, without and with a redirect to it.
    var avoidedUntil = Instant.zero
    var distrustedUntil = Instant.zero
    /// The number of consecutive timeouts, and when the last one was recorded.
    var silences = 0
    var silentAt = Instant.zero
    /// Whether it rejected a read and has not been tried since.
    var hasRejected = false
    /// The turns that it has yet to pass, because its load was above the mean.
    var passes = 0.0

    /// The multiplier of the avoidance period after another timeout.
    var nextBackoff: Int64 { min(1 << Int64(min(silences, 62)), ServerTable.longestAvoidance) }
  }

  /// The maximum multiplier of the avoidance period.
  private static let longestAvoidance: Int64 = 64

  /// After this many timeouts in a row a server counts as lost. An election causes one.
  private static let silencesOfLost = 2
  /// A site counts as lost when this many of its servers have timed out. The crash of a leader causes one.
  private static let timeoutsOfLostSite = 2

  /// The load from which a server counts as full.
  static let heldBack = 1 << 24
  /// A read compares this many servers that have room. That balances as well as comparing hundreds (Mitzenmacher, 2001).
  private static let choices = 8

  /// The presumed leader; nil if unknown.
  var leader: NodeID?
  /// Nearest first.
  private var servers: ContiguousArray<Server>
  /// The servers that have shut down, until they are listed again. Others may still name one as their leader.
  private var closed: [NodeID] = []
  /// When the last avoidance period of any server ends.
  private var avoidanceEnds = Instant.zero
  /// The number of servers whose last request timed out.
  private var silentServers = 0
  /// The position of the server that got the last shared read.
  private var lastShared = -1
  /// The servers' mean load over about one round of bundles.
  private var meanLoad = 0.0

  /// Whether no server is known.
  var isEmpty: Bool { servers.isEmpty }

  /// Makes a table, nearest first.
  init(_ nodes: [NodeID]) {
    servers = ContiguousArray(nodes.map { Server(node: $0) })
  }

  /// Replaces the list of servers, keeping the state of those that remain.
  mutating func replace(with nodes: [NodeID]) {
    let known = Dictionary(servers.map { ($0.node, $0) }) { first, _ in first }
    servers = ContiguousArray(nodes.map { known[$0] ?? Server(node: $0) })
    silentServers = servers.count { $0.silences > 0 }
    closed.removeAll(where: nodes.contains)
    if let leader, !nodes.contains(leader) { self.leader = nil }
  }

  mutating func recordShutdown(of node: NodeID) {
    if !isClosed(node) { closed.append(node) }
    if leader == node { leader = nil }
  }

  @inline(__always)
  func isClosed(_ node: NodeID) -> Bool { !closed.isEmpty && closed.contains(node) }

  /// The nearest usable server after skipping `skipped` usable ones. If all are being avoided, the one whose last
  /// timeout is oldest, so that a dead nearby server is not tried repeatedly.
  func pick(skipping skipped: Int, at now: Instant) -> NodeID {
    pick(skipping: skipped) { $0.avoidedUntil <= now }
  }

  /// Like ``pick(skipping:at:)``, to find the leader, which any server can name. A site where several servers have just timed out
  /// is passed over: it is probably lost, and each of its other servers would cost another timeout.
  func pickForLeader(skipping skipped: Int, at now: Instant, sites: [NodeID: SiteID]) -> NodeID {
    guard silentServers >= Self.timeoutsOfLostSite else { return pick(skipping: skipped, at: now) }
    let silent = timedOut(at: now).compactMap { sites[$0] }
    func isPreferred(_ server: Server) -> Bool {
      server.avoidedUntil <= now && silent.count { $0 == sites[server.node] } < Self.timeoutsOfLostSite
    }
    guard servers.contains(where: isPreferred) else { return pick(skipping: skipped, at: now) }
    return pick(skipping: skipped, among: isPreferred)
  }

  @inline(__always)
  private func pick(skipping skipped: Int, among isUsable: (Server) -> Bool) -> NodeID {
    var usable = 0
    for server in servers where isUsable(server) {
      if usable == skipped { return server.node }
      usable += 1
    }
    guard usable > 0 else { return servers.sorted { $0.silentAt < $1.silentAt }[skipped % servers.count].node }
    var left = skipped % usable
    for server in servers where isUsable(server) {
      if left == 0 { return server.node }
      left -= 1
    }
    return servers[0].node
  }

  /// The positions of all servers.
  var positions: Range<Int> { servers.indices }

  /// The server at a position; it is usable unless it is being avoided.
  @inline(__always)
  func server(_ position: Int, at now: Instant) -> (node: NodeID, isUsable: Bool) {
    (servers[position].node, servers[position].avoidedUntil <= now)
  }

  /// The server with the least load among those that are not being avoided.
  ///
  /// A server whose last request timed out gets a single probe. Other clients skip it until it responds or `trial` has
  /// passed.
  @inline(__always)
  mutating func share(at now: Instant, trial: TimeSpan, weight: Int = 1, load: (NodeID) -> Int) -> NodeID? {
    let inTurn = weight > 1 ? nextInTurn(weight: weight, { $0.avoidedUntil <= now ? load($0.node) : nil }) : nil
    guard let position = inTurn ?? leastLoaded({ $0.avoidedUntil <= now ? load($0.node) : nil }) else { return nil }
    if servers[position].silences > 0 {
      (servers[position].avoidedUntil, servers[position].distrustedUntil) = (now + trial, now + trial)
    }
    servers[position].hasRejected = false
    return servers[position].node
  }

  /// Like ``share(at:trial:weight:load:)``, for a retry: only servers that neither rejected nor ignored their last request.
  mutating func shareRetry(load: (NodeID) -> Int) -> NodeID? {
    leastLoaded { !$0.hasRejected && $0.silences == 0 ? load($0.node) : nil }.map { servers[$0].node }
  }

  /// The position of the server for a bundle. Separate reads would keep the loads equal, and reach each server evenly. Sending
  /// bundles to the least loaded would bunch them up instead. So the servers take turns, and each passes in proportion to its excess.
  private mutating func nextInTurn(weight: Int, _ load: (Server) -> Int?) -> Int? {
    for _ in servers.indices {
      lastShared = lastShared + 1 < servers.count ? lastShared + 1 : 0
      guard let load = load(servers[lastShared]), load < Self.heldBack else { continue }
      meanLoad += (Double(load) - meanLoad) / Double(servers.count + 1)
      let passes = max(0, servers[lastShared].passes + (Double(load) - meanLoad) / Double(2 * weight))
      servers[lastShared].passes = passes < 1 ? passes : min(passes - 1, 1)
      if passes < 1 { return lastShared }
    }
    return nil
  }

  /// The position of the least loaded among the next few servers; those without a load are not eligible. Ties are broken
  /// round-robin.
  @inline(__always)
  private mutating func leastLoaded(_ load: (Server) -> Int?) -> Int? {
    var best: (position: Int, load: Int)?
    var (position, compared) = (lastShared, 0)
    for _ in servers.indices {
      position = position + 1 < servers.count ? position + 1 : 0
      guard let load = load(servers[position]) else { continue }
      if load < best?.load ?? .max { best = (position, load) }
      if load < Self.heldBack { compared += 1 }
      if compared == Self.choices { break }
    }
    if let best { lastShared = best.position }
    return best?.position
  }

  /// Records that a server rejected a read, as one does that is still receiving its state. Returns whether it is in the table.
  mutating func recordRejection(by node: NodeID, avoidedUntil end: Instant) -> Bool {
    guard let position = servers.firstIndex(where: { $0.node == node }) else { return false }
    servers[position].hasRejected = true
    servers[position].avoidedUntil = max(servers[position].avoidedUntil, end)
    return true
  }

  /// The servers that are being avoided because they timed out.
  func timedOut(at now: Instant) -> [NodeID] {
    silentServers == 0 ? [] : servers.filter { $0.silences > 0 && $0.avoidedUntil > now }.map(\.node)
  }

  /// The servers that keep timing out.
  var lost: Set<NodeID> { Set(servers.lazy.filter { $0.silences >= Self.silencesOfLost }.map(\.node)) }

  /// All servers, nearest first.
  var nodes: [NodeID] { servers.map(\.node) }

  /// Whether the server is one of those to ask.
  func contains(_ node: NodeID) -> Bool { servers.contains { $0.node == node } }

  /// Whether a redirect to the server may be followed; true for unknown servers.
  func isUsable(_ node: NodeID, at now: Instant) -> Bool {
    !isClosed(node) && (now >= avoidanceEnds || !servers.contains { $0.node == node && $0.distrustedUntil > now })
  }

  /// Records that a request to a server timed out.
  ///
  /// The backoff doubles with each consecutive timeout. Otherwise clients could cycle for ever through a few dead
  /// nearby servers. Redirects use only the initial backoff, since the server may be back as the leader. A request that
  /// was `asked` before the last recorded timeout does not count again. Returns whether the server has just become ``lost``.
  @discardableResult
  mutating func recordTimeout(of node: NodeID, asked: Instant, at now: Instant, avoidance: TimeSpan)
    -> Bool
  {
    if leader == node { leader = nil }
    guard let position = servers.firstIndex(where: { $0.node == node }) else { return false }
    if servers[position].silences > 0, asked <= servers[position].silentAt { return false }
    servers[position].silentAt = now
    servers[position].avoidedUntil = now + avoidance * servers[position].nextBackoff
    servers[position].distrustedUntil = now + avoidance
    if servers[position].silences == 0 { silentServers += 1 }
    servers[position].silences += 1
    avoidanceEnds = max(avoidanceEnds, servers[position].avoidedUntil)
    return servers[position].silences == Self.silencesOfLost
  }

  /// Whether the last request to a server timed out.
  @inline(__always)
  func isSilent(_ node: NodeID) -> Bool { silentServers > 0 && servers.contains { $0.node == node && $0.silences > 0 } }

  /// Whether a timeout was recorded ahead of time, and is still to come.
  func awaitsProbe(of node: NodeID, at now: Instant) -> Bool {
    servers.contains { $0.node == node && $0.silentAt > now }
  }

  /// Avoids the silent servers for at least as long as another table does, which probes them.
  mutating func deferToProbes(of other: ServerTable) {
    for probed in other.servers where probed.silences > 0 {
      guard let position = servers.firstIndex(where: { $0.node == probed.node && $0.silences > 0 }) else { continue }
      servers[position].avoidedUntil = max(servers[position].avoidedUntil, probed.avoidedUntil)
    }
  }

  /// Like ``skip(_:)``, as if every probe of the skipped time had timed out.
  mutating func skipProbes(_ span: TimeSpan, at now: Instant, timeout: TimeSpan, avoidance: TimeSpan) {
    for position in servers.indices where servers[position].silences > 0 && servers[position].avoidedUntil > now {
      while servers[position].avoidedUntil < now + span {
        servers[position].avoidedUntil =
          servers[position].avoidedUntil + timeout + avoidance * servers[position].nextBackoff
        servers[position].silences += 1
      }
      servers[position].avoidedUntil = servers[position].avoidedUntil - span
    }
  }

  /// Avoids the servers that timed out for no longer than after a first timeout.
  mutating func shortenBackoff() {
    for position in servers.indices where servers[position].silences > 0 {
      servers[position].avoidedUntil = min(servers[position].avoidedUntil, servers[position].distrustedUntil)
    }
  }

  /// The run's clock skipped ahead: avoidance ends that much earlier in simulated time.
  mutating func skip(_ span: TimeSpan) {
    for position in servers.indices {
      servers[position].avoidedUntil = max(.zero, servers[position].avoidedUntil - span)
      servers[position].distrustedUntil = max(.zero, servers[position].distrustedUntil - span)
    }
    avoidanceEnds = max(.zero, avoidanceEnds - span)
  }

  /// Records that a server replied in time. Returns whether it was ``lost``.
  @discardableResult
  mutating func recordResponse(of node: NodeID) -> Bool {
    // Fast path: usually no server has timed out, so no lookup is needed.
    guard silentServers > 0, let position = servers.firstIndex(where: { $0.node == node }),
      servers[position].silences > 0
    else { return false }
    let wasLost = servers[position].silences >= Self.silencesOfLost
    servers[position].avoidedUntil = .zero
    servers[position].distrustedUntil = .zero
    servers[position].silences = 0
    silentServers -= 1
    return wasLost
  }
}
