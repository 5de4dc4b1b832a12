import Raft
import RaftBase

/// A one-line error about a file of quorum cases.
struct QuorumInputProblem: Error, CustomStringConvertible {
  var source: String
  /// The case, counted from 1; nil if the error is outside any case.
  var number: Int?
  /// The key, such as `acked.7`; nil if the error concerns no key.
  var key: String?
  var found: String
  var expected: String

  var description: String {
    let place = [source, number.map { "case \($0)" }, key].compactMap { $0 }.joined(separator: ": ")
    return "\(place): found \(found), expected \(expected)"
  }
}

/// Parses quorums strictly: a duplicate or unknown key or ID is an error.
struct QuorumCaseReader {
  /// The file's name, for messages.
  let source: String
  private var number: Int?
  private var key: String?

  init(source: String) { self.source = source }

  private static let keys = ["kind", "c", "cj", "acked", "votes"]
  private static let wholeNumber = "a whole number from 0 to 18446744073709551615"

  /// The decisions of all cases of a file, each a JSON object.
  mutating func decisions(of bytes: [UInt8]) throws(QuorumInputProblem) -> [String] {
    do throws(UserFileError) {
      var reader = JSONReader(strict: bytes[...])
      return try decisions(&reader)
    } catch {
      throw QuorumInputProblem(source: source, number: number, key: key, found: error.found, expected: error.expected)
    }
  }

  private mutating func decisions(_ reader: inout JSONReader) throws(UserFileError) -> [String] {
    guard reader.peek() == UInt8(ascii: "[") else {
      throw UserFileError(found: reader.sight, expected: "a list of cases")
    }
    var decisions: [String] = []
    try reader.array { reader throws(UserFileError) in
      number = decisions.count + 1
      guard reader.peek() == UInt8(ascii: "{") else {
        throw UserFileError(found: reader.sight, expected: "an object with \(Self.list(Self.keys))")
      }
      guard let decision = try readCase(&reader).decision else {
        throw UserFileError(
          found: "too many voters", expected: "at most \(QuorumTable.largestCount) in both halves together")
      }
      decisions.append(decision)
    }
    number = nil
    try reader.end()
    return decisions
  }

  private mutating func readCase(_ reader: inout JSONReader) throws(UserFileError) -> QuorumCase {
    var kind: QuorumCase.Kind?
    var incoming: [UInt64]?
    var outgoing: [UInt64]?
    var acked: [UInt64: UInt64]?
    var votes: [UInt64: Bool]?
    var seen: Set<String> = []
    key = nil
    try reader.object { reader, name throws(UserFileError) in
      key = name
      guard seen.insert(name).inserted else { throw UserFileError(found: "it twice", expected: "each key once") }
      switch name {
      case "kind": kind = try readKind(&reader)
      case "c": incoming = try readIDs(&reader, of: name)
      case "cj": outgoing = try readIDs(&reader, of: name)
      case "acked":
        acked = try readByID(&reader, of: name, "an object with an index for each id") { reader throws(UserFileError) in
          try reader.wholeNumber(Self.wholeNumber)
        }
      case "votes":
        votes = try readByID(&reader, of: name, "an object with true or false for each id") {
          reader throws(UserFileError) in
          try Self.readBool(&reader)
        }
      default:
        key = nil
        throw UserFileError(
          found: Self.shown(name), expected: Self.list(Self.keys) + NearestName.hint(for: name, among: Self.keys))
      }
      key = nil
    }
    guard let kind else {
      throw UserFileError(found: "no kind", expected: Self.list(QuorumCase.Kind.allCases.map(\.rawValue)))
    }
    guard let incoming else { throw UserFileError(found: "no c", expected: "a list of ids") }
    switch (kind, outgoing) {
    case (.joint, nil): throw UserFileError(found: "no cj", expected: "a list of ids, since the kind is joint")
    case (.majority, let outgoing?) where !outgoing.isEmpty:
      key = "cj"
      throw UserFileError(found: "ids", expected: "none, since the kind is majority")
    default: break
    }
    return QuorumCase(incoming: incoming, outgoing: outgoing ?? [], acked: acked, votes: votes)
  }

