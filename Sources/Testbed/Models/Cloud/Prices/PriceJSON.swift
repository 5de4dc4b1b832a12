import RaftBase

/// The prices in a JSON file.
struct PriceJSON {
  private(set) var records: [SpotPriceRecord] = []
  private(set) var google = GooglePrices()
  /// The provider, if the file is a price list.
  private(set) var provider: String?

  /// Reads prices in JSON: one page, several concatenated pages, or a list of pages.
  ///
  /// * what `aws ec2 describe-spot-price-history` prints, or the list in it:
  ///   `{"SpotPriceHistory": [{"Timestamp": "2016-04-25T12:06:56.000Z", "ProductDescription": "Linux/UNIX",
  ///   "InstanceType": "m3.medium", "SpotPrice": "0.009400", "AvailabilityZone": "us-east-1b"}]}`;
  /// * Azure's retail prices and Google's price list.
  ///
  /// Other keys are skipped. Throws `UserFileError` at the first error.
  init(_ text: UserText) throws(UserFileError) {
    var reader = JSONReader(text)
    repeat { try read(&reader) } while reader.peek().map { "{[".utf8.contains($0) } ?? false
    try reader.end()
  }

  /// Reads a page, a record, or a list of either.
  private mutating func read(_ reader: inout JSONReader) throws(UserFileError) {
    if reader.peek() == UInt8(ascii: "[") {
      return try reader.array { reader throws(UserFileError) in try read(&reader) }
    }
    var record = AWSPrice()
    var isPage = false
    try reader.object { reader, key throws(UserFileError) in
      switch key {
      case "SpotPriceHistory":
        isPage = true
        try reader.array { reader throws(UserFileError) in
          var record = AWSPrice()
          try reader.object { reader, key throws(UserFileError) in try record.readMember(key, &reader) }
          records.append(try record.finished(reader))
        }
      case "Items":
        isPage = true
        try reader.array { reader throws(UserFileError) in
          if let record = try AzurePrice.read(&reader) { records.append(record) }
        }
        provider = "Azure"
      case "skus":
        provider = "Google"
        isPage = true
        try reader.array { reader throws(UserFileError) in try google.readItem(&reader) }
      default: try record.readMember(key, &reader)
      }
    }
    if isPage { return }
    guard !record.isEmpty else {
      throw reader.error(found: "an object without SpotPriceHistory", expected: "that key with a list of prices")
    }
    records.append(try record.finished(reader))
  }
}

/// A record as AWS writes it.
private struct AWSPrice {
  private var time: CalendarTime?
  private var product: String?
  private var type: String?
  private var price: HourlyRate?
  private var zone: String?

  /// Whether no field of a record was found.
  var isEmpty: Bool { time == nil && product == nil && type == nil && price == nil && zone == nil }

  mutating func readMember(_ key: String, _ reader: inout JSONReader) throws(UserFileError) {
    switch key {
    case "Timestamp": time = try reader.time()
    case "ProductDescription": product = try reader.scalar()
    case "InstanceType": type = try reader.scalar()
    case "SpotPrice": price = try reader.rate()
    case "AvailabilityZone": zone = try reader.scalar()
    default: try reader.skip()
    }
  }

  func finished(_ reader: JSONReader) throws(UserFileError) -> SpotPriceRecord {
    let fields: [(String, Bool)] = [
      ("Timestamp", time == nil), ("InstanceType", type == nil), ("SpotPrice", price == nil),
      ("AvailabilityZone", zone == nil),
    ]
    guard let time, let type, let price, let zone else {
      let missing = fields.filter(\.1).map(\.0).joined(separator: " and ")
      throw reader.error(found: "a record without \(missing)", expected: "a price with time, instance type and zone")
    }
    let pool = PricePool(type: InstanceTypeName(type), zone: zone, product: product ?? PricePool.usualProduct)
    return SpotPriceRecord(time: time, pool: pool, price: price)
  }
}

extension JSONReader {
  /// Reads a timestamp.
  mutating func time() throws(UserFileError) -> CalendarTime {
    let text = try scalar()
    guard let time = CalendarTime(text) else {
      throw error(found: "'\(text)'", expected: "a time such as 2016-04-25T12:06:56.000Z")
    }
    return time
  }

  /// Reads a price per hour.
  mutating func rate() throws(UserFileError) -> HourlyRate {
    let text = try scalar()
    guard let rate = HourlyRate(usdPerHour: text) else {
      throw error(found: "'\(text)'", expected: HourlyRate.expectation)
    }
    return rate
  }
}
