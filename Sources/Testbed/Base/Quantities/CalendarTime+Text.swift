extension CalendarTime: CustomStringConvertible {
  /// The time in UTC, such as `2016-04-25T12:06:56Z`, with as many decimals as it needs.
  package var description: String {
    func padded(_ number: Int64, _ width: Int) -> String {
      let digits = String(number)
      return String(repeating: "0", count: max(0, width - digits.count)) + digits
    }
    let ofDay = (nanoseconds % Self.day + Self.day) % Self.day
    let date = Self.date((nanoseconds - ofDay) / Self.day)
    let (seconds, fraction) = ofDay.quotientAndRemainder(dividingBy: 1_000_000_000)
    let clock = [seconds / 3_600, seconds / 60 % 60, seconds % 60].map { padded($0, 2) }.joined(separator: ":")
    let decimals = fraction == 0 ? "" : "." + String(padded(fraction, 9).reversed().drop { $0 == "0" }.reversed())
    return "\(padded(date.year, 4))-\(padded(date.month, 2))-\(padded(date.day, 2))T\(clock)\(decimals)Z"
  }

  private static let day: Int64 = 86_400 * 1_000_000_000

  /// Converts days since 1970-01-01 to a date. Internally years begin in March, so that a leap day comes last.
  private static func date(_ day: Int64) -> (year: Int64, month: Int64, day: Int64) {
    // Days since 0000-03-01; four centuries have 146,097 days.
    let days = day + 719_468
    let era = (days >= 0 ? days : days - 146_096) / 146_097
    let ofEra = days - era * 146_097
    let yearOfEra = (ofEra - ofEra / 1_460 + ofEra / 36_524 - ofEra / 146_096) / 365
    let ofYear = ofEra - (365 * yearOfEra + yearOfEra / 4 - yearOfEra / 100)
    let month = (5 * ofYear + 2) / 153
    return (
      yearOfEra + era * 400 + (month >= 10 ? 1 : 0), month >= 10 ? month - 9 : month + 3,
      ofYear - (153 * month + 2) / 5 + 1
    )
  }
}
