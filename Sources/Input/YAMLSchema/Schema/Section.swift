/// The keys of one mapping of a spec: the only way to read them, write them and document them.
package struct Section<Root>: Sendable {
  /// The keys in the order in which they are read, written and documented.
  package var fields: [Field<Root>]

  package init(fields: [Field<Root>]) { self.fields = fields }

  /// Reads a mapping into `root`; keys that are left out leave it as it is.
  ///
  /// Returns whether all keys were read; what is wrong is reported.
  package func read(_ node: SpecNode, _ key: String, into root: inout Root, _ reading: SpecReading) -> Bool {
    guard let entries = node.entries else {
      let names = fields.map(\.name).joined(separator: ", ")
      reading.refuse(key, at: node.place, "found \(node.found), expected a mapping with keys among \(names)")
      return false
    }
    var isComplete = true
    for entry in entries where !fields.contains(where: { $0.name == entry.key }) {
      isComplete = false
      refuseUnknown(entry, in: key, reading)
    }
    for field in fields {
      let path = Self.join(key, field.name)
      if let entry = entries.first(where: { $0.key == field.name }) {
        reading.recordLocation(path, at: entry.value.place)
        if !field.read(entry.value, path, &root, reading) { isComplete = false }
      } else if field.isRequired {
        isComplete = false
        reading.refuse(path, at: node.place, "found nothing, expected \(field.type)")
      }
    }
    return isComplete
  }

  private func refuseUnknown(_ entry: SpecNode.Entry, in key: String, _ reading: SpecReading) {
    let path = Self.join(key, SpecNode.quote(entry.key))
    let names = fields.map(\.name)
    let near = ProblemPhrases.suggestion(for: entry.key, among: names)
    reading.refuse(
      path, at: entry.keyPlace, "found an unknown key, expected one of \(names.joined(separator: ", "))\(near)")
  }

  /// The mapping that is read back as `root`.
  package func write(_ root: Root) -> SpecNode {
    .mapping(fields.compactMap { field in field.write(root).map { (field.name, $0) } })
  }

  /// The documentation of all keys, with defaults as `root` has them.
  package func keys(defaults root: Root) -> [SpecKey] {
    fields.flatMap { field -> [SpecKey] in
      let own = SpecKey(
        path: field.name, type: field.type, limit: field.limit, fallback: field.fallback(root), meaning: field.meaning)
      return [own] + field.children().map { $0.nested(in: field.name) }
    }
  }

  package static func join(_ key: String, _ name: String) -> String { key.isEmpty ? name : "\(key).\(name)" }
}

/// One key of a mapping.
package struct Field<Root>: Sendable {
  package var name: String
  package var type: String
  package var limit: String?
  package var meaning: String
  package var isRequired: Bool
  package var fallback: @Sendable (Root) -> String
  package var children: @Sendable () -> [SpecKey]
  package var read: @Sendable (SpecNode, _ key: String, inout Root, SpecReading) -> Bool
  package var write: @Sendable (Root) -> SpecNode?

  /// Creates a key for a property of the root. `fallback` describes the default in the reference where the root's
  /// initial value does not explain it.
  package init<Value>(
    _ name: String, _ codec: Codec<Value>, _ path: any WritableKeyPath<Root, Value> & Sendable,
    isRequired: Bool = false,
    fallback: String? = nil, _ meaning: String
  ) {
    self.name = name
    type = codec.type
    limit = codec.limit
    self.meaning = meaning
    self.isRequired = isRequired
    children = codec.children
    self.fallback = { root in
      if isRequired { return "required" }
      return fallback ?? codec.write(root[keyPath: path]).map { "`\(YAMLText.inline($0))`" } ?? "none"
    }
    read = { node, key, root, reading in
      guard let value = codec.read(node, key, reading) else { return false }
      root[keyPath: path] = value
      return true
    }
    write = { root in codec.write(root[keyPath: path]) }
  }

  /// Makes an obsolete key, which is validated but neither stored nor written.
  package init<Value>(ignoring name: String, _ codec: Codec<Value>) {
    (self.name, type, meaning, isRequired, children) = (name, codec.type, "Ignored.", false, codec.children)
    fallback = { _ in "none" }
    read = { node, key, _, reading in codec.read(node, key, reading) != nil }
    write = { _ in nil }
  }

  /// Adapts a key of a value that is nested in the root at `path`.
  package init<Inner>(_ field: Field<Inner>, at path: any WritableKeyPath<Root, Inner> & Sendable) {
    (name, type, meaning) = (field.name, field.type, field.meaning)
    (isRequired, children) = (field.isRequired, field.children)
    limit = field.limit
    fallback = { field.fallback($0[keyPath: path]) }
    read = { node, key, root, reading in field.read(node, key, &root[keyPath: path], reading) }
    write = { field.write($0[keyPath: path]) }
  }
}

extension Codec {
  /// A mapping that a section reads, starting from `initial`.
  package static func section(
    _ section: @escaping @Sendable () -> Section<Value>, initial: @escaping @Sendable () -> Value
  ) -> Codec {
    Codec(
      type: "a mapping",
      children: { section().keys(defaults: initial()) },
      read: { node, key, reading in
        var value = initial()
        let isComplete = section().read(node, key, into: &value, reading)
        // Keep a partly read mapping for later checks; its errors have been reported.
        return isComplete || node.entries != nil ? value : nil
      },
      write: { section().write($0) }
    )
  }

  /// A mapping whose keys depend on each other: read as a draft, which `finish` converts to a value or rejects.
  package static func draft<Draft>(
    _ section: @escaping @Sendable () -> Section<Draft>, initial: @escaping @Sendable () -> Draft,
    finish: @escaping @Sendable (Draft, SpecNode, _ key: String, SpecReading) -> Value?,
    start: @escaping @Sendable (Value) -> Draft
  ) -> Codec {
    Codec(
      type: "a mapping",
      children: { section().keys(defaults: initial()) },
      read: { node, key, reading in
        var draft = initial()
        guard section().read(node, key, into: &draft, reading) else { return nil }
        return finish(draft, node, key, reading)
      },
      write: { section().write(start($0)) }
    )
  }
}
