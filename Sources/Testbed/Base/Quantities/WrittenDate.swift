/// A date in user input, whose order of day and month may be ambiguous.
struct WrittenDate {
  private let year: Int64
  private let parts: (Int64, Int64)
  /// The order of day and month; nil if it must be inferred from other dates.
  private let order: DateOrder?

  /// Parses a leading date: `2025-01-31`, `20250131`, `31.1.2025`, `31/01/2025`, `01/31/2025`, `31 Jan 2025`, `Jan 31,
  /// 2025`.
  init?(_ text: inout TextScanner) {
    guard let first = Part(&text) else { return nil }
    if case .number(let value, digits: 8) = first {
      (year, parts, order) = (value / 10_000, (value / 100 % 100, value % 100), .monthFirst)
      return
    }
    guard let mark = text.scanDateMark(), let second = Part(&text), let other = text.scanDateMark(),
      let third = Part(&text)
    else { return nil }
    switch (first, second, third) {
    case (.number(let year, digits: 4), .number(let month, digits: 1...2), .number(let day, digits: 1...2))
    where mark == other:
      (self.year, parts, order) = (year, (month, day), .monthFirst)
    case (.number(let first, digits: 1...2), .number(let second, digits: 1...2), .number(let year, digits: 4))
    where mark == other && mark != UInt8(ascii: " "):
      (self.year, parts) = (year, (first, second))
      order = mark == UInt8(ascii: ".") ? .dayFirst : first == second ? .monthFirst : nil
    case (.number(let day, digits: 1...2), .month(let month), .number(let year, digits: 4)),
      (.month(let month), .number(let day, digits: 1...2), .number(let year, digits: 4)):
      (self.year, parts, order) = (year, (month, day), .monthFirst)
    default: return nil
    }
  }

  /// The order that the values imply when the format is ambiguous: a part above 12 cannot be the month.
  var proof: DateOrder? {
    guard order == nil else { return nil }
    if parts.0 > 12 { return parts.1 > 12 ? nil : .dayFirst }
    return parts.1 > 12 ? .monthFirst : nil
  }

  /// Year, month and day, given the order inferred from the rest of the file; nil if it is still ambiguous.
  func resolved(_ known: DateOrder?) -> (year: Int64, month: Int64, day: Int64)? {
    (order ?? known ?? proof).map(read)
  }

  /// Both possible dates, in an unambiguous form.
  var readings: [String] {
    [DateOrder.dayFirst, .monthFirst].map { order in
      let (year, month, day) = read(order)
      return "\(year)-\(month < 10 ? "0" : "")\(month)-\(day < 10 ? "0" : "")\(day)"
    }
  }

  private func read(_ order: DateOrder) -> (year: Int64, month: Int64, day: Int64) {
    order == .dayFirst ? (year, parts.1, parts.0) : (year, parts.0, parts.1)
  }

  private enum Part {
    case number(Int64, digits: Int)
    case month(Int64)

    init?(_ text: inout TextScanner) {
      if let (value, digits) = text.takeNumber(atMost: 8) {
        self = .number(value, digits: digits)
        return
      }
      let name = text.takeWord()
      let months = ["jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec"]
      guard name.utf8.count >= 3, let month = months.firstIndex(where: { name.hasPrefix($0) }) else { return nil }
      self = .month(Int64(month + 1))
    }
  }
}

extension TextScanner {
  /// Consumes a separator between date parts; a comma and spaces count as one space.
  fileprivate mutating func scanDateMark() -> UInt8? {
    for mark in ["-", "/", "."] as [Unicode.Scalar] where take(mark) { return UInt8(ascii: mark) }
    let hasComma = take(",")
    return skipBlanks() || hasComma ? UInt8(ascii: " ") : nil
  }
}
