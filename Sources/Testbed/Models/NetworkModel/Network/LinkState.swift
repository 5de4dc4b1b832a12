import Raft
import RaftBase

/// The state of one direction of a link: its parameters unpacked for the hot path, its queue, route and random streams.
///
/// It holds no reference, so that using it in place in a table costs no retain.
struct LinkState: Sendable {
  /// The outcome of sending a message over the link.
  enum Passage {
    case once(Instant)
    case twice(Instant, Instant)
    case lost
  }

  /// The maximum number of retransmissions of a segment.
  static let mostRetransmissions = 8
  /// The cap on the exponential backoff of the retransmission timeout (RFC 6298, 2.5).
  static let longestRetransmission = TimeSpan.seconds(60)

  /// A time before all others, so that the next message looks its delay up.
  private static let outdated = Instant(nanoseconds: .min)

  private(set) var loss: Double
  private var duplication: Double
  /// Zero means unlimited.
  private var bitsPerSecond: UInt64
  private var queueLimit = 0
  /// The time to transmit a full queue.
  private var queueSpan: TimeSpan
  private(set) var isOrdered: Bool
  /// When the link finishes transmitting everything queued so far.
  private var freeAt = Instant.distantPast
  /// The delay of the current route, without jitter.
  private(set) var travel: TimeSpan
  private var draws: LinkDraws
  private(set) var route: RouteState
  /// When the current route or recorded round trip ends.
  private var travelEnd = Instant.distantFuture
  /// Time zero of the jitter and of recorded round trips.
  private(set) var origin: Instant
  var counters = LinkCounters()

  /// Makes the link in one direction; its streams depend on the seeds and the two sites only.
  init(_ model: LinkModel, from: SiteID, to: SiteID, seed: UInt64, jitterSeed: UInt64, start: Instant) {
    origin = start
    let stream = UInt64(from.rawValue) << 32 | UInt64(to.rawValue) << 8
    loss = 0
    duplication = 0
    bitsPerSecond = 0
    queueSpan = .zero
    isOrdered = true
    travel = .zero
    draws = LinkDraws(RandomSource(seed: seed, stream: stream), jitterSeed: jitterSeed)
    route = RouteState(draws: RandomSource(seed: seed, stream: stream | 1))
    route.begin(model.routes, at: start)
    adopt(model)
  }

  /// Adopts a model's values except its routes. Queued messages keep their positions.
  mutating func adopt(_ model: LinkModel) {
    loss = model.loss
    duplication = model.duplication
    bitsPerSecond = model.bandwidth?.bitsPerSecond ?? 0
    queueSpan = model.bandwidth?.time(forBytes: model.queueBytes) ?? .zero
    queueLimit = model.queueBytes
    isOrdered = model.ordering == .ordered
    adoptRoute(of: model)
  }

  /// Starts the model's routes anew.
  mutating func restartRoutes(_ routes: RouteClasses?, at now: Instant) { route.begin(routes, at: now) }

  /// Moves the schedules of routes, jitter and recorded round trips forward.
  mutating func skip(_ span: TimeSpan) {
    route.skip(span)
    setOrigin(origin - span)
  }

  mutating func setOrigin(_ time: Instant) { (origin, travelEnd) = (time, Self.outdated) }

  /// Whether the route or recorded round trip in use ends at or before `now`.
  @inline(__always)
  func routeIsOver(at now: Instant) -> Bool { travelEnd <= now }

  /// Moves on to the route or recorded round trip in use at `now`.
  mutating func advanceRoute(of model: LinkModel, to now: Instant) {
    if let routes = model.routes { route.advance(routes, to: now) }
    adoptRoute(of: model)
    guard let trace = model.trace else { return }
    let (delay, until) = trace.delay(at: now - origin, mean: model.delay)
    (travel, travelEnd) = (delay, origin + until)
  }

  private mutating func adoptRoute(of model: LinkModel) {
    let current = model.routes?.classes[route.index]
    draws.adopt(current?.jitter ?? model.jitter, hold: model.jitterHold)
    let delay = current.map { .nanoseconds(Int64((Double(model.delay.nanoseconds) * $0.factor).rounded())) + $0.extra }
    travel = max(.zero, (delay ?? model.delay) - draws.jitter.offset)
    travelEnd = model.trace == nil ? route.until : Self.outdated
  }

  @inline(__always)
  private mutating func jitter(at time: Instant) -> TimeSpan { draws.jitter(at: time - origin) }

