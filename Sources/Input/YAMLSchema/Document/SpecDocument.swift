import RaftUserInput
import Yams

/// Parses YAML text into a tree of ``SpecNode``, within limits that no legitimate spec reaches.
package enum SpecDocument {
  /// The maximum size of a spec in bytes.
  package static let byteLimit = 1 << 20
  /// How deep lists and mappings may nest.
  package static let depthLimit = 16

  /// Decodes a file into its top-level mapping, or returns nil after reporting the error.
  package static func root(of bytes: [UInt8], _ reading: SpecReading) -> SpecNode? {
    guard bytes.count <= byteLimit else {
      reading.refuse("", "found \(bytes.count) bytes, expected at most \(byteLimit)")
      return nil
    }
    let source = reading.source
    let text: String
    do throws(UserFileError) {
      text = try UserText(bytes).string
    } catch {
      var place: SpecLocation?
      if case .line(let line, _) = error.place { place = .line(source, line: line, column: 1) }
      reading.refuse("", at: place, "found \(error.found), expected \(error.expected)")
      return nil
    }
    guard let root = read(text, reading: reading, place: { .line(source, line: $0, column: $1) }) else { return nil }
    guard root.entries != nil else {
      reading.refuse("", at: root.place, "found \(root.found), expected a mapping that starts with name:")
      return nil
    }
    return root
  }

  /// The tree of the only document in `text`, or nil after reporting why there is none.
  ///
  /// `place` maps a line and column of the text to a source location.
  package static func read(
    _ text: String, reading: SpecReading, place: (_ line: Int, _ column: Int) -> SpecLocation
  ) -> SpecNode? {
    if let alias = alias(in: text) {
      reading.refuse(
        "", at: place(alias.line, alias.column),
        "found the alias *\(alias.name), expected the value itself: specs have no anchors and aliases")
      return nil
    }
    do {
      guard let root = try compose(text) else {
        reading.refuse("", "found no YAML value, expected a mapping that starts with name:")
        return nil
      }
      return convert(root, depth: 0, place: place, reading: reading)
    } catch let error as YamlError {
      let (line, column, problem) = explain(error)
      let concernsBlanks = problem.contains("cannot start any token") || problem.contains("tab character")
      if concernsBlanks, case .mixed(let tabLine, let spaceLine) = InvalidWhitespace(in: text) {
        reading.refuse(
          "", at: place(tabLine, 1), "found a tab in the indentation, expected spaces as on line \(spaceLine)")
      } else {
        reading.refuse("", at: line.map { place($0, column) }, problem)
      }
    } catch {
      reading.refuse("", "found a file that cannot be read as YAML")
    }
    return nil
  }

  /// Parses the text. If that fails, retries with invalid whitespace replaced.
  private static func compose(_ text: String) throws -> Node? {
    do {
      return try Yams.compose(yaml: text)
    } catch {
      guard case .mended(let text) = InvalidWhitespace(in: text) else { throw error }
      return try Yams.compose(yaml: text)
    }
  }

  private static func convert(
    _ node: Node, depth: Int, place: (Int, Int) -> SpecLocation, reading: SpecReading
  ) -> SpecNode? {
    let here = place(node.mark?.line ?? 1, node.mark?.column ?? 1)
    guard depth <= depthLimit else {
      reading.refuse("", at: here, "found values nested deeper than \(depthLimit) levels")
      return nil
    }
    switch node {
    case .scalar(let scalar):
      return SpecNode(content: .scalar(scalar.string, isPlain: scalar.style == .plain), place: here)
    case .sequence(let sequence):
      var items: [SpecNode] = []
      for item in sequence {
        guard let item = convert(item, depth: depth + 1, place: place, reading: reading) else { return nil }
        items.append(item)
      }
      return SpecNode(content: .sequence(items), place: here)
    case .mapping(let mapping):
      var entries: [SpecNode.Entry] = []
      var seen: Set<String> = []
      for (key, value) in mapping {
        let keyPlace = place(key.mark?.line ?? 1, key.mark?.column ?? 1)
        guard case .scalar(let name) = key else {
          reading.refuse("", at: keyPlace, "found a list or mapping as a key, expected a name")
          return nil
        }
        guard seen.insert(name.string).inserted else {
          reading.refuse(
            "", at: keyPlace, "found the key \(SpecNode.quote(name.string)) twice in one mapping, expected it once")
          return nil
        }
        guard let value = convert(value, depth: depth + 1, place: place, reading: reading) else { return nil }
        entries.append(SpecNode.Entry(key: name.string, keyPlace: keyPlace, value: value))
      }
      return SpecNode(content: .mapping(entries), place: here)
    case .alias(let alias):
      reading.refuse("", at: here, "found the alias *\(alias.anchor.rawValue), expected the value itself")
      return nil
    }
  }

  /// The line, column and message of a YAML parser error.
  private static func explain(_ error: YamlError) -> (line: Int?, column: Int, problem: String) {
    switch error {
    case .scanner(let context, let problem, let mark, _), .parser(let context, let problem, let mark, _),
      .composer(let context, let problem, let mark, _):
      let context = context.map { " (\($0.text) that began in line \($0.mark.line))" } ?? ""
      return (mark.line, mark.column, "found invalid YAML: \(problem)\(context)")
    case .reader(let problem, let offset, _, let yaml):
      guard let offset else { return (nil, 1, "found invalid YAML: \(problem)") }
      let before = yaml.prefix(offset)
      let line = before.count { $0.isNewline } + 1
      let column = before.reversed().prefix { !$0.isNewline }.count + 1
      return (line, column, "found invalid YAML: \(problem)")
    case .duplicatedKeysInMapping(let duplicates, let context):
      let keys = duplicates.map(SpecNode.quote).joined(separator: ", ")
      return (
        context.mark.line, context.mark.column,
        "found the key \(keys) twice in one mapping, expected it once"
      )
    default:
      return (nil, 1, "found invalid YAML: \(error)")
    }
  }
}

