import Raft
import RaftBase
import RaftKeyValue
import RaftRecords

/// Reads `history.jsonl` line by line, strictly; members may appear in any order.
package struct HistoryReader: ~Copyable {
  private var input: InputBytes
  private let lineLimit: Int
  private var line = 0
  /// Whether the last line is truncated; valid once ``next()`` has returned nil.
  package private(set) var isTruncated = false

  /// Opens a file; lines longer than `lineLimit` bytes are rejected.
  package init(path: String, lineLimit: Int = 1 << 24) throws(TraceError) {
    input = try InputBytes(path: path, limit: lineLimit)
    self.lineLimit = lineLimit
  }

  /// The next entry; nil at the end of the file. A truncated last line is ignored.
  package mutating func next() throws(TraceError) -> HistoryEntry? {
    line += 1
    var scanned = 0
    while true {
      if let end = input.firstIndex(of: UInt8(ascii: "\n"), from: input.range.lowerBound + scanned) {
        let range = input.range.lowerBound..<end
        input.consume(range.count + 1)
        return try entry(range)
      }
      scanned = input.range.count
      if try input.fill() { continue }
      guard scanned <= lineLimit else { throw .lineTooLong(file: input.name, line: line, limit: lineLimit) }
      isTruncated = scanned > 0
      return nil
    }
  }

  /// All entries of a file, and whether it is truncated.
  package static func readAll(path: String) throws(TraceError) -> (entries: [HistoryEntry], isTruncated: Bool) {
    var reader = try HistoryReader(path: path)
    var entries: [HistoryEntry] = []
    while let entry = try reader.next() { entries.append(entry) }
    return (entries, reader.isTruncated)
  }

  private func entry(_ range: Range<Int>) throws(TraceError) -> HistoryEntry {
    var fields = HistoryFields()
    do throws(UserFileError) {
      var reader = JSONReader(strict: input.bytes[range])
      try reader.object { reader, key throws(UserFileError) in try fields.read(key, from: &reader) }
      try reader.end()
      return try fields.entry()
    } catch {
      throw .malformed(
        file: input.name, line: line, column: fields.member, found: error.found, expected: error.expected)
    }
  }
}

/// The members of a line that have been parsed so far.
private struct HistoryFields {
  /// The member read last, for error messages.
  var member = "line"

  private var client: UInt64?
  private var sequence: UInt64?
  private var site: String?
  private var op: String?
  private var key: [UInt8]?
  private var value: [UInt8]?
  private var expected: [UInt8]??
  private var by: Int64?
  private var keys: [Key]?
  private var values: [Value?]?
  private var condition: PutCondition?
  private var invoked: Int64?
  private var returned: Int64?
  private var consistency: ReadConsistency?
  private var outcome: OutcomeWord?
  private var result: OperationResult?

  mutating func read(_ name: String, from reader: inout JSONReader) throws(UserFileError) {
    member = name
    switch name {
    case "client": try set(&client, reader.unsigned())
    case "sequence": try set(&sequence, reader.unsigned())
    case "site": try set(&site, reader.string())
    case "op": try set(&op, reader.string())
    case "key": try set(&key, reader.byteString())
    case "value": try set(&value, reader.byteString())
    case "expected": try set(&expected, HistoryFields.optionalBytes(&reader))
    case "by": try set(&by, reader.integer())
    case "keys":
      try set(
        &keys,
        HistoryFields.list(&reader) { reader throws(UserFileError) in
          Key(try reader.byteString(mayBePadded: false))
        })
    case "values": try set(&values, HistoryFields.values(&reader))
    case "when":
      let text = try reader.string()
      guard let word = PutCondition(word: text) else {
        throw .init(found: "\"\(text)\"", expected: PutCondition.allCases.map(\.word).joined(separator: " | "))
      }
      try set(&condition, word)
    case "invoked_ns": try set(&invoked, reader.integer())
    case "returned_ns": try set(&returned, reader.integer())
    case "consistency": try set(&consistency, HistoryFields.word(&reader))
    case "outcome": try set(&outcome, HistoryFields.word(&reader))
    case "result": try set(&result, HistoryFields.result(&reader))
    default: throw .init(found: "the member \"\(name)\"", expected: "a member of the history's lines")
    }
  }

  private func set<Field>(_ field: inout Field?, _ value: Field) throws(UserFileError) {
    guard field == nil else { throw .init(found: "the member twice", expected: "each member once") }
    field = value
  }

