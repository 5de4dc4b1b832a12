import Raft
import RaftBase
import RaftNetworkModel

/// A spot price model: a mean-reverting random walk of the log-price, with optional rare spikes.
///
/// The log-price is an Ornstein-Uhlenbeck process sampled every `step`, started in its stationary distribution:
///
///     x(0) = N(0, 1),  x(k+1) = x(k) r + N(0, 1) √(1 - r²),  r = exp(-step / reversion)
///     price(k) = median · exp(deviation · x(k)), cut to lowest ... highest, rounded to 0.0001 USD per hour
///
/// AWS prices have moved in this gradual way since late 2017. Spikes model the earlier markets: a two-state Markov
/// chain that enters a spike with probability `step / interval` and leaves it with `step / length`; during a spike the
/// price is `spikes.price`. The model is our own, and none of its parameters is fitted to data.
package struct GeneratedPrices: Hashable, Sendable {
  /// Rare periods of a high price.
  package struct Spikes: Hashable, Sendable {
    /// The price during a spike.
    package var price: HourlyRate
    /// The mean time from the end of a spike to the next one.
    package var interval: TimeSpan
    /// The mean length of a spike.
    package var length: TimeSpan

    package init(price: HourlyRate, interval: TimeSpan, length: TimeSpan) {
      self.price = price
      self.interval = interval
      self.length = length
    }
  }

  /// The median price.
  package var median: HourlyRate
  /// The standard deviation of the price's natural logarithm.
  package var deviation: Double
  /// The time in which a deviation decays to 1/e.
  package var reversion: TimeSpan
  /// How often the price may change.
  package var step: TimeSpan
  /// The lowest price.
  package var lowest: HourlyRate
  /// The highest price outside spikes.
  package var highest: HourlyRate
  package var spikes: Spikes?

  /// The defaults give prices that drift by about 10 % over days.
  package init(
    median: HourlyRate, deviation: Double = 0.1, reversion: TimeSpan = .seconds(2 * 86_400),
    step: TimeSpan = .seconds(3_600), lowest: HourlyRate = .free, highest: HourlyRate = .highest, spikes: Spikes? = nil
  ) {
    self.median = median
    self.deviation = deviation
    self.reversion = reversion
    self.step = step
    self.lowest = lowest
    self.highest = highest
    self.spikes = spikes
  }

  /// Prices from the start of a run until at least `horizon`; the last one holds after that.
  ///
  /// Throws ``ModelError`` when a parameter or the horizon is out of bounds.
  package func series(until horizon: TimeSpan, random: inout RandomSource) throws(ModelError) -> PriceSeries {
    if let fault = fault(until: horizon) { throw ModelError(model: "generated prices", fault: fault) }
    let memory = exponential(-step.seconds / reversion.seconds)
    let noise = (1 - memory * memory).squareRoot()
    var position = random.nextNormal()
    var inSpike = false
    var steps: [PriceSeries.Step] = []
    var at = TimeSpan.zero
    while at <= horizon {
      if let spikes {
        let mean = inSpike ? spikes.length : spikes.interval
        if random.nextBool(probability: step.seconds / mean.seconds) { inSpike.toggle() }
      }
      let price = inSpike ? spikes?.price : nil
      steps.append(PriceSeries.Step(at: at, value: price ?? self.price(position)))
      position = position * memory + random.nextNormal() * noise
      at = at + step
    }
    // Cannot fail: the steps start at zero and are sorted.
    return PriceSeries(steps)!
  }

  private func price(_ position: Double) -> HourlyRate {
    let tick: Int64 = 100_000
    let nanoUSD = Double(median.nanoUSDPerHour) * exponential(deviation * position)
    let cut = min(max(nanoUSD, Double(lowest.nanoUSDPerHour)), Double(highest.nanoUSDPerHour))
    return HourlyRate(nanoUSDPerHour: Int64((cut / Double(tick)).rounded()) * tick)
  }

  private func fault(until horizon: TimeSpan) -> String? {
    if step <= .zero { return "the step is \(step); it must be longer than 0s" }
    if horizon < .zero || horizon.nanoseconds / step.nanoseconds > 10_000_000 {
      return "the horizon is \(horizon); it must lie in 0s ... 10,000,000 steps"
    }
    if reversion <= .zero { return "the reversion time is \(reversion); it must be longer than 0s" }
    if !(deviation >= 0 && deviation <= 10) { return "the deviation is \(deviation); it must lie in 0 ... 10" }
    if lowest < .free || lowest > highest || highest > .highest {
      return "prices lie in \(lowest) ... \(highest); they must lie in 0 ... \(HourlyRate.highest)"
    }
    if median < .free || median > .highest {
      return "the median is \(median); it must lie in 0 ... \(HourlyRate.highest)"
    }
    guard let spikes else { return nil }
    if spikes.interval < step || spikes.length < step {
      return "spikes come every \(spikes.interval) for \(spikes.length); both must be at least the step, \(step)"
    }
    let isPrice = spikes.price >= .free && spikes.price <= .highest
    return isPrice ? nil : "a spike's price is \(spikes.price); it must lie in 0 ... \(HourlyRate.highest)"
  }
}