  // MARK: Values

  private func readKind(_ reader: inout JSONReader) throws(UserFileError) -> QuorumCase.Kind {
    let words = QuorumCase.Kind.allCases.map(\.rawValue)
    let isText = reader.peek() == UInt8(ascii: "\"")
    let found = reader.sight
    guard isText, let kind = QuorumCase.Kind(rawValue: try reader.string()) else {
      let near = isText ? NearestName.hint(for: String(found.dropFirst().dropLast()), among: words) : ""
      throw UserFileError(found: found, expected: Self.list(words) + near)
    }
    return kind
  }

  private mutating func readIDs(_ reader: inout JSONReader, of name: String) throws(UserFileError) -> [UInt64] {
    guard reader.peek() == UInt8(ascii: "[") else {
      throw UserFileError(found: reader.sight, expected: "a list of ids")
    }
    var ids: [UInt64] = []
    var seen: Set<UInt64> = []
    try reader.array { reader throws(UserFileError) in
      key = "\(name)[\(ids.count)]"
      let id = try reader.wholeNumber(Self.wholeNumber)
      guard seen.insert(id).inserted else { throw UserFileError(found: "\(id) twice", expected: "each id once") }
      ids.append(id)
    }
    key = name
    return ids
  }

  private mutating func readByID<Value>(
    _ reader: inout JSONReader, of name: String, _ expected: String,
    _ read: (inout JSONReader) throws(UserFileError) -> Value
  ) throws(UserFileError) -> [UInt64: Value] {
    guard reader.peek() == UInt8(ascii: "{") else { throw UserFileError(found: reader.sight, expected: expected) }
    var values: [UInt64: Value] = [:]
    try reader.object { reader, digits throws(UserFileError) in
      key = name
      guard let id = UInt64(digits), String(id) == digits else {
        throw UserFileError(found: Self.shown(digits), expected: "an id: \(Self.wholeNumber)")
      }
      key = "\(name).\(id)"
      guard values[id] == nil else { throw UserFileError(found: "it twice", expected: "each id once") }
      values[id] = try read(&reader)
    }
    key = name
    return values
  }

  private static func readBool(_ reader: inout JSONReader) throws(UserFileError) -> Bool {
    switch reader.sight {
    case "true", "false": return try reader.bool()
    case let found: throw UserFileError(found: found, expected: "true or false")
    }
  }

  private static func shown(_ key: String) -> String {
    key.utf8.count > 40 ? "a key of \(key.utf8.count) bytes" : "the key \"\(key)\""
  }

  private static func list(_ words: [String]) -> String { "one of \(words.joined(separator: ", "))" }
}

extension JSONReader {
  /// A short, one-line description of the next value. Short numbers, words and strings are shown verbatim.
  fileprivate var sight: String {
    var ahead = self
    switch ahead.peek() {
    case UInt8(ascii: "{"): return "an object"
    case UInt8(ascii: "["): return "a list"
    case UInt8(ascii: "\""):
      guard let string = try? ahead.string() else { return error(expected: "").found }
      if string.utf8.contains(where: { $0 < 0x20 }) { return "a string with control characters" }
      return string.utf8.count > 40 ? "a string of \(string.utf8.count) bytes" : "\"\(string)\""
    default:
      let word = ahead.spelling()
      if word.isEmpty { return ahead.error(expected: "").found }
      return word.utf8.count > 40 ? "\(word.prefix(20))... (\(word.utf8.count) bytes)" : word
    }
  }

  /// Parses an unsigned 64-bit integer without sign, fraction, exponent or leading zeros.
  fileprivate mutating func wholeNumber(_ expected: String) throws(UserFileError) -> UInt64 {
    let found = sight
    let word = spelling()
    guard let value = UInt64(word), word == String(value) else { throw UserFileError(found: found, expected: expected) }
    return value
  }
}
