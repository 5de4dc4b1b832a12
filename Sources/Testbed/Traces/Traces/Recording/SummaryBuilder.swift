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
  var outages: OutageTotals
  private var leaderless = TimeSpan.zero
  /// Elections won so far.
  private(set) var elections = 0
  /// Whether any read found a value so far.
  var readsFoundValues = false

  init(_ settings: RecorderSettings, grid: CellGrid, clock: RunClock) {
    self.clock = clock
    outages = OutageTotals(sites: grid.sites.count, aftermath: settings.outageAftermath, clock: clock)
    errors = clock.isSampled ? ErrorEstimator(settings, clock: clock) : nil
    weights = settings.weights
    warmup = .zero + settings.warmup
    latencies = [LatencyCell](repeating: LatencyCell(), count: grid.count)
    outcomes = [OutcomeCell](repeating: OutcomeCell(), count: grid.count)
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
    guard intended >= warmup else { return }
    let weight = count * clock.weight(at: intended)
    latencies[cell].shed += weight
    errors?.recordShed(weight: weight)
  }

  mutating func countElection(weight: Int) { elections += weight }

  mutating func addLeaderless(from start: Instant, to end: Instant) {
    let start = max(start, warmup)
    if end > start { leaderless = leaderless + (clock.weighted(end) - clock.weighted(start)) }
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
    let unavailable = outages.overall(after: warmup)
    var summary = Summary(
      start: clock.run(warmup), loadEnd: clock.run(loadEnd), end: clock.run(end), lines: lines, elections: elections,
      leaderless: leaderless, readsUnavailable: unavailable.reads, writesUnavailable: unavailable.writes,
      unavailable: unavailable.any, late: late, readsFoundValues: readsFoundValues, stragglers: stragglers)
    (summary.weights, summary.sites) = (weights, outages.sites(grid.sites, after: warmup))
    if var estimates = errors?.estimates(
      measured: summary.measured, outages: outages.intervals(after: warmup), end: end)
    {
      estimates[.cost] = cost
      summary.sampling = estimates.reduce(into: .init(simulated: end - .zero)) { $0.add($1.value, of: $1.key) }
    }
    return summary
  }
}
