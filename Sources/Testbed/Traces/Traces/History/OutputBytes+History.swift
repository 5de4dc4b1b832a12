import Raft
import RaftBase
import RaftKeyValue
import RaftRecords

/// The lines of the history.
extension OutputBytes {
  /// Appends an entry as a line.
  ///
  /// Equal times stay equal and earlier times stay earlier, because the order of operations decides whether a history
  /// is linearizable.
  mutating func append(_ entry: HistoryEntry) {
    append("{\"client\":")
    append(decimal: entry.client.rawValue)
    append(",\"sequence\":")
    append(decimal: entry.sequence.rawValue)
    append(",\"site\":")
    append(jsonString: entry.site)
    append(",\"op\":")
    append(entry.operation)
    append(",\"invoked_ns\":")
    append(decimal: entry.invoked.nanoseconds)
    append(",\"returned_ns\":")
    append(decimal: entry.returned.nanoseconds)
    append(",\"consistency\":\"")
    append(text: entry.consistency.rawValue)
    append("\",\"outcome\":\"")
    append(text: OutcomeWord(entry.outcome).rawValue)
    if case .ok(let result) = entry.outcome {
      append("\",\"result\":{")
      append(result)
      append("}}\n")
    } else {
      append("\"}\n")
    }
  }

  private mutating func append(_ operation: Operation) {
    switch operation {
    case .get: append("\"get\",\"key\":")
    case .put: append("\"put\",\"key\":")
    case .delete: append("\"delete\",\"key\":")
    case .compareAndSwap: append("\"cas\",\"key\":")
    case .increment: append("\"increment\",\"key\":")
    case .append: append("\"append\",\"key\":")
    case .exchange: append("\"exchange\",\"key\":")
    case .length: append("\"length\",\"key\":")
    case .getMany(let keys): return append("\"get-many\",\"keys\":", keys.elements)
    case .countPresent(let keys): return append("\"count-present\",\"keys\":", keys.elements)
    case .deleteMany(let keys): return append("\"delete-many\",\"keys\":", keys.elements)
    case .putMany(let pairs):
      append("\"put-many\",\"keys\":", pairs.elements.map(\.key))
      append(",\"values\":")
      return append(pairs.elements.map { .some($0.value) })
    // No workload generates these operations, and no history reader knows their semantics.
    case .transaction(let transaction): return append("\"transaction\",\"keys\":", transaction.keys)
    case .machine(let call):
      append("\"machine\",\"call\":")
      return append(jsonBytes: call.bytes)
    }
    operation.key.withBytes { append(jsonBytes: $0) }
    switch operation {
    case .get, .delete, .length, .getMany, .countPresent, .deleteMany, .putMany, .transaction, .machine: break
    case .exchange(_, let value, let condition):
      append(",\"value\":")
      append(jsonBytes: value)
      append(",\"when\":")
      append(jsonString: condition.word)
    case .put(_, let value), .append(_, let value):
      append(",\"value\":")
      append(jsonBytes: value)
    case .compareAndSwap(_, let expected, let new):
      append(",\"value\":")
      append(jsonBytes: new)
      append(",\"expected\":")
      append(expected)
    case .increment(_, let amount):
      append(",\"by\":")
      append(decimal: amount)
    }
  }

  private mutating func append(_ result: OperationResult) {
    switch result {
    case .value(let value):
      append("\"value\":")
      append(value)
    case .stored: append("\"stored\":true")
    case .deleted(let existed): append(existed ? "\"existed\":true" : "\"existed\":false")
    case .swapped(let swapped, let found):
      append(swapped ? "\"swapped\":true,\"found\":" : "\"swapped\":false,\"found\":")
      append(found)
    case .incremented(let number):
      append("\"number\":")
      append(decimal: number)
    case .appended(let length):
      append("\"length\":")
      append(decimal: Int64(length))
    case .refused(let refusal):
      append("\"refused\":")
      append(jsonString: refusal.word)
    case .exchanged(let done, let old):
      append(done ? "\"exchanged\":true,\"old\":" : "\"exchanged\":false,\"old\":")
      append(old)
    case .length(let length):
      append("\"bytes\":")
      append(decimal: Int64(length))
    case .values(let values):
      append("\"values\":")
      append(values)
    case .present(let count):
      append("\"present\":")
      append(decimal: Int64(count))
    case .removed(let count):
      append("\"removed\":")
      append(decimal: Int64(count))
    case .reply(let reply):
      append("\"reply\":")
      append(jsonBytes: reply.bytes)
    case .machine(let bytes):
      append("\"answer\":")
      append(jsonBytes: bytes)
    }
  }

