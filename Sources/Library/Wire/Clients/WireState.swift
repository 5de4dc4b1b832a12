import Raft
import RaftReplica

/// A value that can be encoded in client frames.
package protocol WireCodable {
  /// The number of bytes that `write(to:)` writes.
  var wireSize: Int { get }
  func write(to writer: inout WireWriter)
  init(from reader: inout WireReader) throws(WireError)
}

/// A state whose requests and replies can be sent between nodes.
package protocol WireState: ReplicatedState
where Input: WireCodable, Output: WireCodable, Router: WireCodable, ShardReply: WireCodable {
  /// A request that moves shards.
  associatedtype ShardInput: WireCodable & Hashable & Sendable = Never
}

/// The shard messages of a state without shards: never sent, and rejected on receipt.
extension Never: WireCodable {
  package var wireSize: Int { 0 }
  package func write(to writer: inout WireWriter) {}
  package init(from reader: inout WireReader) throws(WireError) { throw reader.error(.unknownValue(.order, found: 0)) }
}

extension MachineState: WireState {}

extension MachineOperation: WireCodable {
  package var wireSize: Int { 6 + call!.bytes.count }

  package func write(to writer: inout WireWriter) {
    writer.byte(tag)
    writer.byte(call!.tag)
    writer.bytes(call!.bytes)
  }

  package init(from reader: inout WireReader) throws(WireError) {
    try reader.need(1, .operation)
    let tag = reader.byte()
    guard tag == MachineOperation.tag else {
      throw reader.error(.unknownValue(.operation, found: UInt64(tag)), back: 1)
    }
    self.init(try MachineCall(from: &reader))
  }
}

extension MachineResult: WireCodable {
  package var wireSize: Int { if case .bytes(let bytes) = self { 5 + bytes.count } else { 2 } }

  package func write(to writer: inout WireWriter) {
    switch self {
    case .bytes(let bytes):
      writer.byte(MachineOperation.tag)
      writer.bytes(bytes)
    case .tooLarge:
      writer.byte(MachineResult.tooLargeCode.tag)
      writer.byte(MachineResult.tooLargeCode.reason)
    }
  }

  package init(from reader: inout WireReader) throws(WireError) {
    try reader.need(2, .result)
    let tag = reader.byte()
    if tag == MachineOperation.tag {
      self = .bytes(try reader.bytes(.value, limit: reader.limits.valueBytes))
    } else if (tag, reader.byte()) == MachineResult.tooLargeCode {
      self = .tooLarge
    } else {
      throw reader.error(.unknownValue(.result, found: UInt64(tag)), back: 2)
    }
  }
}

extension MachineCall {
  /// Reads a one-byte call kind, then length-prefixed bytes.
  package init(from reader: inout WireReader) throws(WireError) {
    try reader.need(1, .operation)
    let tag = reader.byte()
    guard let call = MachineCall(tag: tag, try reader.bytes(.value, limit: reader.limits.valueBytes)) else {
      throw reader.error(.unknownValue(.operation, found: UInt64(tag)), back: 1)
    }
    self = call
  }
}
