/// Any JSON value; preserves the order of members and the exact digits of numbers.
package enum JSONValue: Hashable, Sendable {
  /// `null`.
  case null
  /// `true` or `false`.
  case bool(Bool)
  case number(DecimalNumber)
  case string(String)
  case array([JSONValue])
  /// An object; duplicate keys are allowed.
  case object([Member])

  /// A key and its value.
  package struct Member: Hashable, Sendable {
    package var key: String
    package var value: JSONValue

    package init(key: String, value: JSONValue) {
      self.key = key
      self.value = value
    }
  }

  /// A summary of the value for error messages, at most about 40 characters.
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
