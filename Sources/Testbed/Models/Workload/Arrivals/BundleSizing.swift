import Raft

/// How large a site's bundles may be at present.
///
/// TCP's slow start counts segments, and a large bundle skips its steps. So bundles are fine while clients fail over or retry, and
/// coarse otherwise.
struct BundleSizing: Sendable {
  struct Limit: Sendable {
    var largest: Int
    var gap: TimeSpan

    static let single = Limit(largest: 1, gap: .zero)

    /// The weight at a rate per second.
    func weight(at rate: Double) -> Int { Int(min(Double(largest), max(1, rate * gap.seconds))) }
  }

  /// How long bundles stay fine after the last sign of trouble: the slow start of a wide-area connection.
  static var recovery: TimeSpan { .seconds(1) }
  /// After this long without a success, retries belong to a lasting outage.
  static var longestFailover: TimeSpan { .seconds(5) }
  /// The fine bundles of a site and kind within the resolution.
  private static var finePerResolution: Int64 { 8 }

  private let weights: OperationWeights
  private var fineUntil = Instant.zero
  /// Whether each operation is simulated.
  var isSuspended = false

  init(_ weights: OperationWeights) { self.weights = weights }

  func limit(isRead: Bool, at now: Instant) -> Limit {
    guard !isSuspended else { return .single }
    let gap = isRead ? weights.gaps.read : weights.gaps.write
    return Limit(
      largest: isRead ? weights.read : weights.write,
      gap: now < fineUntil ? min(gap, weights.resolution / Self.finePerResolution) : gap)
  }

  /// Keeps bundles fine for a while, and returns whether they were coarse.
  mutating func refine(for span: TimeSpan, at now: Instant) -> Bool {
    exchange(&fineUntil, with: max(fineUntil, now + span)) <= now
  }
}
