/// Takes the fields of an encoding in order. Numbers are little-endian and unaligned.
///
/// A type states its encoding once. Its size and the nodes that it names follow from writing it to another kind of writer.
@usableFromInline
package protocol FieldWriter {
  mutating func number(_ value: some FixedWidthInteger)
  mutating func raw(_ source: UnsafeRawBufferPointer)
  mutating func node(_ value: NodeID)
}

extension FieldWriter {
  @inlinable
  package mutating func node(_ value: NodeID) { number(value.rawValue) }

  @inlinable
  package mutating func byte(_ value: UInt8) { number(value) }

  @inlinable
  package mutating func flag(_ value: Bool) { byte(value ? 1 : 0) }

  @inlinable
  package mutating func raw(_ bytes: [UInt8]) { bytes.withUnsafeBytes { raw($0) } }

  /// Writes bytes with a four-byte length prefix.
  @inlinable
  package mutating func bytes(_ bytes: [UInt8]) {
    number(UInt32(bytes.count))
    raw(bytes)
  }

  package mutating func text(_ text: String) { bytes(Array(text.utf8)) }

  @inlinable
  package mutating func term(_ value: Term) { number(value.rawValue) }

  @inlinable
  package mutating func index(_ value: LogIndex) { number(value.rawValue) }

  @inlinable
  package mutating func round(_ value: Round) { number(value.rawValue) }

  /// A node ID, or a reserved value for none.
  @inlinable
  package mutating func optionalNode(_ value: NodeID?) {
    if let value { node(value) } else { number(UInt32.max) }
  }

  /// Index first, term second.
  @inlinable
  package mutating func position(_ value: LogPosition) {
    index(value.index)
    term(value.term)
  }

  mutating func instant(_ value: Instant) { number(value.nanoseconds) }

  mutating func span(_ value: TimeSpan) { number(value.nanoseconds) }

  mutating func incarnation(_ value: Incarnation) { number(value.rawValue) }
}

/// Measures an encoding.
struct ByteCounter: FieldWriter {
  private(set) var count = 0

  @inline(__always)
  static func size(of write: (inout ByteCounter) -> Void) -> Int {
    var counter = ByteCounter()
    write(&counter)
    return counter.count
  }

  mutating func number(_ value: some FixedWidthInteger) { count += MemoryLayout.size(ofValue: value) }
  mutating func raw(_ source: UnsafeRawBufferPointer) { count += source.count }
}

/// Collects the node IDs in an encoding.
struct NodeCollector: FieldWriter {
  private(set) var nodes: [NodeID] = []

  mutating func number(_ value: some FixedWidthInteger) {}
  mutating func raw(_ source: UnsafeRawBufferPointer) {}
  mutating func node(_ value: NodeID) { nodes.append(value) }
}
