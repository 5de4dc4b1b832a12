import RaftBase

/// Spot prices as the AWS CLI prints them with `--output text`, `table` or `yaml`, or as rows without a header.
///
/// These formats do not label the fields of a row, so each field is recognised by its syntax.
struct PrintedPrices {
  private enum Form {
    case text, table, yaml, rows
  }

  /// The records in the order of the text.
  private(set) var records: [SpotPriceRecord] = []

  /// Nil if the text is in none of these formats.
  init?(_ text: String) throws(UserFileError) {
    let lines = text.split(separator: "\n", omittingEmptySubsequences: false)
    guard let form = Self.form(of: lines) else { return nil }
    /// The current record, in formats with one field per line.
    var listed = (line: 0, fields: [Substring]())
    for (position, line) in lines.enumerated() {
      switch form {
      case .text:
        // Other lines hold the pagination token.
        guard line.hasPrefix("SPOTPRICEHISTORY") else { continue }
        try addRecord(Self.fields(of: line.drop { !$0.isWhitespace }), line: position + 1)
      case .rows:
        guard !Self.isSilent(line) else { continue }
        try addRecord(Self.fields(of: line), line: position + 1)
      case .table, .yaml:
        let mark: Character = form == .table ? "|" : ":"
        var cells = line.split(separator: mark, maxSplits: form == .table ? .max : 1).map { $0.trimmed(" '\"-+") }
        cells.removeAll(where: \.isEmpty)
        if cells.count == 2, Self.names.contains(cells[0]) {
          if cells[0] == Self.names[0] {
            try addRecord(listed.fields, line: listed.line)
            listed = (position + 1, [])
          }
          listed.fields.append(cells[1])
        } else if cells.count > 2, !cells.contains(where: { Self.names.contains($0) }) {
          try addRecord(cells, line: position + 1)
        }
      }
    }
    try addRecord(listed.fields, line: listed.line)
  }

  /// The field names. With one field per line, the first name starts a record.
  private static let names: [Substring] = [
    "AvailabilityZone", "AvailabilityZoneId", "InstanceType", "ProductDescription", "SpotPrice", "Timestamp",
  ]

  private static func form(of lines: [Substring]) -> Form? {
    for line in lines.lazy.filter({ !isSilent($0) }).prefix(10) {
      if line.hasPrefix("SPOTPRICEHISTORY") { return .text }
      if line.contains("DescribeSpotPriceHistory") { return .table }
      if line.hasPrefix("SpotPriceHistory:") { return .yaml }
    }
    let first = lines.first { !isSilent($0) }
    return first.flatMap { PrintedRecord(fields(of: $0)).record } == nil ? nil : .rows
  }

  private static func isSilent(_ line: Substring) -> Bool { line.hasPrefix("#") || line.allSatisfy(\.isWhitespace) }

  /// Splits a line at tabs, else at commas or semicolons, else at spaces.
  private static func fields(of line: Substring) -> [Substring] {
    let mark = (["\t", ",", ";"] as [Character]).first { line.contains($0) } ?? " "
    return line.split(separator: mark).map { $0.trimmed(" \"") }
  }

  private mutating func addRecord(_ fields: [Substring], line: Int) throws(UserFileError) {
    guard !fields.isEmpty else { return }
    guard let record = PrintedRecord(fields).record else {
      throw UserFileError(
        .line(line, column: nil), found: "'\(fields.joined(separator: " "))'",
        expected: "a zone, an instance type, a product, a price and a time such as 2016-04-25T12:06:56Z")
    }
    records.append(record)
  }
}

/// The fields of one record in any order, each recognised by its syntax.
private struct PrintedRecord {
  private var time: CalendarTime?
  /// With two numbers, such as a row number and a price, the price is unknown.
  private var prices: [HourlyRate] = []
  private var zone: Substring?
  private var type: Substring?
  private var product: [Substring] = []

  init(_ fields: [Substring]) {
    for field in fields {
      if time == nil, field.contains(":"), let time = CalendarTime(field) {
        self.time = time
      } else if let price = HourlyRate(usdPerHour: field) {
        prices.append(price)
      } else if Self.isZone(field) {
        // The zone ID may follow the zone name.
        zone = zone ?? field
      } else if type == nil, field.contains("."), !field.contains(" ") {
        type = field
      } else {
        product.append(field)
      }
    }
  }

  var record: SpotPriceRecord? {
    guard let time, prices.count == 1, let price = prices.first, let zone, let type else { return nil }
    let product = product.isEmpty ? PricePool.usualProduct : product.joined(separator: " ")
    return SpotPriceRecord(
      time: time, pool: PricePool(type: InstanceTypeName(String(type)), zone: String(zone), product: product),
      price: price)
  }

  /// Whether a text is a zone's name or identifier, such as `us-east-1b` or `use1-az4`.
  private static func isZone(_ text: Substring) -> Bool {
    guard text.contains("-"), text.utf8.allSatisfy({ "abcdefghijklmnopqrstuvwxyz0123456789-".utf8.contains($0) }),
      let last = text.last, let before = text.dropLast().last
    else { return false }
    return last.isLetter && before.isNumber || text.contains("-az")
  }
}

extension Substring {
  /// The text without any of `marks` at its ends.
  fileprivate func trimmed(_ marks: String) -> Substring {
    var text = drop { marks.contains($0) }
    while let last = text.last, marks.contains(last) { text.removeLast() }
    return text
  }
}
