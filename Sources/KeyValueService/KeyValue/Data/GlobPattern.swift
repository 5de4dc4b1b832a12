/// A Redis glob pattern: `*` matches any bytes, `?` any one byte, `[a-c]` and `[^a]` one byte in or outside a set, and
/// `\` escapes the next byte.
package struct GlobPattern: Sendable {
  private enum Part: Sendable {
    case any
    case one
    case byte(UInt8)
    case set([ClosedRange<UInt8>], isNegated: Bool)

    func matches(_ byte: UInt8) -> Bool {
      switch self {
      case .any, .one: true
      case .byte(let expected): byte == expected
      case .set(let ranges, let isNegated): ranges.contains { $0.contains(byte) } != isNegated
      }
    }
  }

  private var parts: [Part] = []

  /// Parses a pattern.
  package init(_ pattern: [UInt8]) {
    var place = 0
    while place < pattern.count {
      defer { place += 1 }
      switch pattern[place] {
      case UInt8(ascii: "*"): parts.append(.any)
      case UInt8(ascii: "?"): parts.append(.one)
      case UInt8(ascii: "["): parts.append(GlobPattern.set(pattern, &place))
      case UInt8(ascii: "\\") where place + 1 < pattern.count:
        place += 1
        parts.append(.byte(pattern[place]))
      case let byte: parts.append(.byte(byte))
      }
    }
  }

  /// Parses a set, starting at its opening bracket, and leaves `place` at its last byte.
  private static func set(_ pattern: [UInt8], _ place: inout Int) -> Part {
    var ranges: [ClosedRange<UInt8>] = []
    place += 1
    let isNegated = place < pattern.count && pattern[place] == UInt8(ascii: "^")
    if isNegated { place += 1 }
    while place < pattern.count, pattern[place] != UInt8(ascii: "]") {
      if pattern[place] == UInt8(ascii: "\\"), place + 1 < pattern.count {
        place += 1
        ranges.append(pattern[place]...pattern[place])
      } else if place + 2 < pattern.count, pattern[place + 1] == UInt8(ascii: "-") {
        let (first, last) = (pattern[place], pattern[place + 2])
        ranges.append(min(first, last)...max(first, last))
        place += 2
      } else {
        ranges.append(pattern[place]...pattern[place])
      }
      place += 1
    }
    return .set(ranges, isNegated: isNegated)
  }

  /// Whether a text matches. The worst case is O(pattern length × text length).
  package func matches(_ text: [UInt8]) -> Bool { text.withUnsafeBufferPointer(matches) }

  func matches(_ key: Key) -> Bool { key.withBytes(matches) }

  private func matches(_ text: UnsafeBufferPointer<UInt8>) -> Bool {
    var (place, position) = (0, 0)
    // Where to backtrack to if the pattern after the last star does not match.
    var retry: (place: Int, position: Int)?
    while position < text.count {
      if place < parts.count, case .any = parts[place] {
        place += 1
        retry = (place, position)
      } else if place < parts.count, parts[place].matches(text[position]) {
        place += 1
        position += 1
      } else if let last = retry {
        (place, position) = (last.place, last.position + 1)
        retry = (place, position)
      } else {
        return false
      }
    }
    return parts[place...].allSatisfy { if case .any = $0 { true } else { false } }
  }
}
