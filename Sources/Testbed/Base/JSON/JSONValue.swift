/// A JSON value of any kind; members keep their order, and numbers their digits.
package enum JSONValue: Hashable, Sendable {
  /// `null`.
  case null
  /// `true` or `false`.
  case bool(Bool)
  /// A number.
  case number(DecimalNumber)
  /// A string.
  case string(String)
  /// A list.
  case array([JSONValue])
  /// An object, of which a key may be there twice.
  case object([Member])

  /// A key and its value.
  package struct Member: Hashable, Sendable {
    /// The key.
    package var key: String
    /// The value.
    package var value: JSONValue

    /// Creates a member.
    package init(key: String, value: JSONValue) {
      self.key = key
      self.value = value
    }
  }

  /// The value in a few words, for an error; never longer than some 40 characters.
  package var sketch: String {
    switch self {
    case .null: "null"
    case .bool(let value): "\(value)"
    case .number(let value): value.description.count > 32 ? "\(value.double)" : value.description
    case .string(let text): text.count > 32 ? "\"\(text.prefix(32))...\"" : "\"\(text)\""
    case .array(let values): "a list of \(values.count)"
    case .object(let members): "an object of \(members.count) keys"
    }
  }
}
