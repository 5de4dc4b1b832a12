/// A wall-clock timestamp as used in files: nanoseconds since 1970-01-01T00:00:00Z, without leap seconds.
package struct CalendarTime: Hashable, Comparable, Sendable {
  /// Nanoseconds since the epoch.
  package var nanoseconds: Int64

  /// Creates a time from nanoseconds since the epoch.
  package init(nanoseconds: Int64) { self.nanoseconds = nanoseconds }

  /// Orders by time.
  package static func < (left: CalendarTime, right: CalendarTime) -> Bool { left.nanoseconds < right.nanoseconds }

  /// Parses `2016-04-25T12:06:56.000Z` and common variants: a space for the `T`, offsets such as `+05:30`, `+0530` and
  /// `UTC`, no seconds, `25.04.2016 12:06 UTC`, `25 Apr 2016 12:06 UTC`, seconds or milliseconds since 1970.
  ///
  /// Years are 1970 to 2200, and seconds have up to nine decimals. Nil if the text is invalid, has no time zone, or has
  /// an ambiguous order of day and month.
  package init?(_ text: some StringProtocol) {
    guard case .time(let time) = WrittenTime(text, order: nil, isUTC: false) else { return nil }
    self = time
  }

  /// Creates a time from a date and the seconds since midnight; nil if the date is invalid or outside 1970 to 2200.
  init?(year: Int64, month: Int64, day: Int64, seconds: Int64, nanoseconds fraction: Int64) {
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
