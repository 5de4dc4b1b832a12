/// Holt's linear smoothing of a noisy load, which follows a sudden rise immediately.
struct LoadForecast {
  private static let (levelWeight, trendWeight, errorWeight) = (0.5, 0.2, 0.15)
  /// A rise of more than this many mean errors is a surge, not noise.
  private static let surge = 3.0

  private var level: Double?
  /// Per epoch.
  private var trend = 0.0
  /// The mean error of a forecast one epoch ahead, relative to the load.
  private var error = 0.08

  mutating func observe(_ value: Double) {
    guard let before = level else { return level = value }
    let expected = max(0, before + trend)
    let surprise = (value - expected) / max(value, expected, 1e-9)
    if surprise > Self.surge * error {
      (level, trend) = (value, value - before)
    } else {
      let next = expected + Self.levelWeight * (value - expected)
      // A surge that has ended must not be extrapolated for long.
      let weight = -surprise > error ? 2 * Self.trendWeight : Self.trendWeight
      (level, trend) = (next, trend + weight * (next - before - trend))
    }
    error += Self.errorWeight * (min(abs(surprise), Self.surge * error) - error)
    error = max(error, 0.01)
  }

  /// The highest load expected from the next epoch until `epochs` after the middle of the last one, plus `margin` mean errors.
  func peak(within epochs: Double, margin: Double) -> Double {
    max(0, (level ?? 0) + trend * (trend > 0 ? epochs : 0.5)) * (1 + margin * error)
  }
}
