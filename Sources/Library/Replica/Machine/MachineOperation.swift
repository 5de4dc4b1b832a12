/// An operation on a ``MachineState``.
package struct MachineOperation: StateInput {
  /// The tag of these operations and of their results, in logs, snapshots and frames.
  package static let tag: UInt8 = 14
  package static let barrier = MachineOperation(nil)

  /// Nil for the barrier, which the state machine never sees and which never leaves its node.
  package var call: MachineCall?

  package init(_ call: MachineCall?) { self.call = call }

  package var query: [UInt8]?? {
    switch call {
    case .submit: nil
    case .ask(let query): query
    case nil: .some(nil)
    }
  }

  package var isRead: Bool { if case .submit = call { false } else { true } }
  package static func additionalLookups(of query: [UInt8]?) -> Int { 0 }
  package var batchedCommand: [UInt8]? { if case .submit(let command) = call { command } else { nil } }
  package var isTimed: Bool { false }

  package var tag: UInt8 { MachineOperation.tag }
  package static func isKnown(tag: UInt8) -> Bool { tag == MachineOperation.tag }
  package var encodedSize: Int { 1 + ByteWriter.size(ofBytes: call!.bytes) }

  package func write(to writer: inout ByteWriter) {
    writer.byte(call!.tag)
    writer.bytes(call!.bytes)
  }

  package init(tag: UInt8, from reader: inout ByteReader) throws(CodingError) {
    let kind = try reader.byte()
    call = MachineCall(tag: kind, try reader.bytes())
    if call == nil { throw .unknownKind(kind) }
  }
}

/// What a state machine returned.
package enum MachineResult: StateOutput {
  case bytes([UInt8])
  /// The result exceeded the limit and was dropped.
  case tooLarge

  /// The two-byte encoding of ``tooLarge``.
  package static let tooLargeCode: (tag: UInt8, reason: UInt8) = (7, 3)

  init(_ bytes: [UInt8], limit: Int) { self = bytes.count <= limit ? .bytes(bytes) : .tooLarge }

  package func write(to writer: inout ByteWriter) {
    switch self {
    case .bytes(let bytes):
      writer.byte(MachineOperation.tag)
      writer.bytes(bytes)
    case .tooLarge:
      writer.byte(MachineResult.tooLargeCode.tag)
      writer.byte(MachineResult.tooLargeCode.reason)
    }
  }

  package init(from reader: inout ByteReader) throws(CodingError) {
    let tag = try reader.byte()
    if tag == MachineOperation.tag {
      self = .bytes(try reader.bytes())
    } else {
      guard (tag, try reader.byte()) == MachineResult.tooLargeCode else { throw .unknownKind(tag) }
      self = .tooLarge
    }
  }

  package func digest(into hash: inout StableHash) {
    if case .bytes(let bytes) = self { hash.combine(bytes) } else { hash.combine(0) }
  }
}