  private mutating func append(_ start: StaticString, _ keys: [Key]) {
    append(start)
    append("[")
    for (place, key) in keys.enumerated() {
      if place > 0 { append(",") }
      key.withBytes { append(jsonBytes: $0) }
    }
    append("]")
  }

  private mutating func append(_ values: [Value?]) {
    append("[")
    for (place, value) in values.enumerated() {
      if place > 0 { append(",") }
      append(value)
    }
    append("]")
  }

  private mutating func append(_ value: Value?) {
    if let value { append(jsonBytes: value) } else { append("null") }
  }

  /// Appends bytes as a JSON string when they are UTF-8, else as an object `{"hex":"00ff"}`.
  /// Padding is written as a count: `{"head":"3.17;","dots":4091,"tail":""}`.
  private mutating func append(jsonBytes bytes: [UInt8]) {
    let padding = ValuePadding.range(in: bytes)
    bytes.withUnsafeBufferPointer { bytes in
      guard let padding, padding.count <= HistoryEntry.mostDots else { return append(jsonBytes: bytes) }
      append("{\"head\":")
      append(jsonBytes: UnsafeBufferPointer(rebasing: bytes[..<padding.lowerBound]))
      append(",\"dots\":")
      append(decimal: Int64(padding.count))
      append(",\"tail\":")
      append(jsonBytes: UnsafeBufferPointer(rebasing: bytes[padding.upperBound...]))
      append("}")
    }
  }

  private mutating func append(jsonBytes bytes: UnsafeBufferPointer<UInt8>) {
    if appendPlain(bytes) { return }
    if let text = String(validating: bytes, as: UTF8.self) { return append(jsonString: text) }
    var digits: [UInt8] = []
    Hexadecimal.append(Array(bytes), to: &digits)
    append("{\"hex\":\"")
    digits.withUnsafeBufferPointer { append($0) }
    append("\"}")
  }

  private mutating func append(jsonString text: String) {
    var text = text
    if text.withUTF8({ appendPlain($0) }) { return }
    JSONWriter.quoted(text).withUnsafeBufferPointer { append($0) }
  }

  /// Appends quoted text if it is ASCII and needs no escaping, which is the common case; otherwise does nothing.
  private mutating func appendPlain(_ text: UnsafeBufferPointer<UInt8>) -> Bool {
    guard OutputBytes.isPlain(UnsafeRawBufferPointer(text)) else { return false }
    append(UInt8(ascii: "\""))
    append(text)
    append(UInt8(ascii: "\""))
    return true
  }

  /// Whether all bytes are printable ASCII, and none is a quote or a backslash.
  private static func isPlain(_ text: UnsafeRawBufferPointer) -> Bool {
    func isPlain(_ word: UInt64) -> Bool {
      let ones: UInt64 = 0x0101_0101_0101_0101
      // For bytes below 0x80, the subtraction sets the high bit of those that are too small, and the addition that of
      // 0x7F.
      let (quotes, backslashes) = (word ^ (ones &* 0x22), word ^ (ones &* 0x5C))
      let small = (word &- ones &* 0x20) | (quotes &- ones) | (backslashes &- ones)
      return (word | (word &+ ones) | small) & (ones &* 0x80) == 0
    }
    var place = 0
    while place + 8 <= text.count {
      guard isPlain(text.loadUnaligned(fromByteOffset: place, as: UInt64.self)) else { return false }
      place += 8
    }
    if text.count >= 8 { return isPlain(text.loadUnaligned(fromByteOffset: text.count - 8, as: UInt64.self)) }
    // Shift the bytes into a word of spaces.
    return isPlain(text.reduce(0x2020_2020_2020_2020) { $0 << 8 | UInt64($1) })
  }
}
