import RaftUserInput

/// How one kind of value is read from a spec, written back, and documented.
package struct Codec<Value>: Sendable {
  /// The kind of value, as the reference names it.
  package var type: String
  /// The range of accepted values, such as "at most 1MiB"; nil if the type says it all.
  package var limit: String?
  /// The keys inside the value, relative to it, such as `.model` or `[].rate`.
  package var children: @Sendable () -> [SpecKey]
  /// The value of a node, or nil after reporting what is wrong with it at the key.
  package var read: @Sendable (SpecNode, _ key: String, SpecReading) -> Value?
  /// The node that is read back as the same value; nil when the key is best left out.
  package var write: @Sendable (Value) -> SpecNode?

  package init(
    type: String, limit: String? = nil, children: @escaping @Sendable () -> [SpecKey] = { [] },
    read: @escaping @Sendable (SpecNode, _ key: String, SpecReading) -> Value?,
    write: @escaping @Sendable (Value) -> SpecNode?
  ) {
    (self.type, self.children, self.read, self.write) = (type, children, read, write)
    self.limit = limit
  }

  /// A scalar with a parser; the error that `parse` throws says what was expected.
  package static func scalar(
    _ type: String, expected: String, parse: @escaping @Sendable (String) throws(QuantityError) -> Value,
    format: @escaping @Sendable (Value) -> String
  ) -> Codec {
    Codec(
      type: type,
      read: { node, key, reading in
        guard let text = node.text else {
          reading.refuse(key, at: node.place, "found \(node.found), expected \(expected)")
          return nil
        }
        do throws(QuantityError) {
          return try parse(text)
        } catch {
          reading.refuse(key, at: node.place, "found \(node.found), expected \(error.expectation)")
          return nil
        }
      },
      write: { .text(format($0)) }
    )
  }

  /// A scalar whose parser returns nil for invalid text.
  package static func parsed(
    _ type: String, expected: String, format: @escaping @Sendable (Value) -> String = { "\($0)" },
    _ parse: @escaping @Sendable (String) -> Value?
  ) -> Codec {
    scalar(
      type, expected: expected,
      parse: { text throws(QuantityError) in
        guard let value = parse(text) else { throw .malformed(expected: expected) }
        return value
      }, format: format)
  }

  /// Accepts only the values that pass.
  package func filtered(_ expected: String, _ passes: @escaping @Sendable (Value) -> Bool) -> Codec {
    var copy = self
    copy.read = { [read] node, key, reading in
      guard let value = read(node, key, reading) else { return nil }
      guard passes(value) else {
        reading.refuse(key, at: node.place, "found \(node.found), expected \(expected)")
        return nil
      }
      return value
    }
    return copy
  }

  /// Accepts only the values within a limit, which the reference states. `noun` names the value in the error.
  package func limited(_ noun: String, _ limit: String, _ passes: @escaping @Sendable (Value) -> Bool) -> Codec {
    filtered(noun.isEmpty ? limit : "\(noun) \(limit)", passes).stating(limit)
  }

  /// Adds a limit to the reference that other code enforces.
  package func stating(_ limit: String) -> Codec {
    var copy = self
    copy.limit = self.limit.map { "\($0); \(limit)" } ?? limit
    return copy
  }

  /// Maps this codec's values to another type.
  package func map<Other>(
    _ make: @escaping @Sendable (Value) -> Other, back: @escaping @Sendable (Other) -> Value?
  ) -> Codec<Other> {
    Codec<Other>(
      type: type, limit: limit, children: children,
      read: { [read] node, key, reading in read(node, key, reading).map(make) },
      write: { [write] value in back(value).flatMap(write) }
    )
  }

  /// The value or nil; nil is written as `word`, or left out when there is no word for it.
  package func optional(_ word: String? = nil) -> Codec<Value?> {
    Codec<Value?>(
      type: word.map { "\(type), or `\($0)`" } ?? type, limit: limit, children: children,
      read: { [read] node, key, reading in
        if let word, node.text == word { return .some(nil) }
        return read(node, key, reading).map(Optional.some)
      },
      write: { [write] value in
        guard let value else { return word.map(SpecNode.text) }
        return write(value)
      }
    )
  }

  /// A value that is not written if it satisfies a predicate, so that versions without its key can read the file.
  package func omitted(where isUsual: @escaping @Sendable (Value) -> Bool) -> Codec {
    Codec(type: type, limit: limit, children: children, read: read, write: { [write] in isUsual($0) ? nil : write($0) })
  }

  /// A list of values, at least one.
  package func list(_ type: String, of items: String, allowsEmpty: Bool = false) -> Codec<[Value]> {
    Codec<[Value]>(
      type: type, limit: limit,
      children: { [children] in children().map { $0.nested(in: "[]") } },
      read: { [read] node, key, reading in
        guard let nodes = node.items, allowsEmpty || !nodes.isEmpty else {
          let found = node.items == nil ? node.found : "an empty list"
          reading.refuse(key, at: node.place, "found \(found), expected a list of \(items)")
          return nil
        }
        var values: [Value] = []
        for (position, item) in nodes.enumerated() {
          let key = "\(key)[\(position)]"
          reading.recordLocation(key, at: item.place)
          if let value = read(item, key, reading) { values.append(value) }
        }
        return values.count == nodes.count ? values : nil
      },
      write: { [write] values in .list(values.compactMap(write)) }
    )
  }

  /// One of a closed set of words.
  package static func choice(_ words: [(String, Value)]) -> Codec where Value: Equatable & Sendable {
    Codec(
      type: words.map { "`\($0.0)`" }.joined(separator: ", "),
      read: { node, key, reading in
        if let match = words.first(where: { $0.0 == node.text }) { return match.1 }
        reading.refuse(key, at: node.place, ProblemPhrases.notOneOf(words.map(\.0), found: node))
        return nil
      },
      write: { value in words.first { $0.1 == value }.map { .text($0.0) } }
    )
  }

  /// One of an enumeration's raw values.
  package static func words() -> Codec
  where Value: CaseIterable & RawRepresentable & Equatable & Sendable, Value.RawValue == String {
    choice(Value.allCases.map { ($0.rawValue, $0) })
  }
}

/// Phrases for error messages that several readers share.
package enum ProblemPhrases {
  /// Says that a value is not one of `words`, and suggests a similar one if there is any.
  package static func notOneOf(_ words: [String], found node: SpecNode) -> String {
    let expected = words.count == 1 ? words[0] : "one of \(words.joined(separator: ", "))"
    return "found \(node.found), expected \(expected)\(suggestion(for: node.text, among: words))"
  }

  /// `; did you mean …?`, or nothing when no word is near.
  package static func suggestion(for text: String?, among words: [String]) -> String {
    text.map { NearestName.hint(for: $0, among: words) } ?? ""
  }
}