// A check on the raw text, before the YAML parser sees it: aliases can make the parser walk a tree of exponential size
// when it compares keys. The check does not interpret quotes and comments, so they cannot fool it. (The parser itself
// limits the nesting depth.)
extension SpecDocument {
  /// An alias in the text whose anchor is also defined there.
  static func alias(in text: String) -> (name: String, line: Int, column: Int)? {
    var anchors: Set<[UInt8]> = []
    var uses: [(name: [UInt8], line: Int, column: Int)] = []
    let bytes = Array(text.utf8)
    var (line, lineStart) = (1, 0)
    for (position, byte) in bytes.enumerated() {
      if byte == UInt8(ascii: "\n") { (line, lineStart) = (line + 1, position + 1) }
      guard byte == UInt8(ascii: "&") || byte == UInt8(ascii: "*") else { continue }
      let name = Array(bytes[(position + 1)...].prefix(64).prefix(while: isAnchorByte))
      guard !name.isEmpty else { continue }
      if byte == UInt8(ascii: "&") {
        anchors.insert(name)
      } else if uses.count < 10_000 {
        uses.append((name, line, position - lineStart + 1))
      } else {
        return (String(decoding: name, as: UTF8.self), line, position - lineStart + 1)
      }
    }
    guard let use = uses.first(where: { anchors.contains($0.name) }) else { return nil }
    return (String(decoding: use.name, as: UTF8.self), use.line, use.column)
  }

  /// Whether a byte is an ASCII letter or digit, `_` or `-`.
  static func isAnchorByte(_ byte: UInt8) -> Bool {
    byte &- UInt8(ascii: "0") < 10 || (byte | 0x20) &- UInt8(ascii: "a") < 26 || "_-".utf8.contains(byte)
  }
}
