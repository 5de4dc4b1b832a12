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
  }

  private let warmup: Instant
  private var groups: [Int: Group] = [:]
  private var totals: Summary.Tolerance?
  /// The time up to which the totals are complete.
  private var reached = Instant.zero

  init(warmup: TimeSpan) { self.warmup = .zero + warmup }

  /// Returns the row, if the figure or the voters behind it have changed.
  mutating func record(_ figure: FaultTolerance, group: Int, names: NameTable, at now: Instant) -> ToleranceRow? {
    let (old, absent) = (groups[group], figure.ineffective.map { names.node($0) })
    var row = ToleranceRow(
      at: old?.row.at ?? now, group: names.group(group), voters: figure.voters.count,
      effective: figure.voters.count - absent.count, tolerance: figure.failures,
      ineffective: absent.isEmpty ? nil : absent.joined(separator: " "))
    guard row != old?.row else { return nil }
    row.at = now.inMicroseconds
    advance(to: row.at)
    let absences = absent.map { node in old?.absences.first { $0.node == node } ?? (node, row.at) }
    let noQuorumSince = row.tolerance == nil ? old?.noQuorumSince ?? row.at : nil
    groups[group] = row.voters == 0 ? nil : Group(row: row, absences: absences, noQuorumSince: noQuorumSince)
    return row
  }

  /// Nil if no group had a figure after the warm-up.
  mutating func finish(at loadEnd: Instant) -> Summary.Tolerance? {
    advance(to: loadEnd)
    return totals
  }

  /// The groups that end without a quorum, or with less tolerance than their voters should give.
  func remarks(loadEnd: Instant) -> [Remark] {
    let remarks = groups.sorted { $0.key < $1.key }.compactMap { _, group -> Remark? in
      if let since = group.noQuorumSince, loadEnd - since >= Self.notable {
        let voters = group.absences.map(\.node)
        return Remark(
          .quorumLost, ["group": group.row.group, "duration_s": (loadEnd - since).seconds, "voters": voters])
      }
      let lasting = group.absences.filter { loadEnd - $0.since >= Self.notable }
      let full = Quorum.tolerance(of: group.row.voters, healthy: group.row.voters)
      guard let since = lasting.map(\.since).max(), group.row.tolerance ?? 0 < full else { return nil }
      return Remark(
        .toleranceReduced,
        [
          "voters": lasting.map(\.node), "count": lasting.count, "group": group.row.group,
          "duration_s": (loadEnd - since).seconds, "tolerance": group.row.tolerance ?? 0, "full_tolerance": full,
        ])
    }
    // One machine can carry voters of hundreds of groups.
    return [Remark.Kind.quorumLost, .toleranceReduced].compactMap { kind in remarks.first { $0.is(kind) } }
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
