import Raft
import RaftBase
import RaftCloud
import Testing

/// All formats of a price history parse to the same records.
@Suite struct RecordedPricesTests {
  private static func record(_ time: String, _ zone: String, _ price: String, _ type: String = "c5.large") -> String {
    """
    {"AvailabilityZone": "\(zone)", "InstanceType": "\(type)", "ProductDescription": "Linux/UNIX", \
    "SpotPrice": "\(price)", "Timestamp": "\(time)"}
    """
  }

  private static func page(_ records: [String], token: String = "") -> String {
    "{\"SpotPriceHistory\": [\(records.joined(separator: ", "))], \"NextToken\": \"\(token)\"}"
  }

  private static let late = record("2026-03-02T11:00:00.000Z", "eu-west-1a", "0.041000")
  private static let middle = record("2026-03-02T10:30:00.000Z", "eu-west-1b", "0.052000")
  private static let early = record("2026-03-02T10:00:00.000Z", "eu-west-1a", "0.039500")

  private static func history(_ text: String) throws -> SpotPriceHistory {
    guard case .history(let history) = try RecordedPrices(Array(text.utf8)) else {
      throw UserFileError(.file, found: "a series", expected: "a history")
    }
    return history
  }

  /// The three records, oldest first.
  private static let expected = [
    "2026-03-02T10:00:00Z c5.large with Linux/UNIX in eu-west-1a 0.039500000 USD/h",
    "2026-03-02T10:30:00Z c5.large with Linux/UNIX in eu-west-1b 0.052000000 USD/h",
    "2026-03-02T11:00:00Z c5.large with Linux/UNIX in eu-west-1a 0.041000000 USD/h",
  ]

  private static func lines(_ history: SpotPriceHistory) -> [String] {
    history.records.map { "\($0.time) \($0.pool) \($0.price)" }
  }

  @Test(
    "All outputs of describe-spot-price-history, lists, and tables are one history",
    arguments: [
      page([late, middle, early]),
      // Concatenated, overlapping pages, the older first; pages in a list; bare records.
      page([middle, early]) + "\n\u{FEFF}" + page([late, middle], token: "eyJOZXh0"),
      "[\(page([late])), \(page([middle, early]))]", "[\(early), \(late), \(middle)]", "\(early)\n\(late)\n\(middle)",
      """
      NEXTTOKEN\teyJOZXh0VG9rZW4i
      SPOTPRICEHISTORY\teu-west-1a\tc5.large\tLinux/UNIX\t0.041000\t2026-03-02T11:00:00.000Z
      SPOTPRICEHISTORY\teu-west-1b\teuw1-az3\tc5.large\tLinux/UNIX\t0.052000\t2026-03-02T10:30:00.000Z
      SPOTPRICEHISTORY\teu-west-1a\tc5.large\tLinux/UNIX\t0.039500\t2026-03-02T10:00:00+00:00
      """,
      """
      ---------------------------------------------------------------------------------------------
      |                                 DescribeSpotPriceHistory                                  |
      +-------------------------------------------------------------------------------------------+
      ||                                    SpotPriceHistory                                     ||
      |+------------------+---------------+---------------------+------------+-------------------+|
      || AvailabilityZone | InstanceType  | ProductDescription  | SpotPrice  |     Timestamp     ||
      |+------------------+---------------+---------------------+------------+-------------------+|
      ||  eu-west-1a      |  c5.large     |  Linux/UNIX         |  0.041000  |  2026-03-02T11:00:00.000Z ||
      ||  eu-west-1b      |  c5.large     |  Linux/UNIX         |  0.052000  |  2026-03-02T10:30:00.000Z ||
      ||  eu-west-1a      |  c5.large     |  Linux/UNIX         |  0.039500  |  2026-03-02T10:00:00.000Z ||
      |+------------------+---------------+---------------------+------------+-------------------+|
      """,
      """
      SpotPriceHistory:
      - AvailabilityZone: eu-west-1a
        InstanceType: c5.large
        ProductDescription: Linux/UNIX
        SpotPrice: '0.041000'
        Timestamp: '2026-03-02T11:00:00+00:00'
      - AvailabilityZone: eu-west-1b
        InstanceType: c5.large
        ProductDescription: Linux/UNIX
        SpotPrice: '0.052000'
        Timestamp: '2026-03-02T10:30:00+00:00'
      - AvailabilityZone: eu-west-1a
        InstanceType: c5.large
        ProductDescription: Linux/UNIX
        SpotPrice: '0.039500'
        Timestamp: '2026-03-02T10:00:00+00:00'
      """,
      """
      "2026-03-02T11:00:00.000Z","c5.large","eu-west-1a","Linux/UNIX","0.041000"
      "2026-03-02T10:30:00.000Z","c5.large","eu-west-1b","Linux/UNIX","0.052000"
      "2026-03-02T10:00:00.000Z","c5.large","eu-west-1a","Linux/UNIX","0.039500"
      """,
      """
      AvailabilityZone,InstanceType,ProductDescription,SpotPrice,Timestamp
      eu-west-1a,c5.large,Linux/UNIX,0.041000,2026-03-02T11:00:00.000Z
      eu-west-1a,c5.large,Linux/UNIX,0.039500,2026-03-02T10:00:00.000Z
      eu-west-1b,c5.large,Linux/UNIX,0.052000,2026-03-02T10:30:00.000Z
      """,
      """
      # source: a test
      timestamp;zone;instance;usd_per_hour
      2026-03-02T10:00:00Z;eu-west-1a;c5.large;0,0395
      2026-03-02T10:30:00Z;eu-west-1b;c5.large;0,052
      2026-03-02T11:00:00Z;eu-west-1a;c5.large;0,041
      """,
    ])
  func forms(_ text: String) throws {
    let history = try Self.history(text)
    #expect(Self.lines(history) == Self.expected)
    #expect(history.contradictions.isEmpty)
  }

