/// The retry rule for every leadership transfer, automatic or requested.
///
/// An attempt blocks writes and membership changes until the leader aborts it, so the next one waits, unless the leader could
/// apply none anyway. It goes to a voter that was tried less often, if there is a choice.
package struct TransferAttempts: Sendable {
  private var counts: [NodeID: Int] = [:]
  private var next = Instant(nanoseconds: .min)

  package init() {}

  /// The time between the starts of two attempts.
  package static func interval(_ settings: Settings) -> TimeSpan { settings.timeouts.transferRetry }

  package var count: Int { counts.values.reduce(0, +) }

  package func isDue(at now: Instant) -> Bool { now >= next }

  package func count(of target: NodeID) -> Int { counts[target] ?? 0 }

  package mutating func record(_ target: NodeID, _ settings: Settings, at now: Instant) {
    counts[target, default: 0] += 1
    next = now + Self.interval(settings)
  }
}
