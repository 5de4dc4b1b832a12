import RaftBase

/// Spot prices of machines from Google's price list (`services/6F81-5844-456A/skus` of the Cloud Billing Catalog).
///
/// The list has a price per vCPU and one per GiB for each family and region, and a machine's price is the sum of these
/// parts. Prices are derived for the families E2, N1, N2 and N2D with 2 to 16 vCPUs.
struct GooglePrices {
  /// A price of a part, in a region, since a time.
  private struct Part {
    var time: CalendarTime
    var price: HourlyRate
    /// How many regions the item covers. A regional item takes precedence over a continental one.
    var regions: Int
    /// The description of its item.
    var item = ""
  }

  /// A family in a region.
  private struct Place: Hashable {
    var family: String
    var region: String
  }

  /// Hundredths of a GiB per vCPU, by the middle of a machine's name.
  private static let memory: [String: [(kind: String, hundredths: Int64)]] = [
    "e2": [("standard", 400), ("highmem", 800), ("highcpu", 100)],
    "n1": [("standard", 375), ("highmem", 650), ("highcpu", 90)],
    "n2": [("standard", 400), ("highmem", 800), ("highcpu", 100)],
    "n2d": [("standard", 400), ("highmem", 800), ("highcpu", 100)],
  ]

  private var cores: [Place: [Part]] = [:]
  private var gibibytes: [Place: [Part]] = [:]

  /// Adds the parts of another page, or of a list from another day.
  mutating func merge(_ other: GooglePrices) {
    cores.merge(other.cores, uniquingKeysWith: +)
    gibibytes.merge(other.gibibytes, uniquingKeysWith: +)
  }

  /// Reads an item, and keeps it when it is the spot price of a part.
  mutating func readItem(_ reader: inout JSONReader) throws(UserFileError) {
    var description = ""
    var regions: [String] = []
    var part: Part?
    try reader.object { reader, key throws(UserFileError) in
      switch key {
      case "description": description = try reader.scalar()
      case "serviceRegions":
        try reader.array { reader throws(UserFileError) in regions.append(try reader.scalar()) }
      case "pricingInfo":
        try reader.array { reader throws(UserFileError) in part = try Self.part(&reader) ?? part }
      default: try reader.skip()
      }
    }
    let words = description.split(separator: " ")
    guard var part, description.hasPrefix("Spot Preemptible "), words.count > 4, !words.contains("Custom"),
      let instance = words.firstIndex(of: "Instance"), instance + 1 < words.count
    else { return }
    let family = words[2].lowercased()
    guard Self.memory[family] != nil else { return }
    (part.regions, part.item) = (regions.count, description)
    for region in regions {
      let place = Place(family: family, region: region)
      switch words[instance + 1] {
      case "Core": cores[place, default: []].append(part)
      case "Ram": gibibytes[place, default: []].append(part)
      default: return
      }
    }
  }

  /// The prices of machines for which there are both parts.
  var records: [SpotPriceRecord] {
    var records: [SpotPriceRecord] = []
    for (place, parts) in cores {
      let (cores, memories) = (Self.mostSpecific(parts), Self.mostSpecific(gibibytes[place] ?? []))
      for time in Set((cores + memories).map(\.time)) {
        for core in Self.current(cores, at: time) {
          for memory in Self.current(memories, at: time) { records += Self.machines(in: place, core, memory) }
        }
      }
    }
    return records
  }

  /// A warning about the machines for which one part is missing, if any.
  var incompleteNote: TableNote? {
    let places = Set(cores.keys).symmetricDifference(gibibytes.keys).map { "\($0.family) (\($0.region))" }
    guard let first = places.min() else { return nil }
    return TableNote(
      found: "only the vCPU price or the memory price of \(first)"
        + (places.count > 1 ? " and \(places.count - 1) more" : ""),
      readAs: "no price", advice: "give all pages of the list")
  }

  /// The prices of the item that covers the fewest regions.
  private static func mostSpecific(_ parts: [Part]) -> [Part] {
    let item = parts.min { $0.regions < $1.regions }?.item
    return parts.filter { $0.item == item }
  }

  /// The distinct prices in force at a time. Several are a contradiction, which the history reports.
  private static func current(_ parts: [Part], at time: CalendarTime) -> [Part] {
    let latest = parts.map(\.time).filter { $0 <= time }.max()
    var seen: Set<HourlyRate> = []
    return parts.filter { $0.time == latest && seen.insert($0.price).inserted }
  }

  private static func machines(in place: Place, _ core: Part, _ gibibyte: Part) -> [SpotPriceRecord] {
    memory[place.family, default: []].flatMap { kind, hundredths in
      ([2, 4, 8, 16] as [Int64]).map { count in
        let perCPU = (gibibyte.price.nanoUSDPerHour * hundredths + 50) / 100
        let pool = PricePool(type: InstanceTypeName("\(place.family)-\(kind)-\(count)"), zone: place.region)
        return SpotPriceRecord(
          time: max(core.time, gibibyte.time), pool: pool,
          price: HourlyRate(nanoUSDPerHour: count * (core.price.nanoUSDPerHour + perCPU)))
      }
    }
  }

  /// The price in an element of `pricingInfo`; nil if it has no price in USD.
  private static func part(_ reader: inout JSONReader) throws(UserFileError) -> Part? {
    var time: CalendarTime?
    var price: HourlyRate?
    try reader.object { reader, key throws(UserFileError) in
      switch key {
      case "effectiveTime": time = try reader.time()
      case "pricingExpression":
        try reader.object { reader, key throws(UserFileError) in
          guard key == "tieredRates" else { return try reader.skip() }
          try reader.array { reader throws(UserFileError) in
            try reader.object { reader, key throws(UserFileError) in
              guard key == "unitPrice" else { return try reader.skip() }
              price = try money(&reader)
            }
          }
        }
      default: try reader.skip()
      }
    }
    guard let time, let price else { return nil }
    return Part(time: time, price: price, regions: 0)
  }

  /// Reads an amount in Google's format: whole units and billionths.
  private static func money(_ reader: inout JSONReader) throws(UserFileError) -> HourlyRate? {
    var (units, nanos, currency) = (Int64(0), Int64(0), "USD")
    try reader.object { reader, key throws(UserFileError) in
      switch key {
      case "units": units = Int64(try reader.scalar()) ?? -1
      case "nanos": nanos = Int64(try reader.scalar()) ?? -1
      case "currencyCode": currency = try reader.scalar()
      default: try reader.skip()
      }
    }
    guard currency == "USD" else { throw reader.error(found: "prices in \(currency)", expected: "prices in USD") }
    guard (0...1_000).contains(units), (0..<1_000_000_000).contains(nanos) else { return nil }
    return HourlyRate(nanoUSDPerHour: units * 1_000_000_000 + nanos)
  }
}
