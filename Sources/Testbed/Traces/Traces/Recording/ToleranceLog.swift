import Raft

/// The fault tolerance of all groups over time, on the run's clock.
struct ToleranceLog: Sendable {
  /// A voter that was missing for less at the end may just be restarting.
  private static let notable = TimeSpan.seconds(10)

  private struct Group: Sendable {
    var row: ToleranceRow
    /// The voters that are ineffective now, and since when.
    var absences: [(node: String, since: Instant)]
    var noQuorumSince: Instant?
    /// The tolerance if all voters were effective.
    var greatest: Int
  }

  private let warmup: Instant
  private var groups: [Int: Group] = [:]
  private var totals: Summary.Tolerance?
  /// The time up to which the totals are complete.
  private var reached = Instant.zero

  init(warmup: TimeSpan) { self.warmup = .zero + warmup }

  /// Returns the row, if the figure or the voters behind it have changed. A loss of the quorum is dated back by the `delay`
  /// with which it was noticed, but not to before another row.
  mutating func record(
    _ figure: FaultTolerance, group: Int, names: NameTable, at now: Instant, noticedAfter delay: TimeSpan
  ) -> ToleranceRow? {
    let (old, absent) = (groups[group], figure.ineffective.map { names.node($0) })
    var row = ToleranceRow(
      at: old?.row.at ?? now, group: names.group(group), voters: figure.voters.count,
      effective: figure.voters.count - absent.count, tolerance: figure.failures,
      ineffective: absent.isEmpty ? nil : absent.joined(separator: " "))
    guard row != old?.row else { return nil }
    row.at = max(reached, old?.noQuorumSince == nil ? now - delay : now).inMicroseconds
    advance(to: row.at)
    let absences = absent.map { node in old?.absences.first { $0.node == node } ?? (node, row.at) }
    let noQuorumSince = row.tolerance == nil ? old?.noQuorumSince ?? row.at : nil
    groups[group] =
      row.voters == 0
      ? nil : Group(row: row, absences: absences, noQuorumSince: noQuorumSince, greatest: figure.greatest)
    return row
  }

  /// Nil if no group had a figure after the warm-up.
  mutating func finish(at loadEnd: Instant) -> Summary.Tolerance? {
    advance(to: loadEnd)
    totals?.endsWithoutQuorum = groups.values.contains { $0.noQuorumSince != nil }
    return totals
  }

  /// One for the groups that end without a quorum, and one for those that have lost half of their tolerance or more.
  func remarks(loadEnd: Instant) -> [Remark] {
    let all = groups.sorted { $0.key < $1.key }.map(\.value)
    func isLasting(_ since: Instant?) -> Bool { since.map { loadEnd - $0 >= Self.notable } ?? false }
    let lost = all.filter { $0.noQuorumSince != nil }
    let reduced = all.filter { group in
      group.noQuorumSince == nil && group.absences.contains { isLasting($0.since) } && group.greatest > 0
        && 2 * (group.row.tolerance ?? 0) <= group.greatest
    }
    var remarks: [Remark] = []
    if let since = lost.compactMap(\.noQuorumSince).max() {
      let voters = lost.flatMap(\.absences).map(\.node)
      remarks.append(
        Remark(
          .quorumLost, ["groups": lost.map(\.row.group), "duration_s": (loadEnd - since).seconds, "voters": voters]))
    }
    let absences = reduced.flatMap(\.absences)
    guard let since = absences.map(\.since).max(),
      let weakest = reduced.min(by: { $0.row.tolerance ?? 0 < $1.row.tolerance ?? 0 })
    else { return remarks }
    let remark = Remark(
      .toleranceReduced,
      [
        "voters": absences.map(\.node), "count": absences.count, "groups": reduced.map(\.row.group),
        "duration_s": (loadEnd - since).seconds, "tolerance": weakest.row.tolerance ?? 0,
        "full_tolerance": weakest.greatest,
      ])
    return remarks + [remark]
  }

  private mutating func advance(to now: Instant) {
    defer { reached = max(reached, now) }
    let span = now - max(reached, warmup)
    guard span > .zero, let least = groups.values.map({ $0.row.tolerance ?? -1 }).min() else { return }
    let current = max(0, least)
    var sums = totals ?? Summary.Tolerance(lowest: current, final: current, noSpare: .zero, noQuorum: .zero)
    (sums.lowest, sums.final) = (min(sums.lowest, current), current)
    if least <= 0 { sums.noSpare = sums.noSpare + span }
    if least < 0 { sums.noQuorum = sums.noQuorum + span }
    totals = sums
  }
}
