/// The columns that a reader of tables knows, as an enumeration whose raw values are their documented names.
///
/// A name is found in any case, with any blanks and punctuation: `rtt_ms` is also `RTT (ms)`, and `/` reads as `per`.
package protocol TableColumn: RawRepresentable<String>, CaseIterable, Hashable, Sendable {
  /// Further names that mean the same, unit included; they count where the column's own name is missing.
  var synonyms: [String] { get }
  /// Names that leave the unit or the meaning open. They count last, and the reader reports what it assumes.
  var vagueNames: [String] { get }
  /// Whether it is ignored where the table has another column of its group.
  var isFallback: Bool { get }
  /// What its fields hold.
  var content: TableContent { get }
}

/// What the fields of a column hold, which settles how marks and dates in them are understood.
package enum TableContent: Hashable, Sendable {
  /// Text.
  case text
  /// Decimal numbers.
  case number
  /// Points of the calendar.
  case time
}

extension TableColumn {
  /// None.
  package var synonyms: [String] { [] }
  /// None.
  package var vagueNames: [String] { [] }
  /// No.
  package var isFallback: Bool { false }
}

/// A column's name as it is compared: small letters and digits only, `/` as `per`.
struct FoldedName: Hashable {
  let text: String

  init(_ name: String) {
    var text: [UInt8] = []
    for byte in name.utf8 {
      switch byte {
      case UInt8(ascii: "A")...UInt8(ascii: "Z"): text.append(byte | 0x20)
      case UInt8(ascii: "/"): text += "per".utf8
      case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "0")...UInt8(ascii: "9"), 0x80...: text.append(byte)
      default: break
      }
    }
    self.text = String(decoding: text, as: UTF8.self)
  }

  /// The name without `utc` or `gmt` at its end, when it ends so.
  var withoutZone: FoldedName? {
    for zone in ["utc", "gmt"] where text.hasSuffix(zone) && text.utf8.count > 3 {
      return FoldedName(String(text.dropLast(3)))
    }
    return nil
  }
}
