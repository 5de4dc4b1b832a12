/// An exact decimal number from a file, so that prices reach a bill without floating-point rounding.
package struct DecimalNumber: Hashable, Sendable, CustomStringConvertible {
  /// The number in plain notation, such as `-1234.5`: a decimal point, no exponent and no thousands separators.
  package let description: String

  /// The nearest `Double`.
  package var double: Double { Double(description) ?? .nan }

  /// The value as an `Int`; nil if it is fractional or out of range.
  package var integer: Int? { Int(description) }

  /// The fast path for a number in plain notation; nil for any other.
  init?(plain text: ArraySlice<UInt8>) {
    let digits = text.first == UInt8(ascii: "-") ? text.dropFirst() : text
    guard digits.count <= 40, let first = digits.first, let last = digits.last else { return nil }
    var point: Int?
    for index in digits.indices where digits[index] &- UInt8(ascii: "0") > 9 {
      guard digits[index] == UInt8(ascii: "."), point == nil else { return nil }
      point = index
    }
    // Require no leading or trailing zeros, and a digit on both sides of the point.
    guard (point ?? digits.endIndex) == digits.startIndex + 1 || first != UInt8(ascii: "0"),
      point != digits.startIndex, point == nil || last > UInt8(ascii: "0")
    else { return nil }
    description = String(decoding: text, as: UTF8.self)
  }

  /// Creates `digits` × 10^`exponent`; nil for no digits, more than 400, or an exponent beyond ±800.
  init?(digits: [UInt8], exponent: Int, isNegative: Bool) {
    guard !digits.isEmpty, digits.count <= 400, abs(exponent) <= 800 else { return nil }
    var digits = digits
    var exponent = exponent
    // Strip trailing zeros after the decimal point.
    while exponent < 0, digits.count > 1, digits.last == UInt8(ascii: "0") {
      digits.removeLast()
      exponent += 1
    }
    if digits == [UInt8(ascii: "0")] { exponent = 0 }
    if exponent > 0 { digits += [UInt8](repeating: UInt8(ascii: "0"), count: exponent) }
    let decimals = max(0, -exponent)
    if digits.count <= decimals {
      digits = [UInt8](repeating: UInt8(ascii: "0"), count: decimals + 1 - digits.count) + digits
    }
    let whole = digits.dropLast(decimals)
    let start = whole.firstIndex { $0 != UInt8(ascii: "0") } ?? whole.endIndex - 1
    var text = isNegative ? "-" : ""
    text += String(decoding: whole[start...], as: UTF8.self)
    if decimals > 0 { text += "." + String(decoding: digits.suffix(decimals), as: UTF8.self) }
    description = text
  }
}
