import Raft
import RaftBase
import RaftCloud
import RaftNetworkModel

/// The formats of `eraft import` whose rows have names: price histories and latencies.
enum LabelledFormats {
  /// Reads the records of a price history, of which there may be none.
  static func priceHistory(in bytes: [UInt8]) throws(UserFileError) -> [SpotPriceRecord] {
    try rows(in: bytes, header: ["timestamp", "zone", "instance", "product", "usd_per_hour"]) { fields in
      guard let time = CalendarTime(fields[0]), let price = HourlyRate(usdPerHour: fields[4]) else { return nil }
      let pool = PricePool(type: InstanceTypeName(fields[2]), zone: fields[1], product: fields[3])
      return SpotPriceRecord(time: time, pool: pool, price: price)
    }
  }

  /// Reads round trips between sites. A direction without a row gets that of the other, and a site without a row to itself
  /// `LatencyTable.defaultWithinSite`.
  static func latencies(in bytes: [UInt8]) throws(UserFileError) -> [PairDelay] {
    var sites: [String] = []
    var roundTrips: [String: [String: TimeSpan]] = [:]
    _ = try rows(in: bytes, header: ["from", "to", "rtt_ms"]) { fields -> Void? in
      guard let nanoseconds = FixedDecimals.value(fields[2], decimals: 6),
        (0...2 * LatencyTable.longestDelay.nanoseconds).contains(nanoseconds)
      else { return nil }
      for site in fields.prefix(2) where roundTrips[site] == nil {
        guard isSiteName(site), sites.count < LatencyTable.mostSites else { return nil }
        sites.append(site)
        roundTrips[site] = [:]
      }
      // Each direction gets a whole number of nanoseconds.
      let earlier = roundTrips[fields[0]]?.updateValue(.nanoseconds(nanoseconds + nanoseconds % 2), forKey: fields[1])
      return earlier == nil ? () : nil
    }
    guard !sites.isEmpty else { throw UserFileError(found: "no row", expected: "a row per pair of sites") }
    return sites.flatMap { from in
      sites.compactMap { to in
        let given = roundTrips[from]?[to] ?? roundTrips[to]?[from]
        let roundTrip = given ?? (from == to ? LatencyTable.defaultWithinSite : nil)
        return roundTrip.map { PairDelay(from: from, to: to, roundTrip: $0) }
      }
    }
  }

  private static func isSiteName(_ text: String) -> Bool {
    text.utf8.count <= 64 && text.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || "._-".contains($0)) }
  }

  private static func rows<Row>(
    in bytes: [UInt8], header: [String], _ row: ([String]) -> Row?
  ) throws(UserFileError) -> [Row] {
    var records = TableRecords(bytes, separator: UInt8(ascii: ","))
    guard try records.next(), records.strings == header else {
      throw UserFileError(found: "another header", expected: header.joined(separator: ","))
    }
    var rows: [Row] = []
    while try records.next() {
      let fields = records.strings
      guard fields.count == header.count, !fields.contains(""), let row = row(fields) else {
        throw UserFileError(found: fields.joined(separator: ","), expected: header.joined(separator: ","))
      }
      rows.append(row)
    }
    return rows
  }
}
