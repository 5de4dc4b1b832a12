import Raft

/// Deals a site's bundles to groups by smooth weighted round-robin.
///
/// Drawing each bundle's group at random would give a group's load k times its variance, and k times its queues.
struct GroupRotation: Sendable {
  /// By phase.
  private let shares: [GroupShares]
  /// By group: the part of its next bundle that has arrived.
  private var readCredits: [Double]
  private var writeCredits: [Double]

  /// Nil without shares, as in a run with one group.
  init?(_ shares: [GroupShares], random: inout RandomSource) {
    guard let first = shares.first else { return nil }
    self.shares = shares
    // Random, so that sites do not all turn to one group at the same time.
    readCredits = (0..<max(first.reads.count, first.writes.count)).map { _ in random.nextUnit() }
    writeCredits = readCredits.map { _ in random.nextUnit() }
  }

  mutating func next(phase: Int, isRead: Bool) -> GroupID {
    isRead ? Self.next(shares[phase].reads, &readCredits) : Self.next(shares[phase].writes, &writeCredits)
  }

  private static func next(_ shares: [Double], _ credits: inout [Double]) -> GroupID {
    var (best, highest) = (0, -Double.infinity)
    for group in shares.indices where shares[group] > 0 {
      credits[group] += shares[group]
      if credits[group] > highest { (best, highest) = (group, credits[group]) }
    }
    credits[best] -= 1
    return GroupID(UInt16(best))
  }
}
