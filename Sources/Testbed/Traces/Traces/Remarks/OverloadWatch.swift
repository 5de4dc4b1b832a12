import Raft

/// Finds out from a weighted run's rows whether overload made it miss its SLO. The resolution bounds the error only below saturation.
struct OverloadWatch: Sendable {
  private static let saturation = 0.95
  /// Fewer misses reach no percentile that a run reports.
  private static let leastShare = 0.001

  /// The windows in which a node's CPU or NIC was saturated, by their start.
  private var saturated: Set<Instant> = []
  private var misses: [(start: Instant, count: Double)] = []

  mutating func add(_ rows: TraceRows, warmup: Instant) {
    for row in rows.traffic where max(row.cpuBusy?.value ?? 0, row.nicBusy?.value ?? 0) >= Self.saturation {
      saturated.insert(row.start)
    }
    for row in rows.availability where row.site == CellGrid.all && row.operation == CellGrid.all && row.end > warmup {
      guard let share = row.withinSLO?.value, share < 1 else { continue }
      misses.append((row.start, (1 - share) * Double(row.offered * row.weight)))
    }
  }

  func remarks(on summary: Summary) -> [Remark] {
    guard summary.weights != nil, let total = summary.total, total.offered > 0 else { return [] }
    let atNodes = misses.reduce(0) { $0 + (saturated.contains($1.start) ? $1.count : 0) }
    // A saturated link shows in no node's row, but makes clients shed load.
    let shed = summary.sites.allSatisfy { $0.unavailable.any == .zero } ? total.shed ?? 0 : 0
    let share = min(max(atNodes, Double(shed)), Double(total.offered - total.good)) / Double(total.offered)
    return share >= Self.leastShare ? [Remark(.weightsUnderOverload, ["missed_percent": 100 * share])] : []
  }
}
