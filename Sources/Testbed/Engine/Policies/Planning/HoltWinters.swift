/// Additive Holt-Winters smoothing: a level, a trend and a season of fixed length (Winters 1960).
///
/// The first season is only collected: its mean is the initial level, its deviations are the initial seasonal terms,
/// and the trend starts at 0. Until then a forecast repeats the last value. Uses only the four basic arithmetic
/// operations.
package struct HoltWinters: Hashable, Sendable {
  /// Weights and the length of the season.
  package struct Settings: Hashable, Sendable {
    /// The weight of the newest value in the level, in 0 ... 1.
    package var alpha: Double
    /// The weight of the newest step in the trend, in 0 ... 1.
    package var beta: Double
    /// The weight of the newest deviation in the season, in 0 ... 1.
    package var gamma: Double
    /// The season length in epochs, at least 1.
    package var season: Int

    /// With one-hour epochs, the default season is one day.
    package init(alpha: Double = 0.3, beta: Double = 0.05, gamma: Double = 0.3, season: Int = 24) {
      self.alpha = alpha
      self.beta = beta
      self.gamma = gamma
      self.season = max(1, season)
    }
  }

  package let settings: Settings
  private var level = 0.0
  private var trend = 0.0
  private var seasonal: [Double] = []
  private var count = 0
  private var last = 0.0

  /// Creates a forecaster with no observations.
  package init(_ settings: Settings) { self.settings = settings }

  /// Updates the model with the next value.
  package mutating func observe(_ value: Double) {
    defer {
      count += 1
      last = value
    }
    if count < settings.season {
      seasonal.append(value)
      if count == settings.season - 1 {
        level = seasonal.reduce(0, +) / Double(settings.season)
        seasonal = seasonal.map { $0 - level }
      }
      return
    }
    let place = count % settings.season
    let before = level
    level = settings.alpha * (value - seasonal[place]) + (1 - settings.alpha) * (level + trend)
    trend = settings.beta * (level - before) + (1 - settings.beta) * trend
    seasonal[place] = settings.gamma * (value - level) + (1 - settings.gamma) * seasonal[place]
  }

  /// The next value, never negative.
  package var forecast: Double {
    guard count >= settings.season else { return max(0, last) }
    return max(0, level + trend + seasonal[count % settings.season])
  }
}
