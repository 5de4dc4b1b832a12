/// A wall-clock timestamp as used in files: nanoseconds since 1970-01-01T00:00:00Z, without leap seconds.
package struct CalendarTime: Hashable, Comparable, Sendable {
  /// Nanoseconds since the epoch.
  package var nanoseconds: Int64

  /// Creates a time from nanoseconds since the epoch.
  package init(nanoseconds: Int64) { self.nanoseconds = nanoseconds }

  /// Orders by time.
  package static func < (left: CalendarTime, right: CalendarTime) -> Bool { left.nanoseconds < right.nanoseconds }

  /// Parses RFC 3339, such as `2016-04-25T12:06:56.000Z` or `2016-04-25 14:06+02:00`.
  ///
  /// Years are 1970 to 2200, and seconds have up to nine decimals. Nil if the text is invalid or has no time zone.
  package init?(_ text: some StringProtocol) {
    let bytes = Array(text.utf8)
    func number(at start: Int, digits: Int = 2, after marks: String) -> Int64? {
      guard start + digits <= bytes.count, start == 0 || marks.utf8.contains(bytes[start - 1]) else { return nil }
      return UInt16(String(decoding: bytes[start..<start + digits], as: UTF8.self)).map(Int64.init)
    }
    guard let year = number(at: 0, digits: 4, after: ""), let month = number(at: 5, after: "-"),
      let day = number(at: 8, after: "-"), let hour = number(at: 11, after: "T "), hour < 24,
      let minute = number(at: 14, after: ":"), minute < 60,
      let zone = bytes[16...].firstIndex(where: { "Z+-".utf8.contains($0) })
    else { return nil }
    let seconds = zone == 16 ? "0" : String(decoding: bytes[17..<zone], as: UTF8.self)
    guard zone == 16 || bytes[16] == UInt8(ascii: ":"),
      let withinMinute = FixedDecimals.value(seconds, decimals: 9), withinMinute < 60_000_000_000
    else { return nil }
    var offset: Int64 = 0
    if !bytes[zone...].elementsEqual("Z".utf8) {
      guard bytes.count == zone + 6, let hours = number(at: zone + 1, after: "+-"), hours < 24,
        let minutes = number(at: zone + 4, after: ":"), minutes < 60
      else { return nil }
      offset = (bytes[zone] == UInt8(ascii: "+") ? 1 : -1) * (hours * 3_600 + minutes * 60)
    }
    self.init(
      year: year, month: month, day: day, seconds: hour * 3_600 + minute * 60 - offset, nanoseconds: withinMinute)
  }

  /// Creates a time from a date and the seconds since midnight; nil if the date is invalid or outside 1970 to 2200.
  private init?(year: Int64, month: Int64, day: Int64, seconds: Int64, nanoseconds fraction: Int64) {
    guard (1970...2200).contains(year), (1...12).contains(month), day >= 1, day <= Self.days(of: month, year) else {
      return nil
    }
    let days = Self.daysBefore(year) + (1..<month).reduce(0) { $0 + Self.days(of: $1, year) } + day - 1
    nanoseconds = (days * 86_400 + seconds) * 1_000_000_000 + fraction
  }

  private static func isLeap(_ year: Int64) -> Bool { year % 4 == 0 && (year % 100 != 0 || year % 400 == 0) }

  private static func days(of month: Int64, _ year: Int64) -> Int64 {
    switch month {
    case 2: isLeap(year) ? 29 : 28
    case 4, 6, 9, 11: 30
    default: 31
    }
  }

  private static func daysBefore(_ year: Int64) -> Int64 {
    let before = year - 1
    return (year - 1970) * 365 + (before / 4 - 492) - (before / 100 - 19) + (before / 400 - 4)
  }
}
