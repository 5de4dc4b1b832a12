import Raft

/// Accumulates the run's summary, including goodput and latency, while the run is in progress.
struct SummaryBuilder: Sendable {
  private let clock: RunClock
  /// The end of the warm-up in simulated time; it moves with each skip before it.
  var warmup: Instant
  /// Nil unless the run is sampled.
  private(set) var errors: ErrorEstimator?
  /// Nil unless the run is sampled and billed.
  var cost: Estimate?
  private let weights: Summary.Weights?
  private var latencies: [LatencyCell]
  private var outcomes: [OutcomeCell]
  private var outages: [OutageKind: [OutageDetector.Interval]] = [:]
  private var leaderless = TimeSpan.zero
  /// Elections won so far.
  private(set) var elections = 0
  /// Whether any read found a value so far.
  var readsFoundValues = false

  init(_ settings: RecorderSettings, cells: Int, clock: RunClock) {
    self.clock = clock
    errors = clock.isSampled ? ErrorEstimator(settings, clock: clock) : nil
    weights = settings.weights
    warmup = .zero + settings.warmup
    latencies = [LatencyCell](repeating: LatencyCell(), count: cells)
    outcomes = [OutcomeCell](repeating: OutcomeCell(), count: cells)
  }

  @inline(__always)
  mutating func record(
    _ outcome: OutcomeWord, intended: Instant, latency: TimeSpan, cell: Int, isRead: Bool, isGood: Bool, count: Int
  ) {
    guard intended >= warmup else { return }
    let window = clock.window(at: intended)
    let weight = count * (window?.weight ?? 1)
    outcomes[cell].count(outcome, isGood: isGood, weight: weight)
    if outcome == .ok {
      latencies[cell].latencies.record(latency, weight: weight)
      outcomes[cell].samples += 1
    }
    errors?.record(
      group: RandomGroups.index(at: intended, in: window), weight: weight, latency: outcome == .ok ? latency : nil,
      isRead: isRead, isGood: isGood)
  }

  /// Counts a failed operation as shed too.
  mutating func recordShed(intended: Instant, cell: Int, count: Int) {
    if intended >= warmup { latencies[cell].shed += count * clock.weight(at: intended) }
  }

  mutating func countElection(weight: Int) { elections += weight }

  mutating func addLeaderless(from start: Instant, to end: Instant) {
    let start = max(start, warmup)
    if end > start { leaderless = leaderless + (clock.weighted(end) - clock.weighted(start)) }
  }

  mutating func add(_ outage: OutageDetector.Interval, kind: OutageKind) {
    outages[kind, default: []].append(outage)
  }

  func summary(
    loadEnd: Instant, end: Instant, grid: CellGrid, late: Int, stragglers: [Summary.Straggler]
  ) -> Summary {
    var lines: [Summary.Line] = []
    let cells = zip(outcomes, latencies).map { (outcome: $0, latency: $1) }
    grid.forEachRow(
      cells, empty: (OutcomeCell(), LatencyCell()),
      sum: {
        $0.outcome.add($1.outcome)
        $0.latency.add($1.latency)
      },
      { site, operation, cell in
        lines.append(
          Summary.Line(
            site: site, operation: operation, ok: cell.outcome.ok, failed: cell.outcome.failed,
            unknown: cell.outcome.unknown, good: cell.outcome.good, latencies: cell.latency.latencies.row,
            shed: cell.latency.shed, samples: weights == nil ? nil : cell.outcome.samples))
      })
    let reads = outages[.read] ?? []
    let writes = outages[.write] ?? []
    var summary = Summary(
      start: clock.run(warmup), loadEnd: clock.run(loadEnd), end: clock.run(end), lines: lines, elections: elections,
      leaderless: leaderless, readsUnavailable: covered(reads), writesUnavailable: covered(writes),
      unavailable: covered(reads + writes), late: late, readsFoundValues: readsFoundValues, stragglers: stragglers)
    summary.weights = weights
    if var estimates = errors?.estimates(measured: summary.measured, outages: union(reads + writes), end: end) {
      estimates[.cost] = cost
      summary.sampling = estimates.reduce(into: .init(simulated: end - .zero)) { $0.add($1.value, of: $1.key) }
    }
    return summary
  }

  /// The weighted time that intervals cover after the warm-up, each moment counted once.
  private func covered(_ intervals: [OutageDetector.Interval]) -> TimeSpan {
    union(intervals).reduce(.zero) { $0 + (clock.weighted($1.end) - clock.weighted($1.start)) }
  }

  /// The union of the intervals after the warm-up, as disjoint intervals.
  private func union(_ intervals: [OutageDetector.Interval]) -> [OutageDetector.Interval] {
    var pieces: [OutageDetector.Interval] = []
    var reached = warmup
    for interval in intervals.sorted(by: { ($0.start, $0.end) < ($1.start, $1.end) }) where interval.end > reached {
      pieces.append(OutageDetector.Interval(start: max(interval.start, reached), end: interval.end))
      reached = interval.end
    }
    return pieces
  }
}