  @Test("A single record in the form of a list is read, too")
  func verticalTable() throws {
    let history = try Self.history(
      """
      -----------------------------------------------
      |          DescribeSpotPriceHistory           |
      +---------------------------------------------+
      ||             SpotPriceHistory              ||
      |+---------------------+---------------------+|
      ||  AvailabilityZone   |  eu-west-1a         ||
      ||  InstanceType       |  c5.large           ||
      ||  ProductDescription |  Linux/UNIX         ||
      ||  SpotPrice          |  0.039500           ||
      ||  Timestamp          |  2026-03-02T10:00:00.000Z  ||
      |+---------------------+---------------------+|
      """)
    #expect(Self.lines(history) == [Self.expected[0]])
  }

  @Test("Conflicts between pages are reported with their location, and the first page wins")
  func contradictions() throws {
    let other = Self.record("2026-03-02T10:00:00.000Z", "eu-west-1a", "0.07")
    let history = try Self.history(Self.page([Self.early]) + Self.page([other, Self.early, other]))
    #expect(Self.lines(history) == [Self.expected[0]])
    #expect(
      history.contradictions.map(\.description) == [
        "c5.large with Linux/UNIX in eu-west-1a at 2026-03-02T10:00:00Z: 0.039500000 USD/h and 0.070000000 USD/h"
      ])
  }

  @Test("A slice of a history begins with the prices in effect at its start")
  func cut() throws {
    let history = try Self.history(Self.page([Self.late, Self.middle, Self.early]))
    let part = history.cut(from: CalendarTime("2026-03-02T10:10:00Z"), to: CalendarTime("2026-03-02T11:00:00Z"))
    #expect(
      Self.lines(part) == [
        "2026-03-02T10:10:00Z c5.large with Linux/UNIX in eu-west-1a 0.039500000 USD/h", Self.expected[1],
      ])
    let noTime = history.cut(from: CalendarTime("2026-03-02T11:00:00Z"), to: CalendarTime("2026-03-02T10:10:00Z"))
    #expect(noTime.records.isEmpty)
  }

  @Test("Azure's retail prices give the spot prices of machines, by region")
  func azure() throws {
    func item(_ sku: String, _ price: String, _ product: String, _ more: String = "") -> String {
      """
      {"currencyCode": "USD", "tierMinimumUnits": 0.0, "retailPrice": \(price), "armRegionName": "westeurope",
       "effectiveStartDate": "2026-01-01T00:00:00Z", "productName": "\(product)", "skuName": "\(sku)",
       "serviceName": "Virtual Machines", "unitOfMeasure": "1 Hour", "type": "Consumption",
       "armSkuName": "Standard_D2s_v3"\(more)}
      """
    }
    let items = [
      item("D2s v3", "0.12", "Virtual Machines DSv3 Series"),
      item("D2s v3 Spot", "0.0231", "Virtual Machines DSv3 Series"),
      item("D2s v3 Spot", "4.1e-2", "Virtual Machines DSv3 Series Windows"),
      item("D2s v3 Low Priority", "0.024", "Virtual Machines DSv3 Series"),
    ]
    let history = try Self.history(
      "{\"Items\": [\(items.joined(separator: ","))], \"NextPageLink\": null, \"Count\": 4}")
    #expect(
      Self.lines(history) == [
        "2026-01-01T00:00:00Z Standard_D2s_v3 with Linux/UNIX in westeurope 0.023100000 USD/h",
        "2026-01-01T00:00:00Z Standard_D2s_v3 with Windows in westeurope 0.041000000 USD/h",
      ])
    #expect(history.records[0].pool.region == "westeurope")
    let error = #expect(throws: UserFileError.self) { try Self.history("{\"Items\": [\(items[0])]}") }
    #expect(
      error?.description == "the file: found Azure's price list without a spot price, expected the pages that have one")
  }

  @Test("Google's price list gives machines as the sum of their parts")
  func google() throws {
    func sku(_ description: String, _ nanos: Int, _ regions: String = "\"europe-west1\"") -> String {
      """
      {"description": "\(description)", "category": {"usageType": "Preemptible"}, "serviceRegions": [\(regions)],
       "pricingInfo": [{"effectiveTime": "2026-02-01T00:00:00Z", "pricingExpression": {"usageUnit": "h", "tieredRates":
         [{"startUsageAmount": 0, "unitPrice": {"currencyCode": "USD", "units": "0", "nanos": \(nanos)}}]}}]}
      """
    }
    let skus = [
      sku(
        "Spot Preemptible N1 Predefined Instance Core running in EMEA", 10_000_000, "\"europe-west1\", \"europe-west4\""
      ),
      sku(
        "Spot Preemptible N1 Predefined Instance Ram running in EMEA", 1_000_000, "\"europe-west1\", \"europe-west4\""),
      sku("Spot Preemptible N1 Predefined Instance Core running in Belgium", 8_000_000),
      sku("N1 Predefined Instance Core running in EMEA", 99_000_000),
      sku("Spot Preemptible Custom Instance Core running in EMEA", 98_000_000),
    ]
    let history = try Self.history("{\"skus\": [\(skus.joined(separator: ","))], \"nextPageToken\": \"\"}")
    // Three machine types in four sizes at two locations.
    #expect(history.records.count == 24)
    func price(_ type: InstanceTypeName, _ region: String) -> HourlyRate? {
      history.records.first { $0.pool == PricePool(type: type, zone: region) }?.price
    }
    // 2 × 0.010 + 7.5 × 0.001, and with the region's own price of a core 2 × 0.008 + 7.5 × 0.001.
    #expect(price("n1-standard-2", "europe-west4") == .microUSD(27_500))
    #expect(price("n1-standard-2", "europe-west1") == .microUSD(23_500))
    #expect(price("n1-highcpu-16", "europe-west4") == .microUSD(174_400))
  }

  @Test("Regions are kept apart, and a single one stays a series")
  func regions() throws {
    let history = try Self.history(
      "Time,Site,SpotPrice\n2026-03-01T00:00:00Z,East US,0.03\n2026-03-01T01:00:00Z,eu-west-1,0.09")
    #expect(history.records.map(\.pool.region) == ["East-US", "eu-west-1"])
    let newestFirst = "time,region,price\n2026-03-01T00:01:00Z,a,$0.02\n2026-03-01T00:00:00Z,a,0.01 USD/h"
    var notes: [String] = []
    #expect(
      try RecordedPrices(newestFirst.utf8) { notes.append($0.description(of: "f")) }
        == .series(steps([(0, .microUSD(10_000)), (60, .microUSD(20_000))])))
    #expect(
      notes == [
        "found columns in f that are not used: region",
        "found the column price in f, read as USD per hour; name it usd_per_hour",
      ])
  }

  @Test(
    "A column that tells series or currencies apart is never dropped",
    arguments: [
      ("at_s,usd_per_hour,OS\n0,1,Linux\n5,2,Windows", "OS"), ("at_s,hour,usd_per_hour\n0,1,1\n0,2,3", "hour"),
      ("time,region,zone,usd_per_hour\n1772323200,east,a,1\n1772323260,west,a,2", "region"),
      ("at_s,price,currency\n0,1,USD\n5,1,EUR", "currency"),
    ])
  func distinguishingColumns(text: String, column: String) {
    let error = #expect(throws: UserFileError.self) { try RecordedPrices(text.utf8) }
    #expect(error?.place == .line(3, column: column))
  }

  @Test("A row number is not taken for the price")
  func numberedRows() {
    #expect(throws: UserFileError.self) { try RecordedPrices("1,2026-03-02T10:00:00Z,c5.large,eu-west-1a,0.04".utf8) }
  }

  @Test("Tables of one market stay series, and a history with missing columns is rejected")
  func series() throws {
    #expect(
      try RecordedPrices("at_s,usd_per_hour\n0,0.01\n60,0.02\n".utf8)
        == .series(steps([(0, .microUSD(10_000)), (60, .microUSD(20_000))])))
    let cases: [(String, String)] = [
      (
        "at_s,zone,usd_per_hour\n0,a,1",
        "the file: found a column zone without timestamp, expected timestamp,zone,instance,product,usd_per_hour"
      ),
      (
        "timestamp,instance,usd_per_hour\n2026-03-02T10:00:00Z,a,1\n2026-03-02T11:00:00Z,b,1",
        "line 3, column instance: found 'b', expected a, as above, or a column zone"
      ),
      (
        "timestamp,product,usd_per_hour\n2026-03-02T10:00:00Z,Windows,1\n2026-03-02T11:00:00Z,Linux/UNIX,1",
        "line 3, column product: found 'Linux/UNIX', expected Windows, as above, or a column zone"
      ),
      (
        "SPOTPRICEHISTORY\teu-west-1a\tc5.large\tLinux/UNIX\tcheap\t2026-03-02T11:00:00.000Z",
        "line 1: found 'eu-west-1a c5.large Linux/UNIX cheap 2026-03-02T11:00:00.000Z', expected a zone, an instance "
          + "type, a product, a price and a time such as 2016-04-25T12:06:56Z"
      ),
    ]
    for (text, message) in cases {
      let error = #expect(throws: UserFileError.self) { try RecordedPrices(text.utf8) }
      #expect(error?.description == message)
    }
  }
}

