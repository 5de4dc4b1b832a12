/// The documentation of one key of a spec.
package struct SpecKey: Hashable, Sendable {
  /// The key's path, such as `group.heartbeat`; `[]` stands for each item of a list.
  package var path: String
  /// The kind of value.
  package var type: String
  /// The range of accepted values; nil if the type says it all.
  package var limit: String?
  /// The default for an omitted key, as Markdown.
  package var fallback: String
  /// What the key means.
  package var meaning: String

  /// The type with its limit.
  package var value: String { limit.map { "\(type) (\($0))" } ?? type }

  /// The key, nested under an enclosing key.
  package func nested(in outer: String) -> SpecKey {
    var copy = self
    copy.path = path.hasPrefix("[") ? outer + path : "\(outer).\(path)"
    return copy
  }
}
