import Raft
import RaftBase

/// The money spent on data transfer, as a policy sees it while it runs ahead of a sampled world.
struct TransferForecast {
  private var steady: (id: Int, since: Instant, spent: Money)?
  private var lastReported = Money.zero

  /// Called after every step; `state` is nil in a transient.
  mutating func update(state: Int?, at now: Instant, spent: () throws -> Money) rethrows {
    if state != steady?.id { steady = try state.map { ($0, now, try spent()) } }
  }

  /// Extrapolates `spent` from `now` to `moment` at the steady state's rate. The result never decreases, even if an
  /// earlier one was too high.
  mutating func spent(by moment: Instant, given spent: Money, at now: Instant) -> Money {
    var estimate = spent
    if let steady, steady.since < now, now < moment {
      let factor = (moment - now).seconds / (now - steady.since).seconds
      estimate += Money(nanoUSD: Int64(Double((spent - steady.spent).nanoUSD) * factor))
    }
    lastReported = max(lastReported, estimate)
    return lastReported
  }
}