  private func need<Field>(_ field: Field?, _ name: String) throws(UserFileError) -> Field {
    guard let field else { throw .init(found: "no member \"\(name)\"", expected: "one") }
    return field
  }

  private static func optionalBytes(_ reader: inout JSONReader) throws(UserFileError) -> [UInt8]? {
    if try reader.skipNull() { nil } else { try reader.byteString() }
  }

  private static func values(_ reader: inout JSONReader) throws(UserFileError) -> [Value?] {
    // A short line can stand for much padding.
    var total = 0
    return try list(&reader) { reader throws(UserFileError) in
      let value = try optionalBytes(&reader)
      total += value?.count ?? 0
      guard total <= 1 << 31 else { throw reader.error(expected: "at most 2 GiB of values in a line") }
      return value
    }
  }

  private static func list<Element>(
    _ reader: inout JSONReader, _ read: (inout JSONReader) throws(UserFileError) -> Element
  ) throws(UserFileError) -> [Element] {
    var elements: [Element] = []
    try reader.array { reader throws(UserFileError) in elements.append(try read(&reader)) }
    return elements
  }

  private static func word<Word: RawRepresentable<String> & CaseIterable>(
    _ reader: inout JSONReader
  ) throws(UserFileError) -> Word {
    let text = try reader.string()
    guard let word = Word(rawValue: text) else {
      throw .init(found: "\"\(text)\"", expected: Word.allCases.map(\.rawValue).joined(separator: " | "))
    }
    return word
  }

  private static func result(_ reader: inout JSONReader) throws(UserFileError) -> OperationResult {
    var result: OperationResult?
    var swapped: Bool?
    var found: [UInt8]??
    var exchanged: Bool?
    var old: [UInt8]??
    try reader.object { reader, name throws(UserFileError) in
      guard result == nil else { throw reader.error(expected: "one answer only") }
      switch name {
      case "value": result = .value(try optionalBytes(&reader))
      case "stored":
        guard try reader.bool() else { throw reader.error(expected: "true") }
        result = .stored
      case "existed": result = .deleted(existed: try reader.bool())
      case "swapped": swapped = try reader.bool()
      case "found": found = .some(try optionalBytes(&reader))
      case "number": result = .incremented(try reader.integer())
      case "length": result = .appended(length: try reader.count())
      case "exchanged": exchanged = try reader.bool()
      case "old": old = .some(try optionalBytes(&reader))
      case "bytes": result = .length(try reader.count())
      case "values": result = .values(try values(&reader))
      case "present": result = .present(try reader.count())
      case "removed": result = .removed(try reader.count())
      case "refused":
        guard let refusal = OperationResult.Rejection(word: try reader.string()) else {
          throw reader.error(expected: "not-an-integer | overflow | too-large | wrong-type")
        }
        result = .refused(refusal)
      default: throw .init(found: "the member \"\(name)\"", expected: "a member of results")
      }
    }
    switch (result, swapped, found, exchanged, old) {
    case (let result?, nil, nil, nil, nil): return result
    case (nil, let swapped?, let found?, nil, nil): return .swapped(swapped, found: found)
    case (nil, nil, nil, let exchanged?, let old?): return .exchanged(exchanged, old: old)
    default: throw reader.error(expected: "an answer, or both swapped and found, or both exchanged and old")
    }
  }

  /// The members that differ between ops.
  private struct Members: OptionSet {
    let rawValue: Int
    static let key = Members(rawValue: 1)
    static let value = Members(rawValue: 2)
    static let expected = Members(rawValue: 4)
    static let by = Members(rawValue: 8)
    static let keys = Members(rawValue: 16)
    static let values = Members(rawValue: 32)
    static let condition = Members(rawValue: 64)
  }

  private var members: Members {
    var members: Members = []
    if key != nil { members.insert(.key) }
    if value != nil { members.insert(.value) }
    if expected != nil { members.insert(.expected) }
    if by != nil { members.insert(.by) }
    if keys != nil { members.insert(.keys) }
    if values != nil { members.insert(.values) }
    if condition != nil { members.insert(.condition) }
    return members
  }

