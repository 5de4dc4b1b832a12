extension Key {
  /// Makes a key of a prefix and a number in decimal digits.
  package init(_ prefix: UnsafeBufferPointer<UInt8>, _ number: UInt64) {
    let size = prefix.count + digitCount(of: number)
    bytes = [UInt8](repeating: 0, count: size)
    bytes.withUnsafeMutableBufferPointer { bytes in
      for place in prefix.indices { bytes[place] = prefix[place] }
      write(number, to: bytes, at: prefix.count..<size)
    }
  }
}

/// Appends a number in decimal digits.
package func appendDecimal(_ number: UInt64, to bytes: inout [UInt8]) {
  let first = bytes.count
  bytes.append(contentsOf: repeatElement(0, count: digitCount(of: number)))
  bytes.withUnsafeMutableBufferPointer { write(number, to: $0, at: first..<$0.count) }
}

private func digitCount(of number: UInt64) -> Int {
  var (count, rest) = (1, number)
  while rest >= 10 { (count, rest) = (count + 1, rest / 10) }
  return count
}

private func write(_ number: UInt64, to bytes: UnsafeMutableBufferPointer<UInt8>, at places: Range<Int>) {
  var rest = number
  for place in places.reversed() {
    bytes[place] = UInt8(ascii: "0") + UInt8(truncatingIfNeeded: rest % 10)
    rest /= 10
  }
}
