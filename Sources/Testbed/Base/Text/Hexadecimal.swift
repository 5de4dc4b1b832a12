/// Lowercase hexadecimal encoding, two digits per byte.
package enum Hexadecimal {
  /// Appends the encoding of `bytes`.
  package static func append(_ bytes: [UInt8], to text: inout [UInt8]) {
    let start = text.count
    text.append(contentsOf: repeatElement(0, count: 2 * bytes.count))
    text.withUnsafeMutableBufferPointer { text in
      for (place, byte) in bytes.enumerated() {
        text[start + 2 * place] = digit(byte >> 4)
        text[start + 2 * place + 1] = digit(byte & 0xF)
      }
    }
  }

  /// Decodes uppercase or lowercase digits; nil if the text is invalid.
  package static func bytes(_ text: some StringProtocol) -> [UInt8]? {
    var text = Substring(text)
    return text.withUTF8 { digits in
      guard digits.count.isMultiple(of: 2) else { return nil }
      // A lookup table avoids unpredictable branches between digits and letters.
      var seen: UInt8 = 0
      let bytes = [UInt8](unsafeUninitializedCapacity: digits.count / 2) { bytes, count in
        values.withUnsafeBufferPointer { values in
          for place in 0..<digits.count / 2 {
            let (high, low) = (values[Int(digits[2 * place])], values[Int(digits[2 * place + 1])])
            seen |= high | low
            bytes[place] = high << 4 | low
          }
        }
        count = digits.count / 2
      }
      return seen < 16 ? bytes : nil
    }
  }

  /// The digit value of each byte; 255 for a non-digit.
  private static let values = (UInt8.min ... .max).map { value($0) ?? .max }

  private static func digit(_ value: UInt8) -> UInt8 {
    value < 10 ? UInt8(ascii: "0") + value : UInt8(ascii: "a") + value - 10
  }

  private static func value(_ digit: UInt8) -> UInt8? {
    switch digit {
    case UInt8(ascii: "0")...UInt8(ascii: "9"): digit - UInt8(ascii: "0")
    case UInt8(ascii: "a")...UInt8(ascii: "f"): digit - UInt8(ascii: "a") + 10
    case UInt8(ascii: "A")...UInt8(ascii: "F"): digit - UInt8(ascii: "A") + 10
    default: nil
    }
  }
}
