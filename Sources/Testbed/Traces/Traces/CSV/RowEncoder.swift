/// Formats rows per RFC 4180, with LF line endings.
///
/// Numbers are formatted with integer arithmetic only, so the bytes depend on nothing but the values.
package struct RowEncoder: ~Copyable, ColumnVisitor {
  var output: OutputBytes
  let clock: RunClock

  init(capacity: Int, clock: RunClock = RunClock()) {
    output = OutputBytes(capacity: capacity)
    self.clock = clock
  }

  /// Replaces the last field's comma with a line feed.
  mutating func endRow() {
    output.removeLast()
    output.append(UInt8(ascii: "\n"))
  }

  @inline(__always)
  package mutating func visit<Value: FieldValue>(
    _ name: String, _ value: inout Value, _ unit: Value.Unit, added: Bool, _ meaning: () -> String
  ) {
    value.write(unit, to: &self)
    output.append(UInt8(ascii: ","))
  }

  @inline(__always)
  package mutating func group<Group: ColumnGroup>(_ group: inout Group?) {
    if var group {
      group.columns(&self)
    } else {
      for _ in 0..<Group.columnCount { output.append(UInt8(ascii: ",")) }
    }
  }

  /// Appends a text, quoted and escaped if necessary.
  mutating func text(_ value: consuming String) {
    if value.withUTF8({ FormulaEscape.isNeeded($0) }) { value = "'" + value }
    value.withUTF8 { bytes in
      if RowEncoder.needsQuotes(bytes) { quoted(bytes) } else { output.append(bytes) }
    }
  }

  private static func needsQuotes(_ bytes: UnsafeBufferPointer<UInt8>) -> Bool {
    for byte in bytes where byte <= UInt8(ascii: ",") {
      switch byte {
      case UInt8(ascii: ","), UInt8(ascii: "\""), UInt8(ascii: "\n"), UInt8(ascii: "\r"): return true
      default: continue
      }
    }
    return false
  }

  private mutating func quoted(_ bytes: UnsafeBufferPointer<UInt8>) {
    output.append(UInt8(ascii: "\""))
    for byte in bytes {
      if byte == UInt8(ascii: "\"") { output.append(byte) }
      output.append(byte)
    }
    output.append(UInt8(ascii: "\""))
  }
}
