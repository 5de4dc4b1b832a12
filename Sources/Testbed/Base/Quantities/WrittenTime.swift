/// Whether the day or the month comes first in dates such as 13/01/2025.
enum DateOrder: Hashable {
  case dayFirst
  case monthFirst

  /// The order that a date implies, since 13 cannot be a month; nil if it is ambiguous.
  init?(provenBy text: String) {
    var scanner = TextScanner(text)
    guard let proof = WrittenDate(&scanner)?.proof else { return nil }
    self = proof
  }
}

/// A timestamp in user input, or what is missing to interpret it.
enum WrittenTime: Hashable {
  case time(CalendarTime)
  /// The text has no time zone.
  case lacksZone
  /// The text may mean either of two dates.
  case dayOrMonth([String])
  /// The text is something else.
  case none

  /// Reads a text; `order` is what the rest of the file says about its dates, and `isUTC` whether its column says so.
  init(_ text: some StringProtocol, order: DateOrder?, isUTC: Bool) {
    if let time = Self.compact(text) {
      self = isUTC ? .time(time) : .lacksZone
      return
    }
    if let time = Self.sinceEpoch(Array(text.utf8)) {
      self = .time(time)
      return
    }
    var scanner = TextScanner(text)
    guard let written = WrittenDate(&scanner), let clock = WrittenClock(&scanner) else {
      self = .none
      return
    }
    guard let date = written.resolved(order) else {
      self = .dayOrMonth(written.readings)
      return
    }
    guard
      let time = CalendarTime(
        year: date.year, month: date.month, day: date.day, seconds: clock.seconds, nanoseconds: clock.nanoseconds)
    else {
      self = .none
      return
    }
    guard let offset = clock.offset ?? (isUTC ? 0 : nil) else {
      self = .lacksZone
      return
    }
    self = .time(CalendarTime(nanoseconds: time.nanoseconds - offset * 1_000_000_000))
  }

  /// Reads `YYYYMMDDHH`, with or without minutes and seconds, as UTC.
  ///
  /// As seconds since 1970, ten such digits would lie in 2032 or later, which no recording does.
  static func compact(_ text: some StringProtocol) -> CalendarTime? {
    let count = text.utf8.count
    guard count == 10 || count == 12 || count == 14, text.utf8.allSatisfy({ (0x30...0x39).contains($0) }),
      let number = Int64(String(text) + String(repeating: "0", count: 14 - count))
    else { return nil }
    let (date, hour, minute, second) = (number / 1_000_000, number / 10_000 % 100, number / 100 % 100, number % 100)
    guard hour < 24, minute < 60, second < 60 else { return nil }
    return CalendarTime(
      year: date / 10_000, month: date / 100 % 100, day: date % 100, seconds: hour * 3_600 + minute * 60 + second,
      nanoseconds: 0)
  }

  /// Other ten digits are seconds since 1970, and thirteen are milliseconds. Both may have decimals.
  private static func sinceEpoch(_ text: [UInt8]) -> CalendarTime? {
    let parts = text.split(separator: UInt8(ascii: "."), omittingEmptySubsequences: false)
    guard (1...2).contains(parts.count), [10, 13].contains(parts[0].count),
      parts.allSatisfy({ !$0.isEmpty && $0.allSatisfy { (0x30...0x39).contains($0) } }),
      let whole = Int64(String(decoding: parts[0], as: UTF8.self))
    else { return nil }
    let seconds = parts[0].count == 13 ? whole / 1_000 : whole
    guard seconds < 7_289_654_400 else { return nil }
    let (places, scale): (Int, Int64) = parts[0].count == 13 ? (6, 1_000_000) : (9, 1_000_000_000)
    let decimals = parts.count == 1 ? [] : Array(parts[1].prefix(places))
    let fraction = decimals + [UInt8](repeating: 0x30, count: places - decimals.count)
    return CalendarTime(nanoseconds: whole * scale + (Int64(String(decoding: fraction, as: UTF8.self)) ?? 0))
  }
}
