import RaftBase

@testable import RaftCloud

extension RecordedPrices {
  /// Parses a file that holds the only page of prices.
  init(_ bytes: some Collection<UInt8>, noting: (TableNote) -> Void = { _ in }) throws(UserFileError) {
    let page = try PricePage(bytes, noting: noting)
    let machines = try PricePage.machinePrices(in: [page], noting: noting)
    self = machines.isEmpty ? page.prices : .history(SpotPriceHistory(machines))
  }
}

extension SpotPriceHistory {
  init(json text: UserText) throws(UserFileError) { self.init(try PriceJSON(text).records) }
}
