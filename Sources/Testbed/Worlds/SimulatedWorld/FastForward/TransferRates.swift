import Raft
import RaftExperimentEngine
import RaftSimulation

/// Follows the snapshots that are on their way. One that arrives at a constant rate is part of a steady state.
struct TransferRates {
  /// The rates of two batches agree if they differ by at most this share.
  private static let tolerance = 0.2
  /// A segment ends well before a transfer would, since its rate varies.
  private static let shareOfRemainder = 0.8
  /// A rate is trusted for this many times as long as it has been watched: a congestion window can grow for minutes.
  private static let extrapolation: Int64 = 10

  private var transfers: [SnapshotProgress] = []
  private var since = Instant.zero
  private var measuredAt = Instant.zero
  /// In bytes per second, for each transfer; nil before the end of the first batch.
  private var rates: [Double]?
  private var areRatesSteady = false

  /// Returns whether the transfers are the same as at the last call.
  mutating func follow(_ current: [SnapshotProgress], at now: Instant) -> Bool {
    if current.elementsEqual(transfers, by: { $0.node == $1.node && $0.snapshot == $1.snapshot }) { return true }
    self = TransferRates()
    (transfers, since, measuredAt) = (current, now, now)
    return false
  }

  /// `current` must have been followed.
  mutating func closeBatch(_ current: [SnapshotProgress], at now: Instant) {
    guard now > measuredAt else { return }
    let latest = zip(current, transfers).map { Double($0.sent - $1.sent) / (now - measuredAt).seconds }
    areRatesSteady = rates.map { zip($0, latest).allSatisfy { abs($0 - $1) < Self.tolerance * max($0, $1) } } ?? false
    (transfers, rates, measuredAt) = (current, latest, now)
  }

  /// For how long the transfers will go on as they are; nil if there are none.
  func horizon(of current: [SnapshotProgress], at now: Instant) -> TimeSpan? {
    guard !current.isEmpty else { return nil }
    guard areRatesSteady, let rates else { return .zero }
    return zip(current, rates).reduce((now - since) * Self.extrapolation) { horizon, transfer in
      TimeSpan(seconds: min(horizon.seconds, Self.shareOfRemainder * Double(transfer.0.remaining) / transfer.1))
    }
  }
}
