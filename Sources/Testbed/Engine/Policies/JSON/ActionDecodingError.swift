import RaftBase

/// Why an external policy's response is not a valid list of actions.
package enum ActionDecodingError: Error, Hashable, Sendable {
  /// Invalid JSON, with the byte offset and what was expected there.
  case syntax(at: Int, expected: String)
  /// It is longer than the limit, in bytes.
  case tooLong(found: Int, limit: Int)
  /// It has more actions than the limit.
  case tooManyActions(found: Int, limit: Int)
  /// It is not a list of objects.
  case notAList(found: String)
  /// `wake` is not a list of events.
  case notEvents(found: String)
  /// An action has an unknown key.
  case unknownKey(String, action: Int, expected: [String], nearest: String?)
  /// An action has a duplicate key.
  case repeatedKey(String, action: Int)
  /// An action is missing a key.
  case missingKey(String, action: Int)
  /// A key has an invalid value.
  case badValue(key: String, action: Int, found: String, expected: String, nearest: String?)
}

extension ActionDecodingError: CustomStringConvertible {
  /// The key, what was found, what was expected, and the nearest valid name. Actions are counted from 0.
  package var description: String {
    switch self {
    case .syntax(let at, let expected): "no JSON at byte \(at): expected \(expected)"
    case .tooLong(let found, let limit): "found \(found) bytes, expected at most \(limit)"
    case .tooManyActions(let found, let limit): "found \(found) actions, expected at most \(limit)"
    case .notEvents(let found):
      "wake: found \(found), expected a list of \(PolicyEvent.Kind.allCases.map(\.rawValue).joined(separator: ", "))"
    case .notAList(let found): "found \(found), expected a list of actions"
    case .unknownKey(let key, let action, let expected, let nearest):
      "action \(action): unknown key \(key), expected \(expected.joined(separator: ", "))\(NearestName.hint(nearest))"
    case .repeatedKey(let key, let action): "action \(action): the key \(key) is there twice"
    case .missingKey(let key, let action): "action \(action): the key \(key) is missing"
    case .badValue(let key, let action, let found, let expected, let nearest):
      "action \(action), \(key): found \(found), expected \(expected)\(NearestName.hint(nearest))"
    }
  }
}
