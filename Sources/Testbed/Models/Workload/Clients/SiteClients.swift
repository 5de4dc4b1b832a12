import Raft
import RaftBase
import RaftKeyValue
import RaftNetworkModel

/// A request on its way to a server.
package struct ClientSend: Hashable, Sendable {
  package var to: NodeID
  package var request: ClientRequest
  /// How many requests it stands for.
  package var weight: Int
  package init(to: NodeID, request: ClientRequest, weight: Int = 1) {
    self.weight = weight
    self.to = to
    self.request = request
  }
}

/// All clients of one site, without I/O: a pool of sessions that carries out the phases of a workload.
///
/// The host calls ``start(at:)`` once, ``receive(_:from:at:)`` with every reply, ``advance(to:)`` when
/// ``nextDeadline`` is reached, and after each of them delivers and clears ``sends``, ``commands`` and ``records``.
///
/// **Outcomes.** A command is `ok` when a server reported success. A read without a reply has `failed`: it has no
/// effect. A write has `failed` only if it certainly takes no effect: every attempt got a rejection (`redirect`,
/// `moved`, `busy`, `overloaded`, `sessionExpired`). Otherwise, after a timeout or an `unknown` reply, it is `unknown`
/// and may take effect at any later time.
///
/// **Exactly once.** All attempts of one command have the same sequence number. After a command that ended `unknown`,
/// the session continues with the next number. This is safe. If an old attempt reaches the log before the next command,
/// it takes effect, which `unknown` allows; if it arrives later, the store does not execute it because its number is
/// lower. Replies for numbers other than the current one are ignored; any reply for the current number counts,
/// whichever attempt it belongs to.
///
/// **Groups.** Each command goes to the group that owns its key, according to the site's routing; a server whose group
/// no longer owns the key replies with a newer routing. A scan is one request to each group that owns any of its keys.
///
/// **Open loop.** Arrivals never wait for replies, and sessions are added as they are needed. An arrival is queued only at the
/// session limit, or while its server has as many requests in flight as it can take (``RequestLanes``). It keeps its intended
/// start, from which its latency and its deadline count. When the deadline passes in the queue, or the queue is full, the
/// operation is shed: it has failed with no attempt, and its record bears the site's reserved client, of which no command exists.
///
/// Processing an input allocates only for keys, values and buffer growth.
package struct SiteClients: Sendable {
  /// The most sessions of one site.
  package static let maximumSessions = 100_000
  /// How many redirects are followed without a backoff.
  static let redirectsWithoutPause = 2

  /// Requests to deliver, in order; the host clears it.
  package var sends: ContiguousArray<ClientSend> = []
  /// Commands that ended, in order; the host clears it.
  package var commands: ContiguousArray<CommandRecord> = []
  /// Operations that ended, in order; the host clears it.
  package var records: ContiguousArray<OperationRecord> = []
  /// When ``advance(to:)`` is to be called next; `distantFuture` when nothing is to come.
  ///
  /// It is stored rather than computed: hosts read it after every input, and a computed property of a large value can
  /// cost them a copy of the whole value.
  package internal(set) var nextDeadline = Instant.distantFuture
  package let site: SiteID

  let settings: ClientSettings
  var schedule: LoadSchedule
  var source: OperationSource
  /// In a weighted run with several groups.
  var rotation: GroupRotation?
  var sessions: SessionPool
  var routes: GroupRoutes
  var replicas: ReadReplicas
  var pauseRandom: RandomSource
  var queues = ArrivalQueues()
  /// When a queued arrival can start or is shed, unless an input comes first.
  var nextQueueEvent = Instant.distantFuture
  var lanes: RequestLanes
  var congested: CongestedServers
  var silences = ServerSilences()
  var retryBudget = RetryBudget()
  /// Numbers the operations that were never sent.
  var unsent = SequenceNumber(0)

  /// Makes the clients of a site.
  ///
  /// - Parameters:
  ///   - site: The site; it determines the client IDs, which are unique across sites.
  ///   - place: The site's index among the sites with clients.
  ///   - servers: The first group's servers to ask, nearest first; at least one.
  ///   - phases: The load phases, in order of time.
  ///   - stop: The time since the start from which no new operations begin; nil for never.
  ///   - settings: Routing, timeouts and retries.
  ///   - weights: How many operations each one may stand for; only for open loops.
  ///   - shares: By phase, if weighted operations go to several groups; those must not change.
  ///   - random: The site's own stream of random numbers.
  /// - Throws: ``LoadError`` for invalid arguments.
  package init(
    site: SiteID, place: SitePlace, servers: [NodeID], phases: [LoadPhase], stop: TimeSpan?,
    settings: ClientSettings = ClientSettings(), weights: OperationWeights = .unweighted, shares: [GroupShares] = [],
    random: RandomSource
  ) throws(LoadError) {
    guard !servers.isEmpty else { throw .noServers }
    guard place.index >= 0, place.index < place.count else { throw .badPlace }
    try settings.validate()
    var last = TimeSpan(nanoseconds: -1)
    var loops = 0
    for (position, phase) in phases.enumerated() {
      guard phase.start > last else { throw .phaseOrder(phase: position) }
      last = phase.start
      try phase.validate(position: position)
      if case .closed(let clients, _) = phase.arrival { loops = max(loops, clients) }
    }
    precondition(loops == 0 || !weights.isWeighted, "a closed loop cannot be weighted")
    self.site = site
    self.settings = settings
    lanes = RequestLanes(targets: settings.maximumQueueing ?? QueueingTargets(.zero))
    congested = CongestedServers(target: settings.maximumQueueing?.writes)
    routes = GroupRoutes(first: servers)
    replicas = ReadReplicas(site: site, servers: servers, settings)
    var random = random
    schedule = LoadSchedule(phases, place: place, duration: stop, weights: weights, random: random.split())
    pauseRandom = random.split()
    source = OperationSource(
      phases, place: place, longestScan: settings.longestScan, keyStride: weights.keyStride, random: random.split())
    rotation = GroupRotation(shares, random: &random)
    sessions = SessionPool(site: site, count: loops)
  }

  /// Creates clients that preload the initial keys and then stop. They retry for ever; the caller sets any timeout.
  ///
  /// - Parameters:
  ///   - keys: The keys, with their values.
  ///   - contents: What the store may hold already.
  ///   - router: Maps keys to groups. With several groups, the store must be empty.
  ///   - site: The site, whose other clients must be idle.
  ///   - servers: The servers, nearest first; at least one.
  ///   - random: The source of backoff delays.
  package init(
    filling keys: PreparedKeys, into contents: KeyFilling.StoreContents, by router: KeyRouter = KeyRouter(),
    site: SiteID, servers: [NodeID], random: RandomSource
  ) throws(LoadError) {
    var settings = ClientSettings()
    settings.operationDeadline = .seconds(365 * 86_400)
    settings.maximumAttempts = .max
    // Batches are few and large, single keys are many and small.
    let sessions = contents == .empty ? 16 : 256
    let phase = LoadPhase(
      start: .zero, mix: .writeOnly, arrival: .closed(clients: sessions, think: .zero), keys: .uniform, keyCount: 1,
      value: .constant(0), consistency: .linearizable)
    try self.init(
      site: site, place: SitePlace(index: 0, of: 1), servers: servers, phases: [phase],
      stop: keys.count > 0 ? nil : .zero, settings: settings, random: random)
    source = OperationSource(KeyFilling(keys, into: contents, by: router))
    setRouter(router)
  }

  /// Makes all sessions start above a sequence number, for a store that has already seen the same client IDs. Call it
  /// before the start.
  package mutating func continueSessions(above sequence: SequenceNumber) { sessions.continueAll(above: sequence) }

  /// Makes closed loops issue each of these operations once, instead of drawing from their phases, and then stop. Call
  /// it before the start, with at least one operation.
  package mutating func ask(_ operations: [Operation]) { source.list(operations) }

  /// The time of the next event. Inlined, as are its operands, because a call to a getter would copy all clients.
  @inline(__always)
  var nextEvent: Instant {
    min(sessions.deadlines.earliest, schedule.nextArrival, schedule.nextPhaseStart, nextQueueEvent)
  }

  package var currentPhase: LoadPhase? { schedule.phase.map { schedule.phases[$0] } }
  package var attemptTimeout: TimeSpan { settings.attemptTimeout }

  /// The number of operations in flight.
  package var outstanding: Int { sessions.busyCount }

  /// The operations that were meant to have started and have not ended, queued ones included.
  package var backlog: Int { sessions.busyCount + queues.count }

  /// Whether overload control holds a backlog: arrivals have waited beyond its target, and are served last in, first out.
  package func isHoldingBacklog(at now: Instant) -> Bool {
    queues.oldest.map { isBacklog($0.intended, at: now) } ?? false
  }

  /// How many late operations the concurrency limits admit. It grows for tens of seconds while a backlog overflows to other sites.
  package var spareCapacity: Int { lanes.spareCapacity }

  /// Whether no operation is in flight or queued.
  package var isDrained: Bool { backlog == 0 }

  /// The weight of the operation of a session.
  @inline(__always)
  func weight(_ slot: Int) -> Int { sessions[slot].weight }
}
