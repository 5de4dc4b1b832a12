/// Formats bytes for display: quoted if they are text, otherwise in hexadecimal.
enum ByteText {
  private static let longest = 60

  static func text(_ bytes: [UInt8]) -> String {
    if bytes.isEmpty { return "[]" }
    let shown = bytes.prefix(longest)
    let rest = bytes.count > shown.count ? " and \(bytes.count - shown.count) more bytes" : ""
    if bytes.allSatisfy({ (0x20..<0x7F).contains($0) }) {
      return "\"\(String(decoding: shown, as: UTF8.self))\"\(rest)"
    }
    let digits = shown.map { ($0 < 16 ? "0" : "") + String($0, radix: 16) }
    return "[\(digits.joined(separator: " "))]\(rest)"
  }

  static func text(_ parts: [[UInt8]]) -> String {
    parts.isEmpty ? "a snapshot without parts" : "the snapshot " + parts.map(text).joined(separator: ", ")
  }

  static func text(_ step: Step) -> String {
    switch step {
    case .command(let bytes): "command \(text(bytes))"
    case .query(let bytes): "query \(text(bytes))"
    }
  }
}