  /// The queueing delay of a message that is sent now.
  @inline(__always)
  func wait(at now: Instant) -> TimeSpan { bitsPerSecond > 0 && freeAt > now ? freeAt - now : .zero }

  /// Sends one message over the link, in call order; `retransmission` is the initial retransmission timeout.
  ///
  /// A random loss takes no capacity, nor does a retransmission: losses are rare where this model fits.
  @inline(__always)
  mutating func pass(bytes: Int, at now: Instant, retransmission: TimeSpan) -> Passage {
    counters.messages &+= 1
    counters.bytes &+= UInt64(truncatingIfNeeded: bytes)
    var delay = travel
    if loss > 0 {
      guard let extra = delayOfLosses(bytes: bytes, first: retransmission) else {
        counters.lost &+= 1
        return .lost
      }
      delay = delay + extra
    }
    var departure = now
    if bitsPerSecond > 0 {
      guard let sent = occupyLine(bytes: bytes, at: now) else { return .lost }
      departure = sent
    }
    let arrival = departure + (delay + jitter(at: departure))
    guard duplication > 0, !isOrdered, draws.nextBool(probability: duplication) else { return .once(arrival) }
    counters.duplicated &+= 1
    let copy = departure + (delay + jitter(at: departure))
    return .twice(min(arrival, copy), max(arrival, copy))
  }

  /// The delay that random losses add through retransmission timeouts, or nil if the message is lost.
  private mutating func delayOfLosses(bytes: Int, first: TimeSpan) -> TimeSpan? {
    guard isOrdered else { return draws.nextBool(probability: loss) ? nil : .zero }
    var extra = TimeSpan.zero
    var wait = first
    var chance = Self.chanceOfAnyLoss(loss, segments: 1 + max(0, bytes - 1) / TCPSegment.payloadBytes)
    var lost = 0
    while draws.nextBool(probability: chance) {
      guard lost < Self.mostRetransmissions else { return nil }
      lost += 1
      extra = extra + wait
      wait = min(wait * 2, Self.longestRetransmission)
      chance = loss
    }
    if lost > 0 { counters.retransmitted &+= 1 }
    return extra
  }

  /// `1 - (1 - loss)^segments` by squaring: plain products have the same last bit on every machine.
  static func chanceOfAnyLoss(_ loss: Double, segments: Int) -> Double {
    if segments <= 1 { return loss }
    var kept = 1.0
    var power = 1 - loss
    var exponent = segments
    while exponent > 0 {
      if exponent & 1 == 1 { kept *= power }
      power *= power
      exponent >>= 1
    }
    return 1 - kept
  }

  /// Queues a message and returns when its last bit is transmitted; nil if a full queue drops it.
  private mutating func occupyLine(bytes: Int, at now: Instant) -> Instant? {
    let duration = sendingTime(ofBytes: bytes)
    if freeAt > now {
      // The queue length is the untransmitted backlog plus this message.
      let backlog = freeAt - now
      if backlog > queueSpan || duration > queueSpan - backlog {
        counters.overflowed &+= 1
        if !isOrdered { return nil }
      }
      freeAt = freeAt + duration
    } else {
      freeAt = now + duration
    }
    return freeAt
  }
}

/// How the path between two endpoints differs from the link between their sites.
struct PathFault: Sendable {
  var extraDelay: TimeSpan
  var loss: Double
  /// Nil for that of the link's current route.
  var jitter: Jitter?
}

extension LinkState {
  /// Uses the link for one path. Its line, its random stream and its counters stay those of the link.
  @inline(__always)
  mutating func on<Result>(_ path: PathFault?, _ body: (inout LinkState) -> Result) -> Result {
    guard let path else { return body(&self) }
    let usual = (travel: travel, loss: loss, jitter: draws.jitter)
    (travel, loss) = (max(.zero, travel + path.extraDelay), path.loss)
    draws.adopt(path.jitter ?? usual.jitter)
    defer {
      (travel, loss) = (usual.travel, usual.loss)
      draws.adopt(usual.jitter)
    }
    return body(&self)
  }
}

