import Raft

/// Gathers the summary while the run goes on.
struct SummaryBuilder: Sendable {
  private let clock: RunClock
  /// The end of the warm-up in simulated time; it moves with each skip before it.
  var warmup: Instant
  /// Nil unless the run is sampled.
  private var randomGroups: RandomGroups?
  private var latencies: [LatencyCell]
  private var outcomes: [OutcomeCell]
  private var outages: [OutageKind: [OutageDetector.Interval]] = [:]
  private var leaderless = TimeSpan.zero
  /// Elections won so far.
  private(set) var elections = 0
  /// Whether any read found a value so far.
  var readsFoundValues = false

  init(warmup: TimeSpan, cells: Int, clock: RunClock) {
    self.clock = clock
    randomGroups = clock.isSampled ? RandomGroups() : nil
    self.warmup = .zero + warmup
    latencies = [LatencyCell](repeating: LatencyCell(), count: cells)
    outcomes = [OutcomeCell](repeating: OutcomeCell(), count: cells)
  }

  @inline(__always)
  mutating func record(
    _ outcome: OutcomeWord, intended: Instant, latency: TimeSpan, cell: Int, isRead: Bool, isGood: Bool
  ) {
    guard intended >= warmup else { return }
    let window = clock.window(at: intended)
    outcomes[cell].count(outcome, isGood: isGood, weight: window?.weight ?? 1)
    if outcome == .ok { latencies[cell].latencies.record(latency, weight: window?.weight ?? 1) }
    randomGroups?.record(
      intended: intended, in: window, latency: outcome == .ok ? latency : nil, isRead: isRead, isGood: isGood)
  }

  /// Counts a failed operation as shed too.
  mutating func recordShed(intended: Instant, cell: Int) {
    if intended >= warmup { latencies[cell].shed += clock.weight(at: intended) }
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
            shed: cell.latency.shed))
      })
    let reads = outages[.read] ?? []
    let writes = outages[.write] ?? []
    var summary = Summary(
      start: clock.run(warmup), loadEnd: clock.run(loadEnd), end: clock.run(end), lines: lines, elections: elections,
      leaderless: leaderless, readsUnavailable: covered(reads), writesUnavailable: covered(writes),
      unavailable: covered(reads + writes), late: late, readsFoundValues: readsFoundValues, stragglers: stragglers)
    if let randomGroups {
      let errors = randomGroups.standardErrors(measured: summary.measured, outages: union(reads + writes), clock: clock)
      summary.sampling = Summary.Sampling(
        simulated: end - .zero, standardErrors: errors.mapValues { Int64(min($0 * 1e6, 9e18).rounded()) })
    }
    return summary
  }

  /// The weighted time that intervals cover after the warm-up, each moment counted once.
  private func covered(_ intervals: [OutageDetector.Interval]) -> TimeSpan {
    union(intervals).reduce(.zero) { $0 + (clock.weighted($1.end) - clock.weighted($1.start)) }
  }

  /// What intervals cover after the warm-up, in pieces that do not overlap.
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
