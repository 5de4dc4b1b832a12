/// A number in user input: runs of digits and separators whose meaning is not yet known.
struct WrittenNumber {
  private var isNegative = false
  /// The runs of digits; there is one more run than separators.
  private var runs: [[UInt8]] = [[]]
  /// The separators between the runs. A space or an apostrophe, which only separate thousands, is stored as a space.
  private var marks: [UInt8] = []
  private var exponent: Int?

  private static let (point, comma, blank) = (UInt8(ascii: "."), UInt8(ascii: ","), UInt8(ascii: " "))

  /// Nil if the text is not a number under any interpretation of its separators.
  init?(_ text: [UInt8]) {
    // Multi-byte characters: the Unicode minus, and the spaces and apostrophe used as thousands separators.
    let longer: [([UInt8], UInt8)] = [
      ([0xE2, 0x88, 0x92], UInt8(ascii: "-")), ([0xC2, 0xA0], Self.blank), ([0xE2, 0x80, 0xAF], Self.blank),
      ([0xE2, 0x80, 0x89], Self.blank), ([0xE2, 0x80, 0x99], Self.blank),
    ]
    guard text.count <= 400 else { return nil }
    var index = 0
    while index < text.count {
      var byte = text[index]
      var length = 1
      if byte >= 0x80 {
        guard let sign = longer.first(where: { text[index...].starts(with: $0.0) }) else { return nil }
        (byte, length) = (sign.1, sign.0.count)
      }
      switch byte {
      case UInt8(ascii: "0")...UInt8(ascii: "9"): runs[runs.count - 1].append(byte)
      case UInt8(ascii: "-") where index == 0: isNegative = true
      case UInt8(ascii: "+") where index == 0: break
      case Self.point, Self.comma, Self.blank, UInt8(ascii: "'"):
        marks.append(byte == UInt8(ascii: "'") ? Self.blank : byte)
        runs.append([])
      case UInt8(ascii: "e"), UInt8(ascii: "E"):
        guard let power = Int(String(decoding: text[(index + 1)...], as: UTF8.self)), (-400...400).contains(power)
        else {
          return nil
        }
        exponent = power
        length = text.count - index
      default: return nil
      }
      index += length
    }
    guard runs.contains(where: { !$0.isEmpty }) else { return nil }
  }

  /// Splits a number from its unit suffix and dollar prefix: `$0.04 / h` has the unit `$/h`.
  static func splitUnit(_ text: [UInt8]) -> (number: [UInt8], unit: String) {
    let start = ["$", "US$", "USD"].first { text.starts(with: $0.utf8) }?.utf8.count ?? 0
    let end = text.lastIndex { (0x30...0x39).contains($0) || $0 == point || $0 == comma }.map { $0 + 1 } ?? text.count
    let unit = String(decoding: text[..<start] + text[end...], as: UTF8.self)
    return (Array(text[start..<end].drop { $0 == blank }), unit.lowercased().filter { !$0.isWhitespace })
  }

  /// Whether integer digits were lost, as in `1.2E+11`, which is how spreadsheets write long numbers.
  var isRounded: Bool { (exponent ?? 0) > (marks.isEmpty ? 0 : runs[runs.count - 1].count) }

  /// What one number implies about the separators used in its file.
  struct Evidence {
    /// The decimal separator, if unambiguous.
    var decimal: UInt8?
    /// The thousands separator, if unambiguous.
    var thousands: UInt8?
  }

  /// For example, `0.5` implies a decimal point, `1,234.5` also a thousands comma, and `1.234` nothing.
  var evidence: Evidence {
    guard let last = marks.last, last != Self.blank else { return Evidence() }
    let others = marks.dropLast()
    if others.isEmpty {
      let isAmbiguous = isGrouped && exponent == nil && runs[0].first != UInt8(ascii: "0")
      return Evidence(decimal: isAmbiguous ? nil : last)
    }
    guard others.allSatisfy({ $0 == others[0] }) else { return Evidence() }
    if others[0] != last { return Evidence(decimal: last, thousands: others[0] == Self.blank ? nil : others[0]) }
    return isGrouped ? Evidence(decimal: last == Self.point ? Self.comma : Self.point, thousands: last) : Evidence()
  }

  /// Whether all separators could be thousands separators.
  private var isGrouped: Bool { Self.areThousands(runs) }

  private static func areThousands(_ runs: some Collection<[UInt8]>) -> Bool {
    guard let first = runs.first, runs.count > 1 else { return true }
    return (1...3).contains(first.count) && runs.dropFirst().allSatisfy { $0.count == 3 }
  }

  /// The value with `decimal` as the decimal separator; nil if the number is then invalid.
  func number(decimal: UInt8) -> DecimalNumber? {
    let hasDecimals = marks.last == decimal
    let whole = hasDecimals ? runs.dropLast() : runs[...]
    let between = hasDecimals ? marks.dropLast() : marks[...]
    guard Self.areThousands(whole), between.allSatisfy({ $0 == between[0] && $0 != decimal }) else { return nil }
    let decimals = hasDecimals ? runs[runs.count - 1] : []
    return DecimalNumber(
      digits: whole.flatMap { $0 } + decimals, exponent: (exponent ?? 0) - decimals.count, isNegative: isNegative)
  }

  /// Whether the only separator could mark thousands or decimals, and is not the file's decimal separator.
  func isAmbiguous(decimal: UInt8) -> Bool {
    marks.count == 1 && marks[0] != decimal && marks[0] != Self.blank && isGrouped
  }
}