/// The link as used by ``TCPNetwork``, which does its own queueing and loss recovery.
extension LinkState {
  /// Carries segments if the link is loss-free and has sent them within `horizon`; returns when they arrive.
  @inline(__always)
  mutating func carryIfClear(wireBytes: Int, at now: Instant, horizon: TimeSpan) -> Instant? {
    guard loss == 0 else { return nil }
    var departure = now
    if bitsPerSecond > 0 {
      departure = max(now, freeAt) + sendingTime(ofBytes: wireBytes)
      guard departure - now <= min(horizon, queueSpan) else { return nil }
      freeAt = departure
    }
    counters.messages &+= 1
    counters.bytes &+= UInt64(truncatingIfNeeded: wireBytes)
    return departure + (travel + jitter(at: departure))
  }

  /// Carries segments behind those before them; returns when they arrive, or nil if they are lost.
  ///
  /// Lost segments take no capacity, as in the switch of the netns world. They have the chance of a loss of `weight` segments.
  mutating func carry(wireBytes: Int, weight: Double = 1, at now: Instant) -> Instant? {
    counters.messages &+= 1
    counters.bytes &+= UInt64(truncatingIfNeeded: wireBytes)
    if loss > 0, drawChance(loss * weight) {
      counters.lost &+= 1
      return nil
    }
    if bitsPerSecond > 0 { freeAt = max(now, freeAt) + sendingTime(ofBytes: wireBytes) }
    let departure = bitsPerSecond > 0 ? freeAt : now
    return departure + (travel + jitter(at: departure))
  }

  /// Returns true with the given probability, using the link's random stream.
  mutating func drawChance(_ probability: Double) -> Bool { draws.nextBool(probability: probability) }

  /// How many segments cross the link together and share an ack: those of one millisecond, like Linux's segmentation offload,
  /// or on a slow link up to four within five milliseconds.
  @inline(__always)
  var segmentsPerRun: Int {
    guard bitsPerSecond > 0 else { return .max }
    let bitsPerSegment = UInt64(8 * TCPSegment.wireBytes)
    return Int(max(1, bitsPerSecond / (1_000 * bitsPerSegment), min(4, bitsPerSecond / (200 * bitsPerSegment))))
  }

  /// How many full segments fit into the queue behind `queued` bytes; an idle link always accepts one.
  @inline(__always)
  func freeSegments(queued: Int, at now: Instant) -> Int {
    guard bitsPerSecond > 0 else { return .max }
    let backlog = queued + bytes(within: wait(at: now))
    return max(backlog == 0 ? 1 : 0, (queueLimit - backlog) / TCPSegment.wireBytes)
  }

  @inline(__always)
  private func bytes(within span: TimeSpan) -> Int { Int(min(Double(bitsPerSecond) / 8 * span.seconds, 1e18)) }

  @inline(__always)
  func sendingTime(ofBytes bytes: Int) -> TimeSpan {
    TimeSpan(nanoseconds: Bandwidth.nanoseconds(bytes: UInt64(clamping: bytes), bitsPerSecond: bitsPerSecond))
  }
}

/// A link's state in its Markov chain of routes.
struct RouteState: Sendable {
  /// The route in use.
  private(set) var index = 0
  /// When it ends.
  private(set) var until = Instant.distantFuture
  private var draws: RandomSource

  init(draws: RandomSource) { self.draws = draws }

  /// Starts with the first route; no routes, or a single one, never change.
  mutating func begin(_ routes: RouteClasses?, at now: Instant) {
    index = 0
    until = .distantFuture
    if let routes, routes.classes.count > 1 { until = now + hold(routes.classes[0]) }
  }

  mutating func skip(_ span: TimeSpan) {
    if until != .distantFuture { until = until - span }
  }

  mutating func advance(_ routes: RouteClasses, to now: Instant) {
    let classes = routes.classes
    while until <= now {
      index = successor(in: classes)
      until = until + hold(classes[index])
    }
  }

  /// Draws a route other than the current one, by weight.
  private mutating func successor(in classes: [RouteClass]) -> Int {
    var total = 0.0
    for other in classes.indices where other != index { total += classes[other].weight }
    var rest = draws.nextUnit() * total
    var last = index
    for other in classes.indices where other != index {
      last = other
      rest -= classes[other].weight
      if rest < 0 { break }
    }
    return last
  }

  /// Draws a route's holding time: at least a microsecond, so that time advances.
  private mutating func hold(_ route: RouteClass) -> TimeSpan {
    let nanoseconds = (Double(route.hold.nanoseconds) * draws.nextExponential()).rounded()
    return TimeSpan(nanoseconds: max(1_000, Int64(min(nanoseconds, 9e18))))
  }
}
