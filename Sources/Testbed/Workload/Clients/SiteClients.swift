import Raft
import RaftBase
import RaftKeyValue
import RaftNetworkModel

/// A request on its way to a server.
package struct ClientSend: Hashable, Sendable {
  /// The server asked.
  package var to: NodeID
  /// What is asked.
  package var request: ClientRequest
  /// How many requests it stands for.
  package var weight: Int
  /// Creates a send.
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
/// **Outcomes.** A command is `ok` when a server said so. A read without an answer has `failed`: it has no effect.
/// A write has `failed` only if it certainly takes no effect: every attempt was answered, each with a refusal
/// (`redirect`, `moved`, `busy`, `overloaded`, `sessionExpired`). Otherwise, after a timeout or an answer `unknown`, it is `unknown` and may
/// take effect at any later time.
///
/// **Exactly once.** All attempts of one command have the same number. A session goes on after a command that
/// ended `unknown` with the next number, which is safe: should an old attempt reach the log later, then either before
/// the next command, where it takes effect as an `unknown` one may, or after it, where its lower number keeps
/// the store from executing it. Replies to numbers other than the present one are ignored; any reply to the present
/// number counts, whichever attempt it answers.
///
/// **Groups.** Each command asks the group that has its key, by the routing that the clients of the site know; a server
/// whose group no longer has the key tells them a newer one. A scan is one request to each group that has any of
/// its keys.
///
/// **Open loop.** Arrivals never wait for replies, and sessions are added as they are needed. An arrival is queued only at the
/// session limit, or while its server has as many requests in flight as it can take (``RequestLanes``). It keeps its intended
/// start, from which its latency and its deadline count. When the deadline passes in the queue, or the queue is full, the
/// operation is shed: it has failed with no attempt, and its record bears the site's reserved client, of which no command exists.
///
/// The inputs cost no allocation but for keys, values and the growth of buffers.
package struct SiteClients: Sendable {
  /// The most sessions of one site.
  package static let maximumSessions = 100_000
  /// How far the numbers of two sites' first clients lie apart.
  static let clientStride: UInt64 = 1_000_000
  /// How many redirects are followed without a pause.
  static let redirectsWithoutPause = 2

  /// Requests to deliver, in order; the host clears it.
  package var sends: ContiguousArray<ClientSend> = []
  /// Commands that ended, in order; the host clears it.
  package var commands: ContiguousArray<CommandRecord> = []
  /// Operations that ended, in order; the host clears it.
  package var records: ContiguousArray<OperationRecord> = []
  /// When ``advance(to:)`` is to be called next; `distantFuture` when nothing is to come.
  ///
  /// It is kept and not computed, since hosts ask for it after every input and a computed property of a large value
  /// can cost them a copy of all of it.
  package internal(set) var nextDeadline = Instant.distantFuture
  /// The site.
  package let site: SiteID

  let phases: [LoadPhase]
  let place: SitePlace
  let settings: ClientSettings
  let weights: OperationWeights
  let duration: TimeSpan?
  var routes: GroupRoutes
  /// By group: the replicas that share its reads.
  var replicas: ContiguousArray<ServerTable> = [ServerTable([])]
  /// The site's observers.
  var observers: [NodeID] = []
  /// Where members are; empty unless they share reads.
  var sites: [NodeID: SiteID] = [:]
  var source: OperationSource
  var arrivalRandom: RandomSource
  var pauseRandom: RandomSource
  var slots: ContiguousArray<ClientSlot>
  var deadlines: DeadlineHeap
  /// Idle sessions that no closed loop owns; the last one is taken next.
  var free: ContiguousArray<Int> = []
  /// The number above which a new session begins.
  var firstSequence = SequenceNumber(0)
  var queues: ArrivalQueues
  /// When a queued arrival can start or is shed, unless an input comes first.
  var nextQueueEvent = Instant.distantFuture
  var lanes: RequestLanes
  var retryBudget = RetryBudget()
  /// Numbers the operations that were never sent.
  var unsent = SequenceNumber(0)

  /// When the run began; nil before.
  var origin: Instant?
  /// From when on nothing new begins; known once the run began.
  var end = Instant.distantFuture
  /// The phase at work; nil before the first.
  var phase: Int?
  var arrivals = ArrivalClock(.poisson(rate: 0), phaseStart: .zero, place: SitePlace(index: 0, of: 1))
  /// Takes the place of `arrivals` in a weighted run.
  var bundles: BundleArrivals?
  /// In a weighted run with several groups.
  var rotation: GroupRotation?
  var nextArrival = Instant.distantFuture
  /// The operations in flight, with their weights.
  var busyCount = 0

  /// Makes the clients of a site.
  ///
  /// - Parameters:
  ///   - site: The site; it decides the clients' numbers, which are unique among sites.
  ///   - place: The site's place among those with clients.
  ///   - servers: The first group's servers to ask, nearest first; at least one.
  ///   - phases: What to do when, in order of time.
  ///   - stop: When to begin nothing new, since the start; nil for never.
  ///   - settings: How to ask, wait and retry.
  ///   - weights: How many operations each one stands for; only for open loops.
  ///   - shares: By phase, if weighted operations go to several groups; those must not change.
  ///   - random: The site's own stream of random numbers.
  /// - Throws: What makes no sense, as a ``LoadError``.
  package init(
    site: SiteID, place: SitePlace, servers: [NodeID], phases: [LoadPhase], stop: TimeSpan?,
    settings: ClientSettings = ClientSettings(), weights: OperationWeights = .unweighted, shares: [GroupShares] = [],
    random: RandomSource
  ) throws(LoadError) {
    guard !servers.isEmpty else { throw .noServers }
    guard place.index >= 0, place.index < place.count else { throw .badPlace }
    try settings.validate()
    var last = TimeSpan(nanoseconds: -1)
    var sessions = 0
    for (position, phase) in phases.enumerated() {
      guard phase.start > last else { throw .phaseOrder(phase: position) }
      last = phase.start
      try phase.validate(position: position)
      if case .closed(let clients, _) = phase.arrival { sessions = max(sessions, clients) }
    }
    precondition(sessions == 0 || !weights.isWeighted, "a closed loop cannot be weighted")
    self.weights = weights
    self.site = site
    self.place = place
    self.phases = phases
    self.settings = settings
    duration = stop
    lanes = RequestLanes(target: settings.maximumQueueing ?? .zero, weights: weights)
    queues = ArrivalQueues(weights: weights)
    routes = GroupRoutes(first: servers)
    var random = random
    arrivalRandom = random.split()
    pauseRandom = random.split()
    source = OperationSource(phases, place: place, longestScan: settings.longestScan, random: random.split())
    rotation = GroupRotation(shares, random: &random)
    slots = ContiguousArray(repeating: ClientSlot(), count: sessions)
    deadlines = DeadlineHeap(slots: sessions)
  }

  /// Has all sessions go on above a number: for clients of a store that knew sessions of the same names before. To be
  /// called before the start.
  package mutating func continueSessions(above sequence: SequenceNumber) {
    firstSequence = max(firstSequence, sequence)
    for slot in slots.indices { slots[slot].sequence = max(slots[slot].sequence, sequence) }
  }

  /// Has closed loops ask these operations, each once, in place of what their phases draw; they are done then. To be called
  /// before the start, with at least one.
  package mutating func ask(_ operations: [Operation]) { source.list(operations) }

  /// What is to come next. Inlined, as are the parts of it: a getter that is called gets a copy of all clients.
  @inline(__always)
  var nextEvent: Instant { min(deadlines.earliest, nextArrival, nextPhaseStart, nextQueueEvent) }

  /// The number of operations in flight.
  package var outstanding: Int { busyCount }

  /// Whether no operation is in flight or queued.
  package var isDrained: Bool { busyCount == 0 && queues.count == 0 }

  /// The client with the name that the session in a slot uses.
  func client(_ slot: Int) -> ClientID {
    ClientID(UInt64(site.rawValue) * SiteClients.clientStride + UInt64(slot) + 1)
  }

  /// The weight of the operation of a session.
  @inline(__always)
  func weight(_ slot: Int) -> Int { weights.weight(of: slots[slot].kind) }

  func slot(of client: ClientID) -> Int? {
    let (position, underflow) = client.rawValue.subtractingReportingOverflow(
      UInt64(site.rawValue) * SiteClients.clientStride + 1)
    return underflow || position >= UInt64(slots.count) ? nil : Int(position)
  }

  /// The client of the site that stands in records of operations that were never sent.
  var unsentClient: ClientID { ClientID(UInt64(site.rawValue) * SiteClients.clientStride) }
}
