import RaftTraces

/// The disks of `cost.csv`: one for the instance of each voter and learner, in the same order.
struct DiskCheck {
  private let billing: RunFacts.Billing
  /// The instances whose disk rows have not been read yet.
  private var due: ArraySlice<(item: String, site: String, seconds: Int64, isWitness: Bool)> = []
  private static let source = "the instances and costs.disk"

  init(_ billing: RunFacts.Billing) { self.billing = billing }

  /// Reads the last row of an instance that existed for this long, running or stopped.
  mutating func addInstance(_ rows: FieldReader, microseconds: Int64) throws {
    guard billing.diskGibibytes != nil, try !["secretary", "observer"].contains(rows.text("role"))
    else { return }
    due.append(
      (
        try rows.text("item"), try rows.text("site"), max(60, (microseconds + 999_999) / 1_000_000),
        try rows.text("role") == "witness"
      ))
  }

  /// Checks the row of a disk.
  mutating func check(_ rows: FieldReader) throws {
    guard let disk = due.popFirst(),
      let size = billing.sharedDiskGibibytes[disk.item]
        ?? (disk.isWitness ? billing.witnessDiskGibibytes : billing.diskGibibytes)
    else {
      throw try rows.difference("kind", expected: "no further disk", by: Self.source)
    }
    for (column, text) in [("item", disk.item), ("site", disk.site), ("detail", "\(size)GiB")] {
      try rows.expect(column, text: text, by: Self.source)
    }
    for column in ["role", "market", "start_s", "end_s", "ended_by", "bytes", "zone", "cross_zone_bytes"] {
      try rows.expect(column, text: "", by: "kind")
    }
    try rows.expect("billed_s", disk.seconds * 1_000_000, by: Self.source)
    let provider = TransferPrices.provider(of: billing.regions[disk.site] ?? disk.site) ?? billing.provider ?? "aws"
    let monthlyPrice: Int128 = provider == "gcp" ? 100_000_000 : 80_000_000
    let month: Int128 = provider == "aws" ? 30 * 86_400 : 730 * 3_600
    let cost = Decimals.quotient(Int128(disk.seconds) * Int128(size), times: monthlyPrice, by: month)
    try rows.expect("cost_usd", cost, by: "billed_s and the price of storage")
  }

  /// No disk may be missing.
  func finish(_ rows: FieldReader) throws {
    guard let disk = due.first else { return }
    throw Difference(
      file: rows.file, line: rows.line, column: "item", found: "the end of the file",
      expected: "a disk for \(disk.item)", source: Self.source)
  }
}
