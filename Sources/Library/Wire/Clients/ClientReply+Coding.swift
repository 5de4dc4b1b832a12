import Raft
import RaftReplica

private enum Kind: UInt8 {
  case done = 1
  case redirect = 2
  case moved = 3
  case busy = 4
  case sessionExpired = 5
  case sharded = 6
  case unknown = 7
  case overloaded = 8

  @inline(__always)
  func code(from role: Responder) -> UInt8 { role.code << 4 | rawValue }
}

/// Client, sequence number, queueing delay, responder and kind of outcome in one byte, then the fields of that kind.
extension ReplicaReply where State: WireState {
  @inline(__always)
  var wireSize: Int {
    switch outcome {
    case .done(let result): 18 + result.wireSize
    case .redirect, .unknown: 18 + 4
    case .moved(let router): 18 + router.wireSize
    case .busy: 18
    case .overloaded: 18 + 4
    case .sessionExpired: 18 + 8
    case .sharded(let answer): 18 + answer.wireSize
    }
  }

  @inline(__always)
  func write(to writer: inout WireWriter) {
    writer.number(client.rawValue)
    writer.number(sequence.rawValue)
    writer.byte(queueing.rawValue)
    switch outcome {
    case .done(let result):
      writer.byte(Kind.done.code(from: role))
      result.write(to: &writer)
    case .redirect(let node):
      writer.byte(Kind.redirect.code(from: role))
      writer.optionalNode(node)
    case .moved(let router):
      writer.byte(Kind.moved.code(from: role))
      router.write(to: &writer)
    case .busy:
      writer.byte(Kind.busy.code(from: role))
    case .overloaded(let retryAfter):
      writer.byte(Kind.overloaded.code(from: role))
      writer.number(UInt32(clamping: retryAfter.nanoseconds / 1_000))
    case .sessionExpired(let number):
      writer.byte(Kind.sessionExpired.code(from: role))
      writer.number(number.rawValue)
    case .sharded(let answer):
      writer.byte(Kind.sharded.code(from: role))
      answer.write(to: &writer)
    case .unknown(let leader):
      writer.byte(Kind.unknown.code(from: role))
      writer.optionalNode(leader)
    }
  }

  @inline(__always)
  init(from reader: inout WireReader) throws(WireError) {
    try reader.need(18, .fields)
    let client = ClientID(reader.number(UInt64.self))
    let sequence = SequenceNumber(reader.number(UInt64.self))
    let queueing = QueueingDelay(rawValue: reader.byte())
    let tag = reader.byte()
    guard let role = Responder(code: tag >> 4), let kind = Kind(rawValue: tag & 15) else {
      throw reader.error(.unknownValue(.outcome, found: UInt64(tag)), back: 1)
    }
    let outcome: Outcome
    switch kind {
    case .done: outcome = .done(try State.Output(from: &reader))
    case .redirect:
      try reader.need(4, .outcome)
      outcome = .redirect(to: reader.optionalNode())
    case .moved: outcome = .moved(try State.Router(from: &reader))
    case .busy: outcome = .busy
    case .overloaded: outcome = .overloaded(retryAfter: .microseconds(Int64(reader.number(UInt32.self))))
    case .sessionExpired:
      try reader.need(8, .outcome)
      outcome = .sessionExpired(above: SequenceNumber(reader.number(UInt64.self)))
    case .sharded: outcome = .sharded(try State.ShardReply(from: &reader))
    case .unknown:
      try reader.need(4, .outcome)
      outcome = .unknown(leader: reader.optionalNode())
    }
    self.init(client: client, sequence: sequence, outcome: outcome, role: role)
    self.queueing = queueing
  }
}

extension Responder {
  @inline(__always)
  var code: UInt8 {
    switch self {
    case .member(.follower): 1
    case .member(.preCandidate): 2
    case .member(.candidate): 3
    case .member(.leader): 4
    case .secretary: 5
    case .observer: 6
    }
  }

  /// Reads a byte that is already bounds-checked.
  @inline(__always)
  init(from reader: inout WireReader) throws(WireError) {
    let code = reader.byte()
    guard let role = Responder(code: code) else {
      throw reader.error(.unknownValue(.role, found: UInt64(code)), back: 1)
    }
    self = role
  }

  @inline(__always)
  fileprivate init?(code: UInt8) {
    switch code {
    case 1: self = .member(.follower)
    case 2: self = .member(.preCandidate)
    case 3: self = .member(.candidate)
    case 4: self = .member(.leader)
    case 5: self = .secretary
    case 6: self = .observer
    default: return nil
    }
  }
}
