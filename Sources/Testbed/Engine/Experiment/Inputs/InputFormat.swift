import Glibc
import Raft
import RaftBase
import RaftCloud
import RaftNetworkModel
import RaftWorkload

/// The CSV format of one kind of ``InputFile``: seconds and a value, with the columns of `eraft import`.
struct InputFormat<Row: Hashable & Sendable>: Sendable {
  let kind: InputFile.Kind
  let header: String
  let fields: @Sendable (Row) -> (time: TimeSpan, value: String)
  /// Nil if the time or the value is out of range.
  let row: @Sendable (_ time: TimeSpan, _ value: String) -> Row?

  func file(of rows: [Row]) -> InputFile {
    var text = header + "\n"
    for row in rows {
      let (time, value) = fields(row)
      let isWhole = time.nanoseconds % 1_000_000_000 == 0
      text +=
        isWhole ? String(time.nanoseconds / 1_000_000_000) : FixedDecimals.shortText(time.nanoseconds, decimals: 9)
      text += "," + value + "\n"
    }
    return InputFile(kind, bytes: Array(text.utf8))
  }

  /// The rows of a file that a spec names; throws unless it is in this format and its times count from its start.
  func trace(in bytes: [UInt8]) throws(UserFileError) -> [Row] {
    let rows = try rows(in: bytes)
    let start = fields(rows[0]).time
    guard start < Self.earliestUnixTime else { throw UserFileError(found: "\(start)", expected: "an earlier start") }
    return rows
  }

  /// The importer takes later times to count from 1970.
  private static var earliestUnixTime: TimeSpan { .seconds(500_000_000) }

  /// At least one row. Comments may precede the header.
  func rows(in file: [UInt8]) throws(UserFileError) -> [Row] {
    var offset = 0
    // With memchr, because this module is not optimised.
    func text(until end: Unicode.Scalar) -> String {
      file.withUnsafeBytes { bytes in
        guard offset < bytes.count, let start = bytes.baseAddress?.advanced(by: offset) else { return "" }
        let rest = bytes.count - offset
        let count = memchr(start, Int32(end.value), rest).map { UnsafeRawPointer($0) - start } ?? rest
        offset += count + 1
        return String(decoding: UnsafeRawBufferPointer(start: start, count: count), as: UTF8.self)
      }
    }
    var columns = text(until: "\n")
    while columns.hasPrefix("#") { columns = text(until: "\n") }
    guard columns == header else {
      throw UserFileError(.line(1, column: nil), found: SpecNode.quote(columns), expected: header)
    }
    var rows: [Row] = []
    var previous: Int64 = -1
    repeat {
      let (seconds, value) = (text(until: ","), text(until: "\n"))
      guard let time = FixedDecimals.value(seconds, decimals: 9), time > previous,
        let row = row(TimeSpan(nanoseconds: time), value)
      else {
        throw UserFileError(
          .line(rows.count + 2, column: nil), found: SpecNode.quote("\(seconds),\(value)"),
          expected: "\(header) within their limits, at a later time than the row before")
      }
      rows.append(row)
      previous = time
    } while offset < file.count
    return rows
  }
}

extension InputFormat<RatePoint> {
  static let load = InputFormat(
    kind: .load, header: "time_s,rate_per_s", fields: { ($0.time, $0.rate.description) },
    row: { time, text in
      let most = RateTrace.largestNumber
      guard let rate = Double(text), !text.contains("x"), rate >= 0, rate <= most, time.seconds <= most
      else { return nil }
      return RatePoint(time: time, rate: rate)
    })
}

extension InputFormat<PriceSeries.Step> {
  static let prices = InputFormat(
    kind: .prices, header: "at_s,usd_per_hour",
    fields: { ($0.at, FixedDecimals.shortText($0.value.nanoUSDPerHour, decimals: 9)) },
    row: { time, text in
      guard let price = HourlyRate(usdPerHour: text), time <= DurationText.longest else { return nil }
      return .init(at: time, value: price)
    })
}

extension InputFormat<StepSeries<Int>.Step> {
  static let revocations = InputFormat(
    kind: .revocations, header: "at_s,count", fields: { ($0.at, String($0.value)) },
    row: { time, text in
      guard let count = Int(text), RevocationKeys.counts.contains(count), time <= DurationText.longest
      else { return nil }
      return .init(at: time, value: count)
    })
}

extension InputFormat<RoundTripTrace.Sample> {
  static let roundTrips = InputFormat(
    kind: .roundTrips, header: "at_s,rtt_ms",
    fields: { ($0.at, FixedDecimals.shortText($0.roundTrip.nanoseconds, decimals: 6)) },
    row: { time, text in FixedDecimals.value(text, decimals: 6).map { .init(at: time, roundTrip: .nanoseconds($0)) } })
}
