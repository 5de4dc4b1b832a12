/// Formats integers in decimal, two digits at a time.
@usableFromInline
package enum DecimalDigits {
  /// How many digits a number has.
  @inlinable @inline(__always)
  package static func count(of value: UInt64) -> Int {
    if value < 10 { return 1 }
    if value < 100 { return 2 }
    var count = 2
    var limit: UInt64 = 100
    while value >= limit {
      count += 1
      let (next, overflow) = limit.multipliedReportingOverflow(by: 10)
      if overflow { break }
      limit = next
    }
    return count
  }

  /// Writes the last `digits` digits of a number, with leading zeros when it has fewer.
  @inlinable @inline(__always)
  package static func write(_ value: UInt64, digits: Int, to target: UnsafeMutablePointer<UInt8>) {
    let pairs: StaticString = """
      0001020304050607080910111213141516171819202122232425262728293031323334353637383940414243444546474849\
      5051525354555657585960616263646566676869707172737475767778798081828384858687888990919293949596979899
      """
    let table = pairs.utf8Start
    var rest = value
    var end = digits
    while end >= 2 {
      let (quotient, remainder) = rest.quotientAndRemainder(dividingBy: 100)
      rest = quotient
      end -= 2
      target[end] = table[Int(remainder) * 2]
      target[end + 1] = table[Int(remainder) * 2 + 1]
    }
    if end == 1 { target[0] = UInt8(ascii: "0") + UInt8(rest % 10) }
  }
}

extension Key {
  /// Creates a key from a prefix followed by a decimal number.
  package init(_ prefix: UnsafeBufferPointer<UInt8>, _ number: UInt64) {
    let digits = DecimalDigits.count(of: number)
    self = withUnsafeTemporaryAllocation(of: UInt8.self, capacity: prefix.count + digits) { bytes in
      _ = bytes.initialize(fromContentsOf: prefix)
      DecimalDigits.write(number, digits: digits, to: bytes.baseAddress! + prefix.count)
      return Key(copying: UnsafeBufferPointer(rebasing: bytes[..<(prefix.count + digits)]))
    }
  }
}

/// Appends a number in decimal digits.
package func appendDecimal(_ number: UInt64, to bytes: inout [UInt8]) {
  let (first, digits) = (bytes.count, DecimalDigits.count(of: number))
  bytes.append(contentsOf: repeatElement(0, count: digits))
  bytes.withUnsafeMutableBufferPointer { DecimalDigits.write(number, digits: digits, to: $0.baseAddress! + first) }
}
