/// The columns that a table reader accepts, as an enum whose raw values are their documented names.
///
/// Matching ignores case, spaces and punctuation: `rtt_ms` matches `RTT (ms)`, and `/` matches `per`.
package protocol TableColumn: RawRepresentable<String>, CaseIterable, Hashable, Sendable {
  /// Alternative names with the same meaning and unit, used if the column's own name is missing.
  var synonyms: [String] { get }
  /// Names with an ambiguous unit or meaning. They are tried last, and the reader reports its assumption.
  var vagueNames: [String] { get }
  /// Whether it is ignored where the table has another column of its group.
  var isFallback: Bool { get }
  /// The type of the column's values.
  var content: TableContent { get }
}

/// The type of a column's values, which determines how separators and dates are parsed.
package enum TableContent: Hashable, Sendable {
  case text
  /// Decimal numbers.
  case number
  /// Wall-clock timestamps.
  case time
}

extension TableColumn {
  package var synonyms: [String] { [] }
  package var vagueNames: [String] { [] }
  package var isFallback: Bool { false }
}

/// A column name normalised for comparison: lowercase letters and digits only, with `/` as `per`.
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

  /// The name without its `utc` or `gmt` suffix; nil if it has none.
  var withoutZone: FoldedName? {
    for zone in ["utc", "gmt"] where text.hasSuffix(zone) && text.utf8.count > 3 {
      return FoldedName(String(text.dropLast(3)))
    }
    return nil
  }
}
