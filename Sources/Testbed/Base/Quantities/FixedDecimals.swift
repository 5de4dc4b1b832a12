/// Fixed-point numbers, stored as integers in units of the last decimal, so that they are exact on every machine.
package enum FixedDecimals {
  /// Formats a number: 1500 with three decimals is `1.500`.
  package static func text(_ value: Int64, decimals: Int) -> String {
    guard decimals > 0 else { return String(value) }
    let digits = String(value.magnitude)
    let padded = String(repeating: "0", count: max(0, decimals + 1 - digits.count)) + digits
    return "\(value < 0 ? "-" : "")\(padded.dropLast(decimals)).\(padded.suffix(decimals))"
  }

  /// Formats a number without trailing zeros: 1500 with three decimals is `1.5`.
  package static func shortText(_ value: Int64, decimals: Int) -> String {
    let text = text(value, decimals: decimals)
    guard decimals > 0 else { return text }
    let short = text.reversed().drop { $0 == "0" }
    return String((short.first == "." ? short.dropFirst() : short).reversed())
  }

  /// Parses a plain decimal such as `-1.25` or `0.009400`; nil if it is invalid, overflows, or has non-zero digits
  /// beyond `decimals`.
  package static func value(_ text: some StringProtocol, decimals: Int) -> Int64? {
    let point = UInt8(ascii: ".")
    var digits = Array(text.utf8)[...]
    let isNegative = digits.first == UInt8(ascii: "-")
    if isNegative { digits = digits.dropFirst() }
    var value: Int64 = 0
    // The number of digits after the decimal point; nil until the point is seen.
    var places: Int?
    func append(_ digit: UInt8) -> Bool {
      let (shifted, overflow) = value.multipliedReportingOverflow(by: 10)
      let (sum, carry) = shifted.addingReportingOverflow(Int64(digit))
      value = sum
      return !overflow && !carry
    }
    guard let first = digits.first, let last = digits.last, first != point, last != point else { return nil }
    for byte in digits {
      if byte == point, places == nil {
        places = 0
        continue
      }
      let digit = byte &- UInt8(ascii: "0")
      guard digit < 10 else { return nil }
      if let count = places {
        guard count < decimals else {
          if digit == 0 { continue }
          return nil
        }
        places = count + 1
      }
      guard append(digit) else { return nil }
    }
    for _ in (places ?? 0)..<decimals { guard append(0) else { return nil } }
    return isNegative ? -value : value
  }
}