/// The error for prices that a file does not have lists those that it has.
@Suite struct PriceWishTests {
  private static let history = SpotPriceHistory(
    [
      ("2026-03-02T10:00:00Z", "c5.large", "eu-west-1a", "Linux/UNIX"),
      ("2026-03-02T11:00:00Z", "c5.large", "eu-west-1b", "Linux/UNIX"),
      ("2026-03-02T12:00:00Z", "m5.large", "eu-west-1a", "Windows"),
    ].map { time, type, zone, product in
      SpotPriceRecord(
        time: CalendarTime(time)!, pool: PricePool(type: InstanceTypeName(type), zone: zone, product: product),
        price: .microUSD(1))
    })

  private func answer(_ selection: PriceSelection, in history: SpotPriceHistory = history) -> String {
    do throws(PriceSelectionError) {
      return "\(try history.pool(for: selection))"
    } catch {
      return "\(error.part): \(error.description(of: "p.json"))"
    }
  }

  @Test("A query finds its pool, or lists the available ones, closest names first")
  func wishes() {
    #expect(answer(PriceSelection(type: "c5.large", zone: "eu-west-1b")) == "c5.large with Linux/UNIX in eu-west-1b")
    #expect(answer(PriceSelection(product: "Windows", region: "eu-west-1")) == "m5.large with Windows in eu-west-1a")
    #expect(
      answer(PriceSelection(type: "m5.lage", region: "eu-west-1"))
        == "type: found no price of m5.lage with Linux/UNIX in eu-west-1, expected one that p.json has: types m5.large, "
        + "c5.large; products Linux/UNIX, Windows; zones eu-west-1a, eu-west-1b; from 2026-03-02T10:00:00Z to "
        + "2026-03-02T12:00:00Z")
    #expect(
      answer(PriceSelection(type: "m5.large"))
        == "product: found no price of m5.large with Linux/UNIX, expected one that p.json has: type m5.large; product "
        + "Windows; zone eu-west-1a; from 2026-03-02T12:00:00Z to 2026-03-02T12:00:00Z")
    #expect(
      answer(PriceSelection(type: "c5.large", region: "us-east-1"))
        == "zone: found no price of c5.large with Linux/UNIX in us-east-1, expected one that p.json has: type c5.large; "
        + "product Linux/UNIX; zones eu-west-1a, eu-west-1b; from 2026-03-02T10:00:00Z to 2026-03-02T11:00:00Z")
    #expect(
      answer(PriceSelection(type: "c5.large", region: "eu-west-1"))
        == "zone: found several prices of c5.large with Linux/UNIX in eu-west-1, expected one that p.json has: type "
        + "c5.large; product Linux/UNIX; zones eu-west-1a, eu-west-1b; from 2026-03-02T10:00:00Z to 2026-03-02T11:00:00Z"
    )
    #expect(
      answer(PriceSelection(), in: SpotPriceHistory([]))
        == "none: found no price in p.json, expected one or more: a provider answers so for a region, type, product or "
        + "time of which it has none")
  }

  @Test("Zones of all providers map to their region")
  func regions() {
    let cases = [
      "us-east-1b": "us-east-1", "us-west-2-lax-1a": "us-west-2-lax-1", "us-central1-a": "us-central1",
      "westeurope": "westeurope", "eastus2": "eastus2",
    ]
    for (zone, region) in cases { #expect(PricePool(type: "t", zone: zone).region == region) }
  }
}
