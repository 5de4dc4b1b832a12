/// Why a text is not a valid quantity.
package enum QuantityError: Error, Hashable, Sendable {
  /// It is not a number followed by a unit.
  case malformed(expected: String)
  /// It is a number without the unit that it needs.
  case missingUnit(expected: String)
  /// Its unit is not valid for this kind of quantity.
  case unknownUnit(String, expected: String)
  /// It is too precise or too large for the type.
  case outOfRange(expected: String)

  /// What would have been right, to follow the words "found …, expected ".
  package var expectation: String {
    switch self {
    case .malformed(let expected), .outOfRange(let expected): expected
    case .missingUnit(let expected): "\(expected): the unit is missing"
    case .unknownUnit(let unit, let expected): "\(expected): \(SpecNode.quote(unit)) is no unit here"
    }
  }
}

/// A parsed number whose unit is not resolved yet: `-1.5h` has the digits 15, one fractional digit, and the unit `h`.
struct QuantityText {
  var isNegative = false
  var digits: Int128 = 0
  var fractionDigits = 0
  /// The number without its unit, as written.
  var number: Substring
  var unit: Substring

  /// Splits a text; nil when it does not start with a number of at most 38 digits, which is what 128 bits hold.
  init?(_ text: String) {
    var rest = text[...]
    if rest.first == "-" || rest.first == "+" { isNegative = rest.removeFirst() == "-" }
    var (count, sawPoint) = (0, false)
    while let character = rest.first {
      if character == ".", !sawPoint {
        sawPoint = true
      } else if let digit = character.isASCII ? character.wholeNumberValue : nil {
        guard count < 38 else { return nil }
        digits = digits * 10 + Int128(digit)
        count += 1
        if sawPoint { fractionDigits += 1 }
      } else {
        break
      }
      rest.removeFirst()
    }
    guard count > 0, !text.hasSuffix(".") else { return nil }
    // Programs write small numbers as 5e-05.
    if rest.hasPrefix("e-") || rest.hasPrefix("E-") {
      let exponent = rest.dropFirst(2).prefix { $0.isNumber }
      guard let places = Int(exponent), places < 38 - fractionDigits else { return nil }
      fractionDigits += places
      rest = rest[exponent.endIndex...]
    }
    number = text[..<rest.startIndex]
    unit = rest
    while unit.first == " " { unit.removeFirst() }
  }

  /// The number times `scale` when that is whole and fits, with its sign.
  ///
  /// A number of 15 digits or more is a computed float, such as 0.30000000000000004, and is rounded, but never to zero.
  func scaled(by scale: Int64) -> Int64? {
    var divisor: Int128 = 1
    for _ in 0..<fractionDigits { divisor *= 10 }
    let (product, overflow) = digits.multipliedReportingOverflow(by: Int128(scale))
    let (quotient, remainder) = product.quotientAndRemainder(dividingBy: divisor)
    guard !overflow, let magnitude = Int64(exactly: quotient + (remainder >= divisor - remainder ? 1 : 0)),
      remainder == 0 || (digits >= 100_000_000_000_000 && magnitude > 0)
    else { return nil }
    return isNegative ? -magnitude : magnitude
  }

  /// The number divided by `divisor`, rounded to the nearest `Double`.
  func real(dividedBy divisor: Double = 1) -> Double { (Double(number) ?? 0) / divisor }
}

/// A named multiple of a quantity's base unit.
package struct QuantityUnit: Sendable {
  var name: String
  var scale: Int64

  package init(name: String, scale: Int64) { (self.name, self.scale) = (name, scale) }
}

extension [QuantityUnit] {
  /// Parses a text into its exact value in the base unit.
  package func parse(_ text: String, expected: String) throws(QuantityError) -> Int64 {
    guard let decimal = QuantityText(text) else { throw .malformed(expected: expected) }
    let unit = decimal.unit
    if unit.isEmpty {
      if decimal.digits == 0 { return 0 }
      throw .missingUnit(expected: expected)
    }
    guard let match = first(where: { $0.name == unit }) else {
      throw .unknownUnit(String(unit), expected: expected)
    }
    guard let value = decimal.scaled(by: match.scale) else { throw .outOfRange(expected: expected) }
    return value
  }

  /// Formats the value in the largest unit that divides it evenly; `self` must be in ascending order.
  package func format(_ value: Int64, zero: String) -> String {
    if value == 0 { return zero }
    let unit = last { value % $0.scale == 0 } ?? self[0]
    return "\(value / unit.scale)\(unit.name)"
  }
}
