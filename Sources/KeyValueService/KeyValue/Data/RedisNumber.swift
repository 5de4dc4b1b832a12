#if canImport(Musl)
  import Musl
#else
  import Glibc
#endif

/// Redis-compatible number parsing and formatting.
package enum RedisNumber {
  /// Parses a 64-bit decimal integer in canonical form: no plus sign, leading zeros or surrounding characters.
  package static func integer(_ text: [UInt8]) -> Int64? { text.withUnsafeBytes { integer($0) } }

  /// Parses a 64-bit decimal integer in canonical form.
  @inlinable
  package static func integer(_ text: UnsafeRawBufferPointer) -> Int64? {
    var place = 0
    let isNegative = !text.isEmpty && text[0] == UInt8(ascii: "-")
    if isNegative { place = 1 }
    guard place < text.count, text.count <= 20 else { return nil }
    if text[place] == UInt8(ascii: "0") { return text.count == 1 ? 0 : nil }
    var value: UInt64 = 0
    while place < text.count {
      let digit = text[place] &- UInt8(ascii: "0")
      guard digit <= 9 else { return nil }
      let (tenfold, first) = value.multipliedReportingOverflow(by: 10)
      let (next, second) = tenfold.addingReportingOverflow(UInt64(digit))
      if first || second { return nil }
      value = next
      place += 1
    }
    if isNegative { return value <= 1 << 63 ? Int64(truncatingIfNeeded: 0 &- value) : nil }
    return Int64(exactly: value)
  }

  /// Parses a bound of a score range. Redis is more lenient here: an overflow is infinite, and an empty string is 0.
  static func bound(_ text: [UInt8]) -> Double? {
    if text.isEmpty { return 0 }
    let value = Double(String(decoding: text, as: UTF8.self))
    return value?.isNaN == true ? nil : value
  }

  /// Parses a floating-point number or an infinity. Also returns nil on overflow or underflow.
  static func double(_ text: [UInt8]) -> Double? {
    guard !text.isEmpty, let value = bound(text) else { return nil }
    func isDigit(_ byte: UInt8) -> Bool { byte &- UInt8(ascii: "0") < 10 }
    if value.isInfinite, text.contains(where: isDigit) { return nil }
    let digits = text.prefix { $0 | 0x20 != UInt8(ascii: "e") && $0 | 0x20 != UInt8(ascii: "p") }
    if value == 0, digits.contains(where: { isDigit($0) && $0 != UInt8(ascii: "0") }) { return nil }
    return value
  }

  /// Formats a score with 17 significant digits, enough to round-trip.
  package static func bytes(_ value: Double) -> [UInt8] {
    if value.isInfinite { return Array((value > 0 ? "inf" : "-inf").utf8) }
    if abs(value) < 1e17, value.rounded(.towardZero) == value, !(value == 0 && value.sign == .minus) {
      return Array(String(Int64(value)).utf8)
    }
    return withUnsafeTemporaryAllocation(of: CChar.self, capacity: 40) { buffer in
      let count = withVaList([value]) { vsnprintf(buffer.baseAddress!, buffer.count, "%.17g", $0) }
      return buffer[..<Int(count)].map(UInt8.init(bitPattern:))
    }
  }
}

/// A fixed-point number with 17 decimal places, so that sums are exact and the same on every machine.
struct FixedPoint {
  private static let places = 17
  private static let one: Int128 = 100_000_000_000_000_000

  private let value: Int128

  private init(_ value: Int128) { self.value = value }

  /// Parses digits with an optional sign, point and exponent; nil if malformed or beyond 21 integer digits.
  init?(_ text: [UInt8]) {
    var (digits, shift, place): (Int128, Int, Int) = (0, FixedPoint.places, 0)
    let isNegative = text.first == UInt8(ascii: "-")
    if isNegative || text.first == UInt8(ascii: "+") { place = 1 }
    var (hasDigits, isFraction) = (false, false)
    while place < text.count, text[place] | 0x20 != UInt8(ascii: "e") {
      defer { place += 1 }
      if text[place] == UInt8(ascii: "."), !isFraction {
        isFraction = true
        continue
      }
      let digit = text[place] &- UInt8(ascii: "0")
      guard digit <= 9 else { return nil }
      hasDigits = true
      let (tenfold, overflow) = digits.multipliedReportingOverflow(by: 10)
      guard !overflow, tenfold <= Int128.max - 9 else {
        // Too many digits: excess fractional digits are dropped.
        guard isFraction else { return nil }
        continue
      }
      digits = tenfold + Int128(digit)
      if isFraction { shift -= 1 }
    }
    guard hasDigits else { return nil }
    if place < text.count {
      var exponent = Array(text[(place + 1)...])
      if exponent.first == UInt8(ascii: "+") { exponent.removeFirst() }
      guard let number = Store.integer(exponent), (-999...999).contains(number) else { return nil }
      shift += Int(number)
    }
    while shift > 0 {
      let (tenfold, overflow) = digits.multipliedReportingOverflow(by: 10)
      guard !overflow else { return nil }
      (digits, shift) = (tenfold, shift - 1)
    }
    while shift < 0, digits != 0 {
      digits = (digits + (shift == -1 ? 5 : 0)) / 10
      shift += 1
    }
    value = isNegative ? -digits : digits
  }

  /// The sum; nil on overflow.
  func adding(_ other: FixedPoint) -> FixedPoint? {
    let (sum, overflow) = value.addingReportingOverflow(other.value)
    return overflow ? nil : FixedPoint(sum)
  }

  /// The number without superfluous zeros.
  var text: [UInt8] {
    let (whole, fraction) = value.magnitude.quotientAndRemainder(dividingBy: FixedPoint.one.magnitude)
    var text = (value < 0 ? "-" : "") + String(whole)
    if fraction > 0 {
      let digits = String(fraction)
      text += "." + String(repeating: "0", count: FixedPoint.places - digits.count) + digits
      while text.last == "0" { text.removeLast() }
    }
    return Array(text.utf8)
  }
}
