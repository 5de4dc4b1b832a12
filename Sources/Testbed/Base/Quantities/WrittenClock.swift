/// The time of day and time zone after a date in user input.
struct WrittenClock {
  /// Seconds since midnight.
  private(set) var seconds: Int64 = 0
  /// The fractional part of the second.
  private(set) var nanoseconds: Int64 = 0
  /// The UTC offset in seconds; nil if the text has no time zone.
  private(set) var offset: Int64?

  /// Parses all remaining text: `T18:00:00.25Z`, ` 18:00 +01:00`, ` 6:00 PM UTC`, or an empty string.
  init?(_ text: inout TextScanner) {
    _ = text.take(",")
    let hasBlank = text.skipBlanks()
    if text.isAtEnd { return }
    if text.take("T") || text.take("t") || hasBlank {
      guard readTime(&text) else { return nil }
      text.skipBlanks()
    }
    guard readZone(&text), text.isAtEnd else { return nil }
  }

  private mutating func readTime(_ text: inout TextScanner) -> Bool {
    guard let (number, digits) = text.takeNumber(atMost: 6) else { return false }
    var (hour, minute, second): (Int64, Int64, Int64?) = (number, 0, nil)
    if digits == 6 {
      (hour, minute, second) = (hour / 10_000, hour / 100 % 100, hour % 100)
    } else {
      guard digits <= 2, text.take(":"), let value = text.takeTwoDigits() else { return false }
      minute = value
      if text.take(":") {
        guard let value = text.takeTwoDigits() else { return false }
        second = value
      }
    }
    if second != nil, text.take(".") || text.take(",") {
      guard let (value, decimals) = text.takeNumber(atMost: 9) else { return false }
      nanoseconds = (decimals..<9).reduce(value) { scaled, _ in scaled * 10 }
    }
    var halves = text
    halves.skipBlanks()
    let half = halves.takeWord()
    if half == "am" || half == "pm" {
      guard (1...12).contains(hour) else { return false }
      hour = hour % 12 + (half == "pm" ? 12 : 0)
      text = halves
    }
    seconds = hour * 3_600 + minute * 60 + (second ?? 0)
    return hour < 24 && minute < 60 && second ?? 0 < 60
  }

  /// Reads `Z`, `UTC`, `+01:00`, `+0100`, `+01`, `+0000 UTC` or nothing.
  private mutating func readZone(_ text: inout TextScanner) -> Bool {
    let isEast = text.take("+")
    if isEast || text.take("-") {
      guard let (number, digits) = text.takeNumber(atMost: 4), digits == 2 || digits == 4 else { return false }
      var (hours, minutes): (Int64, Int64) = (number, 0)
      if digits == 4 {
        (hours, minutes) = (hours / 100, hours % 100)
      } else if text.take(":") {
        guard let value = text.takeTwoDigits() else { return false }
        minutes = value
      }
      guard hours < 24, minutes < 60 else { return false }
      offset = (isEast ? 1 : -1) * (hours * 3_600 + minutes * 60)
      text.skipBlanks()
    }
    switch text.takeWord() {
    case "": return true
    case "z", "utc", "gmt":
      // `+0000 UTC` is redundant, but `+0100 UTC` is contradictory.
      defer { offset = 0 }
      return (offset ?? 0) == 0
    default: return false
    }
  }
}
