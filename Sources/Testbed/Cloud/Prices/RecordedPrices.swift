import Raft
import RaftBase

/// What a file of spot prices says, whatever its form.
package enum RecordedPrices: Hashable, Sendable {
  /// The prices of one market.
  case series(PriceSeries)
  /// The prices of several pools, on the calendar.
  case history(SpotPriceHistory)

  /// Reads a file of prices:
  ///
  /// | form | what it is |
  /// | --- | --- |
  /// | JSON, YAML, text, table | what `aws ec2 describe-spot-price-history` prints with any `--output`, one page or several |
  /// | JSON | pages of Azure's retail prices (`Items`) and of Google's price list (`skus`) |
  /// | a table with a `zone`, or several regions | a history: `timestamp,zone,instance,product,usd_per_hour`, under these names or AWS's |
  /// | another table | a series: `at_s,usd_per_hour` or `timestamp,usd_per_hour` |
  ///
  /// `noting` is told what was ignored or assumed. Throws `UserFileError` at the first fault.
  package init(_ bytes: some Collection<UInt8>, noting: (TableNote) -> Void = { _ in }) throws(UserFileError) {
    let text = try UserText(bytes)
    if text.isJSON {
      self = .history(try SpotPriceHistory(json: text))
    } else if let printed = try PrintedPrices(text.string) {
      self = .history(SpotPriceHistory(printed.records))
    } else {
      self = try PriceTable.read(text, noting: noting)
    }
  }
}
