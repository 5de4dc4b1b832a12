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

  /// Whether integer digits were lost, as in `1.2E+11`, which is how spreadsheets write long numbers.
  var isRounded: Bool { (exponent ?? 0) > (marks.isEmpty ? 0 : runs[runs.count - 1].count) }

  /// The decimal separator, if the number shows it: `0.5` and `1,234.5` do, and `1.234` does not.
  var decimalMark: UInt8? {
    guard let last = marks.last, last != Self.blank else { return nil }
    let others = marks.dropLast()
    if others.isEmpty {
      let isAmbiguous = isGrouped && exponent == nil && runs[0].first != UInt8(ascii: "0")
      return isAmbiguous ? nil : last
    }
    guard others.allSatisfy({ $0 == others[0] }) else { return nil }
    if others[0] != last { return last }
    guard isGrouped else { return nil }
    return last == Self.point ? Self.comma : Self.point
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
}
