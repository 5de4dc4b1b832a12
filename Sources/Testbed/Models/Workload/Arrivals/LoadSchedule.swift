import Raft

/// When a site's operations begin: its phases, the end of its load, the arrivals of an open loop and the pauses of a closed one.
struct LoadSchedule: Sendable {
  let phases: [LoadPhase]
  let isWeighted: Bool
  /// See ``OperationWeights/readAtMember``.
  let largestReadAtMember: Int
  /// The current phase; nil before the first.
  private(set) var phase: Int?
  /// The time from which no new operations start.
  private(set) var end = Instant.distantFuture
  private(set) var nextArrival = Instant.distantFuture

  /// When a command last succeeded.
  var lastSuccess = Instant.zero

  private let place: SitePlace
  private let duration: TimeSpan?
  /// When the run began; nil before that.
  private var origin: Instant?
  private var arrivals = ArrivalClock(.poisson(rate: 0), phaseStart: .zero, place: SitePlace(index: 0, of: 1))
  /// Takes the place of `arrivals` in a weighted run.
  private var bundles: BundleArrivals?
  private var sizing: BundleSizing
  private var random: RandomSource

  init(_ phases: [LoadPhase], place: SitePlace, duration: TimeSpan?, weights: OperationWeights, random: RandomSource) {
    self.phases = phases
    self.place = place
    self.duration = duration
    self.random = random
    isWeighted = weights.isWeighted
    largestReadAtMember = weights.readAtMember
    sizing = BundleSizing(weights)
  }

  // These are inlined, because a call to a getter would copy the schedule.

  @inline(__always) var hasStarted: Bool { origin != nil }
  @inline(__always) private var nextPhase: Int { phase.map { $0 + 1 } ?? 0 }

  @inline(__always)
  var nextPhaseStart: Instant {
    guard let origin, nextPhase < phases.count else { return .distantFuture }
    let start = origin + phases[nextPhase].start
    return start < end ? start : .distantFuture
  }

  /// How many sessions, from the first on, are owned by closed loops.
  @inline(__always)
  var loops: Int {
    guard let phase, case .closed(let clients, _) = phases[phase].arrival else { return 0 }
    return clients
  }

  /// How many operations the next arrival stands for.
  @inline(__always) var nextWeight: Int { bundles?.weight ?? 1 }
  /// Whether it is a bundle of reads.
  @inline(__always) var isReadBundleNext: Bool { bundles?.isRead == true }

  // MARK: Phases

  mutating func start(at now: Instant) {
    origin = now
    if let duration { end = min(end, now + duration) }
  }

  mutating func stop(at now: Instant) {
    end = min(end, now)
    if nextArrival >= end { nextArrival = .distantFuture }
  }

  /// Enters the next phase, and returns its start.
  mutating func enterNextPhase(at now: Instant) -> Instant {
    let start = nextPhaseStart
    // A step in the load starts TCP's slow start.
    _ = sizing.refine(for: BundleSizing.recovery, at: now)
    enter(nextPhase, start: start, resumed: nil)
    return start
  }

  /// Moves forward without generating the arrivals in between, and returns whether that reaches another phase.
  mutating func skip(_ span: TimeSpan, at now: Instant) -> Bool {
    guard let before = origin else { return false }
    let origin = before - span
    self.origin = origin
    if end != .distantFuture { end = end - span }
    if let reached = phases.indices[nextPhase...].last(where: { origin + phases[$0].start <= now }) {
      enter(reached, start: origin + phases[reached].start, resumed: now)
      return true
    }
    if bundles?.skip(span, at: now) ?? arrivals.skip(span, at: now) { drawNextArrival(after: now) }
    if nextArrival >= nextPhaseStart { nextArrival = .distantFuture }
    return false
  }

  private mutating func enter(_ number: Int, start: Instant, resumed: Instant?) {
    phase = number
    if isWeighted {
      bundles = BundleArrivals(phases[number], phaseStart: start, resumed: resumed, place: place)
    } else {
      arrivals = ArrivalClock(phases[number].arrival, phaseStart: start, resumed: resumed, place: place)
    }
    drawNextArrival(after: resumed ?? start)
  }

  // MARK: Open loops

  mutating func drawNextArrival(after last: Instant) {
    nextArrival = bundles?.next(after: last, sizing, &random) ?? arrivals.next(after: last, &random)
    if nextArrival >= min(end, nextPhaseStart) { nextArrival = .distantFuture }
  }

  /// A retry may be part of a failover, unless nothing has succeeded for long.
  mutating func recordRetry(at now: Instant) {
    if now - lastSuccess < BundleSizing.longestFailover { refineBundles(at: now) }
  }

  /// Uses smaller bundles for a while; see ``BundleSizing``.
  @inline(never)
  mutating func refineBundles(for span: TimeSpan = BundleSizing.recovery, at now: Instant) {
    if sizing.refine(for: span, at: now) { resizeBundles(at: now) }
  }

  mutating func suspendBundles(_ isSuspended: Bool, at now: Instant) {
    if exchange(&sizing.isSuspended, with: isSuspended) != isSuspended { resizeBundles(at: now) }
  }

  private mutating func resizeBundles(at now: Instant) {
    guard bundles != nil else { return }
    bundles?.restart(at: now)
    drawNextArrival(after: now)
  }

  // MARK: Closed loops

  /// When a loop begins in a phase that began at `start`. Loops are spread over one think time.
  mutating func drawLoopStart(after start: Instant) -> Instant {
    guard let phase, case .closed(_, let think) = phases[phase].arrival else { return start }
    let mean = think + phases[phase].thinkJitter
    return mean > .zero ? start + .nanoseconds(Int64(random.next(below: UInt64(mean.nanoseconds)))) : start
  }

  /// When a loop whose operation has just ended begins its next.
  @inline(__always)
  mutating func drawEndOfThinking(at now: Instant) -> Instant {
    guard let phase, case .closed(_, let think) = phases[phase].arrival else { return now }
    let jitter = phases[phase].thinkJitter
    return jitter > .zero ? (now + think).addingExponential(jitter, &random) : now + think
  }
}
