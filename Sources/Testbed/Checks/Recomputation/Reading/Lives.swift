import RaftBase
import RaftTraces

/// An instance's life according to `cost.csv`, and its cost according to `prices.csv`. Times are in microseconds.
struct Life {
  var item: Prices.Item
  var start: Int64
  var end: Int64
  var isTakenBack: Bool

  private static let second: Int64 = 1_000_000
  private static let hour: Int64 = 3_600 * second

  /// Reads the current row of `cost.csv`.
  init(_ rows: FieldReader, _ facts: RunFacts) throws {
    item = Prices.Item(
      site: try rows.text("site"), zone: try rows.text("zone"), type: try rows.text("detail"),
      purchase: try rows.text("market"))
    start = try rows.number("start_s")
    end = try rows.number("end_s")
    isTakenBack = try rows.text("ended_by") == "provider" && item.purchase == "spot"
    try rows.require(start >= 0, "start_s", "a moment of the run", by: "its duration")
    let last = facts.time.clock(facts.end)
    try rows.require(
      end >= start && end <= last, "end_s", "at most \(FixedDecimals.text(last, decimals: 6))", by: "the end of the run"
    )
  }

  private func provider(_ billing: RunFacts.Billing) -> String {
    let region = billing.regions[item.site] ?? item.site
    return billing.provider ?? TransferPrices.provider(of: region) ?? "aws"
  }

  /// The seconds that are paid for: started seconds (on Azure, completed minutes), at least 60, or started hours. Of a revoked
  /// instance, Google waives a life of less than a minute; AWS one of less than an hour, or the unfinished hour where hours are billed.
  func billedSeconds(_ billing: RunFacts.Billing) -> Int64 {
    let (length, provider) = (end - start, provider(billing))
    if billing.isProrated { return (length + Self.second - 1) / Self.second }
    if isTakenBack, length < ["aws": Self.hour, "gcp": 60 * Self.second][provider, default: 0] { return 0 }
    if billing.isByHour {
      return (isTakenBack && provider == "aws" ? length / Self.hour : (length + Self.hour - 1) / Self.hour) * 3_600
    }
    if provider == "azure" { return max(60, length / Self.second / 60 * 60) }
    return max(60, (length + Self.second - 1) / Self.second)
  }

  /// Visits each billed second with its start and its hourly price, taken at the start of that second or of its hour.
  func forEachBilledSecond(
    _ billing: RunFacts.Billing, _ prices: Prices.Series, _ body: (_ start: Int64, _ price: Int64) -> Void
  ) {
    var prices = prices
    let unit: Int64 = billing.isByHour || provider(billing) == "aws" ? 3_600 : 1
    for second in 0..<billedSeconds(billing) {
      body(start + second * Self.second, prices.price(at: start + second / unit * unit * Self.second))
    }
  }
}
