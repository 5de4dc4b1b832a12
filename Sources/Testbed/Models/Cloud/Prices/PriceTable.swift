import RaftBase

/// Tables of spot prices.
enum PriceTable {
  /// The columns, under the project's names and those of providers.
  private enum Column: String, TableColumn {
    case seconds = "at_s"
    case time = "timestamp"
    case zone
    case region
    case type = "instance"
    case product
    case price = "usd_per_hour"
    case currency

    var synonyms: [String] {
      switch self {
      case .seconds: ["time_s"]
      case .time: ["time", "date", "datetime"]
      case .zone: ["availability_zone", "az", "availability_zone_id", "az_id"]
      case .region: ["region_name", "site", "location"]
      case .type: ["instance_type", "machine_type", "type"]
      case .product: ["product_description"]
      case .price: ["spot_price", "spot_price_usd", "usd_per_h", "price_usd_per_hour"]
      case .currency: ["currency_code"]
      }
    }

    var vagueNames: [String] { self == .price ? ["price", "price_usd", "price_per_hour", "hourly_price"] : [] }

    var content: TableContent {
      switch self {
      case .seconds, .price: .number
      case .time: .time
      case .zone, .region, .type, .product, .currency: .text
      }
    }
  }

  /// The instance type of a history that names none.
  private static let unnamedType = "unspecified"

  private static let units = Dictionary(
    uniqueKeysWithValues: ["", "$", "us$", "usd"].flatMap { dollar in
      ["", "/h", "/hr", "/hour", "perhour"].map { (dollar + $0, true) }
    })

  /// Reads a history when the table has zones, or regions and more than one pool; else a series.
  static func read(_ text: UserText, choice: ColumnChoice, noting: (TableNote) -> Void) throws(UserFileError)
    -> RecordedPrices
  {
    var table = try UserTable(text, needs: [[Column.seconds, .time], [.price]], choice: choice)
    var place: Column? = table.has(.zone) ? .zone : nil
    if place == nil, table.has(.region), try hasSeveralPools(table) { place = .region }
    let unusedRegion = place == nil && table.has(.region) ? [table.name(of: .region)] : []
    if let note = TableNote(ignored: unusedRegion + table.ignored) { noting(note) }
    if table.isVague(.price) {
      noting(
        TableNote(
          found: "the column \(table.name(of: .price))", readAs: "USD per hour", advice: "name it usd_per_hour"))
    }
    guard let place else { return .series(try series(&table, noting)) }
    return .history(try history(&table, by: place, noting))
  }

  private static func hasSeveralPools(_ table: UserTable<Column>) throws(UserFileError) -> Bool {
    var table = table
    var pools: Set<[String]> = []
    while pools.count < 2, try table.next() { pools.insert([Column.region, .type, .product].map { table.text($0) }) }
    return pools.count > 1
  }

  private static func history(
    _ table: inout UserTable<Column>, by place: Column, _ noting: (TableNote) -> Void
  ) throws(UserFileError) -> SpotPriceHistory {
    guard table.has(.time) else {
      throw UserFileError(
        .file, found: "a column \(place.rawValue) without timestamp",
        expected: "timestamp,zone,instance,product,usd_per_hour")
    }
    var records: [SpotPriceRecord] = []
    var labels: [PricePool: [String]] = [:]
    var summaries = SummaryLabels()
    while try table.next() {
      if [place, .time].contains(where: { summaries.excludes(table.text($0)) }) { continue }
      let (zone, product) = (table.text(place), table.text(.product))
      let type = table.has(.type) ? table.text(.type) : unnamedType
      guard !zone.isEmpty else { throw table.error(place, expected: "a zone or region such as us-east-1b") }
      guard !type.isEmpty else { throw table.error(.type, expected: "an instance type such as c5.large") }
      let pool = PricePool(
        type: InstanceTypeName(type), zone: place == .region ? SiteName.normalized(zone) ?? zone : zone,
        product: product.isEmpty ? PricePool.usualProduct : product)
      if let earlier = labels[pool] { try table.requireLabels(earlier) } else { labels[pool] = table.labels }
      records.append(SpotPriceRecord(time: try table.time(.time), pool: pool, price: try price(table)))
    }
    if let note = summaries.note { noting(note) }
    return SpotPriceHistory(records)
  }

  private static func series(
    _ table: inout UserTable<Column>, _ noting: (TableNote) -> Void
  ) throws(UserFileError) -> PriceSeries {
    let clock = TableClock<Column>(table.has(.seconds) ? .seconds : .time)
    var pool: (type: String, product: String)?
    let rows = try table.series(clock: clock, repeatsTimes: true, noting: noting) { row throws(UserFileError) in
      let own = (type: row.text(.type), product: row.text(.product))
      if let pool, pool != own {
        let (column, above) = pool.type != own.type ? (Column.type, pool.type) : (.product, pool.product)
        throw row.error(column, expected: "\(above), as above, or a column \(Column.zone.rawValue)")
      }
      pool = own
      return try price(row)
    }
    // There is a row, and rows are sorted.
    return PriceSeries(rows.map { PriceSeries.Step(at: $0.at, value: $0.value) })!
  }

  private static func price(_ table: UserTable<Column>) throws(UserFileError) -> HourlyRate {
    guard ["", "usd", "$"].contains(table.text(.currency).lowercased()) else {
      throw table.error(.currency, expected: "USD")
    }
    let number = try table.quantity(.price, units: units, expected: HourlyRate.expectation).number
    guard let rate = HourlyRate(usdPerHour: number.description) else {
      throw table.error(.price, expected: HourlyRate.expectation)
    }
    return rate
  }
}

extension HourlyRate {
  /// The expected form of a rate, for error messages.
  static let expectation = "USD per hour in 1e-9 ... 1000, or 0"
}
