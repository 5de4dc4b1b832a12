import Raft
import RaftBase

/// `price-crossing`: an instance runs while the market's price is at most its bid. Historical mode only.
///
/// AWS worked this way until late 2017; since then it changes prices gradually and interrupts on capacity, not on
/// price. All instances of a market with the same bid are revoked together.
package struct PriceCrossing: RevocationRule {
  package static let kind = RevocationKind(
    name: "price-crossing", summary: "runs while the price is at most a bid (AWS before late 2017 only)")
  package static let blank = Self(bid: .free)
  package static var parameters: [ModelParameter<Self>] {
    [.init("bid", .price(\.bid), "The price above which an instance is revoked.")]
  }

  package var bid: HourlyRate

  package init(bid: HourlyRate) { self.bid = bid }

  package var fault: String? {
    bid < .free || bid > .highest ? "the bid is \(bid); it must lie in 0 ... \(HourlyRate.highest)" : nil
  }

  package var cause: RevocationCause { .price }

  package func revocation(startedAt start: Instant, prices: PriceSeries) -> Instant? {
    prices.first(from: start) { $0 > bid }
  }

  package func refusal(at now: Instant, prices: PriceSeries) -> RejectionReason? {
    prices.value(at: now) > bid ? .priceAboveBid : nil
  }

  package func pastRate(before end: Instant, prices: PriceSeries) -> Double {
    prices.lossesPerHour(before: end, runs: { $0 <= bid }, loss: { $1 > bid ? 1 : 0 })
  }
}
