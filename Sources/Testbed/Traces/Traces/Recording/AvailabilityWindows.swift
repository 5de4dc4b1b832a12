import Raft

/// Outcomes of a window, a site and a kind.
struct OutcomeCell: Hashable, Sendable {
  var ok = 0
  var failed = 0
  var unknown = 0
  /// How many of the successes met the SLO.
  var good = 0
  /// How many simulated operations the successes are; counted only for the summary.
  var samples = 0

  mutating func add(_ other: OutcomeCell) {
    ok += other.ok
    failed += other.failed
    unknown += other.unknown
    good += other.good
    samples += other.samples
  }

  @inline(__always)
  mutating func count(_ outcome: OutcomeWord, isGood: Bool, weight: Int) {
    switch outcome {
    case .ok: ok += weight
    case .failed: failed += weight
    case .unknown: unknown += weight
    }
    if isGood { good += weight }
  }
}

/// The windows of intended starts in which operations may still end.
struct AvailabilityWindows: Sendable {
  private struct Window: Sendable {
    var start: Instant
    var end: Instant
    var cells: [OutcomeCell]
  }

  private let plan: WindowPlan
  private let horizon: TimeSpan
  private let empty: [OutcomeCell]
  /// In order, and never empty.
  private var windows: [Window]
  /// Operations that ended after their window was written; they are counted in the oldest open one.
  private(set) var late = 0
  /// When the oldest window becomes final.
  private(set) var due: Instant

  init(_ plan: WindowPlan, horizon: TimeSpan, cells: Int) {
    self.plan = plan
    self.horizon = horizon
    empty = [OutcomeCell](repeating: OutcomeCell(), count: cells)
    windows = [Window(start: .zero, end: plan.end(after: .zero), cells: empty)]
    due = windows[0].end + horizon
  }

  @inline(__always)
  mutating func record(_ outcome: OutcomeWord, intended: Instant, cell: Int, isGood: Bool, count: Int) {
    while windows[windows.count - 1].end <= intended { grow() }
    var index = windows.count - 1
    while index > 0, intended < windows[index].start { index -= 1 }
    if index == 0, max(intended, .zero) < windows[0].start { late += count }
    windows[index].cells[cell].count(outcome, isGood: isGood, weight: count)
  }

  @inline(never)
  private mutating func grow() {
    let start = windows[windows.count - 1].end
    windows.append(Window(start: start, end: plan.end(after: start), cells: empty))
  }

  /// Recomputes the end of the newest window, since a steady window may begin before it.
  mutating func replan() {
    windows[windows.count - 1].end = plan.end(after: windows[windows.count - 1].start)
    due = windows[0].end + horizon
  }

  /// Writes the oldest window, which ends at `end` when that is given.
  mutating func close(at end: Instant? = nil, grid: CellGrid, into rows: inout [AvailabilityRow]) {
    if windows.count == 1 { grow() }
    let window = windows.removeFirst()
    let weight = plan.clock.weight(at: window.start)
    grid.forEachRow(window.cells, empty: OutcomeCell(), sum: { $0.add($1) }) { site, operation, cell in
      let offered = cell.ok + cell.failed + cell.unknown
      var row = AvailabilityRow(
        start: window.start, end: end ?? window.end, site: site, operation: operation, ok: cell.ok, failed: cell.failed,
        unknown: cell.unknown, withinSLO: Ratio(Int64(cell.good), of: Int64(offered)))
      row.weight = weight
      rows.append(row)
    }
    due = windows[0].end + horizon
  }

  /// Writes the last windows of a run that ends at `end`; what was meant to start at the end belongs to the last one.
  mutating func finish(at end: Instant, grid: CellGrid, into rows: inout [AvailabilityRow]) {
    guard windows[0].start < end else { return }
    while windows[0].end < end { close(grid: grid, into: &rows) }
    while windows.count > 1 {
      let beyond = windows.removeLast().cells
      for cell in beyond.indices { windows[0].cells[cell].add(beyond[cell]) }
    }
    close(at: end, grid: grid, into: &rows)
  }
}
