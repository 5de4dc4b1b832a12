import Raft
import RaftBase

/// Recorded prices: the contents of a spot price file, in any format.
package enum RecordedPrices: Hashable, Sendable {
  /// The prices of one market.
  case series(PriceSeries)
  /// The prices of several pools, with wall-clock timestamps.
  case history(SpotPriceHistory)
}

/// A file of spot prices, which may be one page of several.
package struct PricePage: Sendable {
  /// The prices that do not depend on other pages; ``machinePrices(in:noting:)`` has the rest.
  package let prices: RecordedPrices
  private var google = GooglePrices()
  /// The provider, if this is a page of a price list.
  private var provider: String?

  /// Reads a file of prices:
  ///
  /// | form | what it is |
  /// | --- | --- |
  /// | JSON, YAML, text, table | what `aws ec2 describe-spot-price-history` prints with any `--output`, one page or several |
  /// | JSON | pages of Azure's retail prices (`Items`) and of Google's price list (`skus`) |
  /// | a table with a `zone`, or several regions | a history: `timestamp,zone,instance,product,usd_per_hour`, under these names or AWS's |
  /// | another table | a series: `at_s,usd_per_hour` or `timestamp,usd_per_hour` |
  ///
  /// `noting` receives a note on anything ignored or assumed. Throws `UserFileError` at the first error.
  package init(
    _ bytes: some Collection<UInt8>, choice: ColumnChoice = ColumnChoice(), noting: (TableNote) -> Void = { _ in }
  ) throws(UserFileError) {
    let text = try UserText(bytes)
    if text.isJSON {
      try choice.requireNone(in: "JSON")
      let json = try PriceJSON(text)
      prices = .history(SpotPriceHistory(json.records))
      (google, provider) = (json.google, json.provider)
    } else if !choice.choosesColumns, let printed = try PrintedPrices(text.string) {
      prices = .history(SpotPriceHistory(printed.records))
    } else {
      prices = try PriceTable.read(text, choice: choice, noting: noting)
    }
  }

  /// The prices of Google's machines, whose vCPUs and memory may be on different pages.
  ///
  /// Throws if the pages are of a price list and none has a spot price.
  package static func machinePrices(in pages: [PricePage], noting: (TableNote) -> Void) throws(UserFileError)
    -> [SpotPriceRecord]
  {
    var google = GooglePrices()
    for page in pages { google.merge(page.google) }
    let records = google.records
    let nothing = RecordedPrices.history(SpotPriceHistory([SpotPriceRecord]()))
    if records.isEmpty, pages.allSatisfy({ $0.prices == nothing }), let provider = pages.compactMap(\.provider).first {
      throw UserFileError(found: "\(provider)'s price list without a spot price", expected: "the pages that have one")
    }
    if let note = google.incompleteNote { noting(note) }
    return records
  }
}
