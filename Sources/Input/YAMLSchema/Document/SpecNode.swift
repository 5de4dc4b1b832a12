/// A YAML value with its source location, limited to the subset of YAML that specs use.
package struct SpecNode: Sendable {
  /// What a value is.
  package enum Content: Sendable {
    /// Text; `isPlain` when it was not quoted.
    case scalar(String, isPlain: Bool)
    /// A list.
    case sequence([SpecNode])
    /// Keys and values in file order; the keys are unique.
    case mapping([Entry])
  }

  /// A key and its value.
  package struct Entry: Sendable {
    package var key: String
    package var keyPlace: SpecLocation
    package var value: SpecNode

    package init(key: String, keyPlace: SpecLocation, value: SpecNode) {
      (self.key, self.keyPlace, self.value) = (key, keyPlace, value)
    }
  }

  package var content: Content
  package var place: SpecLocation

  package init(content: Content, place: SpecLocation) { (self.content, self.place) = (content, place) }

  /// The location of a node that was generated rather than parsed.
  package static let nowhere = SpecLocation.file("")

  package static func text(_ text: String) -> SpecNode {
    SpecNode(content: .scalar(text, isPlain: true), place: nowhere)
  }
  package static func list(_ items: [SpecNode]) -> SpecNode { SpecNode(content: .sequence(items), place: nowhere) }
  package static func mapping(_ entries: [(String, SpecNode)]) -> SpecNode {
    SpecNode(
      content: .mapping(entries.map { Entry(key: $0.0, keyPlace: nowhere, value: $0.1) }), place: nowhere)
  }

  /// The text of a scalar that is not empty.
  package var text: String? {
    guard case .scalar(let text, _) = content, !isEmpty else { return nil }
    return text
  }

  /// The items of a list.
  package var items: [SpecNode]? {
    if case .sequence(let items) = content { items } else { nil }
  }

  /// The entries of a mapping.
  package var entries: [Entry]? {
    if case .mapping(let entries) = content { entries } else { nil }
  }

  /// Whether nothing was written: YAML's null.
  package var isEmpty: Bool {
    guard case .scalar(let text, let isPlain) = content, isPlain else { return false }
    return ["", "~", "null", "Null", "NULL"].contains(text)
  }

  /// A short, one-line description of the value for error messages.
  package var found: String {
    switch content {
    case .scalar where isEmpty: "nothing"
    case .scalar(let text, _): SpecNode.quote(text)
    case .sequence: "a list"
    case .mapping: "a mapping"
    }
  }

  /// Formats text for an error message: truncated, with control characters made visible, and quoted unless it is one
  /// plain word.
  package static func quote(_ text: String) -> String {
    let shown = text.unicodeScalars.prefix(60).map { scalar in
      scalar.value < 0x20 || (0x7F..<0xA0).contains(scalar.value) ? "?" : String(scalar)
    }.joined()
    let cut = text.unicodeScalars.count > 60 ? shown + "…" : shown
    return cut.isEmpty || cut.contains(where: { $0 == " " || $0 == "\"" }) ? "\"\(cut)\"" : cut
  }
}
