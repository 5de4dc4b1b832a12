import Raft

// Events that revoke several instances together: shocks, and drops in a replayed count.
extension SpotMarkets {
  /// Chooses victims among the running instances, and leaves the affected pools without capacity for a while.
  mutating func applyShock(_ process: Int) {
    let markets = shocks[process].markets
    let candidates = markets.flatMap { pools[$0].running }
    for id in shocks[process].victims(at: now, among: candidates) {
      condemn(id, kill: now + settings[spotStates[id.slot].market].notice.horizon, cause: shocks[process].cause)
    }
    let drought = shocks[process].drought()
    for market in markets { pools[market].droughtEnd = max(pools[market].droughtEnd, now + drought) }
    queue.add(.shock(process: process), at: shocks[process].nextShock(after: now))
  }

  /// Finds the next drop in a market's replayed count, and schedules the provider's decision about it.
  mutating func planFall(in market: Int, after instant: Instant) {
    guard case .trace(.counts(let series, _)) = settings[market].revocation.base else { return }
    var latest = instant
    var count = series.value(at: instant)
    // One period of a repeating series contains every drop.
    for _ in 0...series.steps.count {
      guard let change = series.change(after: latest) else { return }
      if change.value < count {
        let decision = max(now, change.at - settings[market].notice.horizon)
        queue.add(.decide(market: market, fall: change.at), at: decision)
        return
      }
      (latest, count) = (change.at, change.value)
    }
  }

  /// Chooses the victims of an upcoming drop among the running instances.
  mutating func decide(_ market: Int, fall: Instant) {
    guard case .trace(.counts(let series, let rule)) = settings[market].revocation.base else { return }
    let candidates = pools[market].running.filter { (spotStates[$0.slot].scheduled?.kill ?? .distantFuture) > fall }
    let (before, after) = (series.value(at: fall - TimeSpan(nanoseconds: 1)), series.value(at: fall))
    var random = pools[market].victims(ofFallAt: fall)
    let count =
      switch rule {
      case .capacity: max(0, candidates.count - after)
      case .share: random.round(Double(candidates.count) * Double(before - after) / Double(before))
      }
    for id in random.choose(count, of: candidates) { condemn(id, kill: fall, cause: .trace) }
    queue.add(.enforce(market: market), at: fall)
    planFall(in: market, after: fall)
  }

  /// At the drop, kills without notice any excess caused by launches since the decision.
  mutating func enforce(_ market: Int) {
    guard case .trace(.counts(let series, let rule)) = settings[market].revocation.base else { return }
    let allowed = series.value(at: now)
    if rule == .share, allowed > 0 { return }
    let running = pools[market].running.filter { (spotStates[$0.slot].scheduled?.kill ?? .distantFuture) > now }
    var random = pools[market].victims(ofFallAt: now)
    for id in random.choose(max(0, running.count - allowed), of: running) {
      condemn(id, kill: now, cause: .trace)
    }
  }
}
