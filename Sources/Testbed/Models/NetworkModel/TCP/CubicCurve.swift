import Raft

/// The window growth of CUBIC in congestion avoidance (RFC 9438, section 4), in segments and seconds.
struct CubicCurve {
  /// The multiplicative decrease factor.
  static var beta: Double { 0.7 }
  /// The constant `C`.
  private static var scale: Double { 0.4 }

  /// `W_max`, `cwnd_prior`, `W_est` and `K`.
  private var plateau = 0.0
  private var priorWindow = 0.0
  private var renoWindow = 0.0
  private var secondsToPlateau = 0.0
  /// The time spent in this epoch of congestion avoidance; nil until it starts.
  private var elapsed: TimeSpan?
  private var lastGrowth = Instant.zero

  /// Records a loss at a window of this size, with fast convergence (4.7).
  mutating func recordLoss(window: Double) {
    plateau = window < plateau ? window * (1 + Self.beta) / 2 : window
    priorWindow = window
    elapsed = nil
  }

  /// After a timeout the next epoch starts on the plateau (4.8).
  mutating func recordTimeout() { (plateau, elapsed) = (0, nil) }

  /// Ends the epoch because the window shrank without a loss.
  mutating func endEpoch() { elapsed = nil }

  /// How many segments the window grows by when `acknowledged` segments are acknowledged.
  mutating func increase(window: Double, acknowledged: Int, roundTrip: TimeSpan, at now: Instant) -> Double {
    if elapsed == nil {
      plateau = max(plateau, window)
      secondsToPlateau = cubeRoot((plateau - window) / Self.scale)
      (renoWindow, lastGrowth) = (window, now)
    }
    // A sender that fills its window gets an ack in every round trip. Longer gaps are application-limited and do not count (5.8).
    let time = (elapsed ?? .zero) + min(now - lastGrowth, roundTrip)
    (elapsed, lastGrowth) = (time, now)
    let share = Double(acknowledged) / window
    renoWindow += share * (renoWindow >= priorWindow ? 1 : 3 * (1 - Self.beta) / (1 + Self.beta))
    if size(after: time) < renoWindow { return max(0, renoWindow - window) }
    return share * (min(max(size(after: time + roundTrip), window), 1.5 * window) - window)
  }

  private func size(after time: TimeSpan) -> Double {
    let offset = time.seconds - secondsToPlateau
    return Self.scale * offset * offset * offset + plateau
  }
}
