import Raft
import RaftReplica

/// Client, sequence number, consistency, operation.
extension ReplicaRequest where State: WireState {
  @inline(__always)
  var wireSize: Int { 17 + operation.wireSize }

  @inline(__always)
  func write(to writer: inout WireWriter) {
    writer.number(client.rawValue)
    writer.number(sequence.rawValue)
    writer.byte(consistency.code)
    operation.write(to: &writer)
  }

  @inline(__always)
  init(from reader: inout WireReader) throws(WireError) {
    try reader.need(17, .fields)
    let client = ClientID(reader.number(UInt64.self))
    let sequence = SequenceNumber(reader.number(UInt64.self))
    let code = reader.byte()
    guard let consistency = ReadConsistency(code: code) else {
      throw reader.error(.unknownValue(.consistency, found: UInt64(code)), back: 1)
    }
    self.init(
      client: client, sequence: sequence, operation: try State.Input(from: &reader), consistency: consistency)
  }
}

extension ReadConsistency {
  var code: UInt8 {
    switch self {
    case .linearizable: 1
    case .bounded: 2
    case .local: 3
    }
  }

  init?(code: UInt8) {
    switch code {
    case 1: self = .linearizable
    case 2: self = .bounded
    case 3: self = .local
    default: return nil
    }
  }
}
