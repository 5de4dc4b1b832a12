import Raft
import RaftBase
import RaftNetworkModel

// Estimates of a market's revocation rate that use no knowledge of the future.
extension SpotMarkets {
  /// The look-back window over prices and replayed traces: one week.
  package static let memory = TimeSpan.seconds(7 * 86_400)

  /// The estimated revocation rate of a spot instance launched in a market at `instant`, in revocations per
  /// instance-hour from all causes.
  ///
  /// Lifetime models contribute their first-hour rate, ``LifetimeModel/interruptionsPerHour``. Prices and traces
  /// contribute their rate over the last week, ``memory``. Shocks contribute their rate times the mean fraction that
  /// they revoke of the running instances plus the new one.
  ///
  /// - Parameter market: The market's index in ``settings``.
  package func interruptionsPerHour(inMarket market: Int, at instant: Instant) -> Double {
    var rate = lifetimeRates[market] + pastRate(settings[market], before: instant)
    for process in shocks where process.markets.contains(market) {
      let count = process.markets.reduce(1) { $0 + pools[$1].running.count }
      rate += process.shock.severity.meanShare(of: count) / process.shock.interval.hours
    }
    if let mean = settings[market].revocation.shocks?.instance { rate += 1 / mean.hours }
    return rate
  }

  /// Revocations per instance-hour, estimated from history; zero for lifetime models.
  private func pastRate(_ market: MarketSettings, before end: Instant) -> Double {
    switch market.revocation.base {
    case .none: 0
    case .rule(let rule): rule.pastRate(before: end, prices: market.spot)
    case .trace(.availability(let series)):
      series.lossesPerHour(before: end, runs: { $0 }, loss: { $1 ? 0 : 1 })
    case .trace(.counts(let series, _)):
      series.lossesPerHour(before: end, runs: { $0 > 0 }, loss: { max(0, Double($0 - $1) / Double($0)) })
    }
  }
}

extension StepSeries {
  /// Losses per hour of availability over the week before `end`. `loss` gives the fraction of instances revoked by a
  /// step from one value to the next.
  func lossesPerHour(before end: Instant, runs: (Value) -> Bool, loss: (Value, Value) -> Double) -> Double {
    var at = max(.zero, end - SpotMarkets.memory)
    var value = value(at: at)
    var hours = 0.0
    var losses = 0.0
    while at < end {
      let next = change(after: at)
      let until = min(next?.at ?? end, end)
      if runs(value) { hours += (until - at).hours }
      guard let next, next.at <= end else { break }
      if runs(value) { losses += loss(value, next.value) }
      (at, value) = (next.at, next.value)
    }
    return hours > 0 ? losses / hours : 0
  }
}

extension LifetimeModel {
  /// Revocations per instance-hour among instances in their first hour: F(1 h) / E[min(lifetime, 1 h)], the latter summed
  /// second by second.
  package var interruptionsPerHour: Double {
    var alive = 0.0
    var before = 1 - cumulative(.zero)
    for second in 1...3_600 {
      let after = 1 - cumulative(.seconds(Int64(second)))
      alive += (before + after) / 2
      before = after
    }
    return (1 - before) / max(alive / 3_600, 1e-9)
  }
}

extension Severity {
  /// The mean fraction of `count` instances that a shock revokes; `count` must be at least 1.
  func meanShare(of count: Int) -> Double {
    switch self {
    case .mixture(let all, let one):
      // A uniform draw from 1 ... count has the mean (count + 1) / 2.
      let each = 1 / Double(count)
      return all + one * each + (1 - all - one) * (1 + each) / 2
    case .share(let share): return share
    }
  }
}