  private func operation() throws(UserFileError) -> Operation {
    let op = try need(op, "op")
    let takes: Members
    let operation: Operation
    switch op {
    case "get": (takes, operation) = (.key, .get(try aKey()))
    case "put": (takes, operation) = ([.key, .value], .put(try aKey(), try need(value, "value")))
    case "delete": (takes, operation) = (.key, .delete(try aKey()))
    case "cas":
      operation = .compareAndSwap(try aKey(), expected: try need(expected, "expected"), new: try need(value, "value"))
      takes = [.key, .value, .expected]
    case "increment": (takes, operation) = ([.key, .by], .increment(try aKey(), by: try need(by, "by")))
    case "append": (takes, operation) = ([.key, .value], .append(try aKey(), try need(value, "value")))
    case "exchange":
      operation = .exchange(try aKey(), try need(value, "value"), try need(condition, "when"))
      takes = [.key, .value, .condition]
    case "length": (takes, operation) = (.key, .length(try aKey()))
    case "get-many": (takes, operation) = (.keys, .getMany(try some(need(keys, "keys"))))
    case "count-present": (takes, operation) = (.keys, .countPresent(try some(need(keys, "keys"))))
    case "delete-many": (takes, operation) = (.keys, .deleteMany(try some(need(keys, "keys"))))
    case "put-many": (takes, operation) = ([.keys, .values], .putMany(try pairs()))
    default:
      throw .init(
        found: "the op \"\(op)\"",
        expected: "get | put | delete | cas | increment | append | exchange | length | get-many | count-present | "
          + "put-many | delete-many")
    }
    guard takes == members else {
      throw .init(found: "members of another op than \(op)", expected: "only those of its own")
    }
    return operation
  }

  private func aKey() throws(UserFileError) -> Key { Key(try need(key, "key")) }

  private func some<Element>(_ elements: [Element]) throws(UserFileError) -> NonEmpty<Element> {
    guard let list = NonEmpty(elements) else { throw .init(found: "no keys", expected: "one at least") }
    return list
  }

  private func pairs() throws(UserFileError) -> NonEmpty<KeyedValue> {
    let (keys, values) = (try need(keys, "keys"), try need(values, "values"))
    guard keys.count == values.count else {
      throw .init(found: "\(keys.count) keys and \(values.count) values", expected: "a value for each key")
    }
    var pairs: [KeyedValue] = []
    for (key, value) in zip(keys, values) {
      guard let value else { throw .init(found: "null", expected: "a value for each key") }
      pairs.append(KeyedValue(key, value))
    }
    return try some(pairs)
  }

  func entry() throws(UserFileError) -> HistoryEntry {
    let outcome: CommandRecord.Outcome
    switch try need(self.outcome, "outcome") {
    case .ok: outcome = .ok(try need(result, "result"))
    case .failed: outcome = .failed
    case .unknown: outcome = .unknown
    }
    if result != nil, outcome == .failed || outcome == .unknown {
      throw .init(found: "a result", expected: "none unless the outcome is ok")
    }
    return HistoryEntry(
      client: ClientID(try need(client, "client")), sequence: SequenceNumber(try need(sequence, "sequence")),
      site: try need(site, "site"), operation: try operation(),
      invoked: Instant(nanoseconds: try need(invoked, "invoked_ns")),
      returned: Instant(nanoseconds: try need(returned, "returned_ns")),
      consistency: try need(consistency, "consistency"), outcome: outcome)
  }
}

extension JSONReader {
  /// Reads bytes: a string's UTF-8, the object `{"hex":"00ff"}`, or `{"head":…,"dots":4091,"tail":…}`.
  fileprivate mutating func byteString(mayBePadded: Bool = true) throws(UserFileError) -> [UInt8] {
    guard peek() == UInt8(ascii: "{") else { return Array(try string().utf8) }
    let expected = "one member named hex" + (mayBePadded ? ", or head, dots and tail" : "")
    var parts: [String: [UInt8]] = [:]
    try object { reader, key throws(UserFileError) in
      guard parts[key] == nil, mayBePadded || key == "hex" else { throw reader.error(expected: expected) }
      switch key {
      case "hex":
        parts[key] = Hexadecimal.bytes(try reader.string())
        guard parts[key] != nil else { throw reader.error(expected: "an even number of hexadecimal digits") }
      case "head", "tail": parts[key] = try reader.byteString(mayBePadded: false)
      case "dots":
        let count = try reader.count()
        guard count <= HistoryEntry.mostDots else { throw reader.error(expected: "at most \(HistoryEntry.mostDots)") }
        parts[key] = [UInt8](repeating: ValuePadding.dot, count: count)
      default: throw reader.error(expected: expected)
      }
    }
    if parts.count == 1, let bytes = parts["hex"] { return bytes }
    guard parts.count == 3, let head = parts["head"], let dots = parts["dots"], let tail = parts["tail"] else {
      throw error(expected: expected)
    }
    return head + dots + tail
  }
}
