import Raft
import RaftWire

/// The version, the number of groups, and the groups in ascending order.
extension KeyRouter: WireCodable {
  package var wireSize: Int { 12 + 2 * groups.count }

  package func write(to writer: inout WireWriter) {
    writer.number(version.rawValue)
    writer.number(UInt32(groups.count))
    for group in groups { writer.number(group.rawValue) }
  }

  package init(from reader: inout WireReader) throws(WireError) {
    try reader.need(8, .fields)
    let version = RoutingVersion(reader.number(UInt64.self))
    let count = try reader.count(.groups, limit: reader.limits.groups, minimumSize: 2)
    guard count > 0 else { throw reader.error(.unknownValue(.groups, found: 0), back: 4) }
    var groups: [GroupID] = []
    groups.reserveCapacity(count)
    for _ in 0..<count {
      let group = GroupID(reader.number(UInt16.self))
      if let last = groups.last, group <= last {
        throw reader.error(.unknownValue(.group, found: UInt64(group.rawValue)), back: 2)
      }
      groups.append(group)
    }
    self.init(groups: groups, version: version)
  }
}

/// The kind of response, then its fields. A part of the keys is encoded as the command that installs it.
extension ShardResponse: WireCodable {
  private enum Kind: UInt8 {
    case done = 1
    case expects = 2
    case part = 3
    case nothingLeft = 4
    case refused = 5
  }

  package var wireSize: Int {
    switch self {
    case .done, .nothingLeft: 1
    case .expects: 9
    case .part(let part): 5 + ShardCommand.install(part).encoded().count
    case .refused: 10
    }
  }

  package func write(to writer: inout WireWriter) {
    switch self {
    case .done:
      writer.byte(Kind.done.rawValue)
    case .expects(let part):
      writer.byte(Kind.expects.rawValue)
      writer.number(UInt64(part))
    case .part(let part):
      writer.byte(Kind.part.rawValue)
      writer.bytes(ShardCommand.install(part).encoded())
    case .nothingLeft:
      writer.byte(Kind.nothingLeft.rawValue)
    case .refused(let version):
      writer.byte(Kind.refused.rawValue)
      writer.flag(version != nil)
      writer.number(version?.rawValue ?? 0)
    }
  }

  package init(from reader: inout WireReader) throws(WireError) {
    try reader.need(1, .answer)
    let tag = reader.byte()
    guard let kind = Kind(rawValue: tag) else {
      throw reader.error(.unknownValue(.answer, found: UInt64(tag)), back: 1)
    }
    switch kind {
    case .done: self = .done
    case .expects:
      try reader.need(8, .part)
      self = .expects(part: try reader.byteOffset())
    case .part:
      let start = reader.remaining
      guard case .install(let part) = try ShardCommand(from: &reader) else {
        throw reader.error(.unknownValue(.command, found: 0), back: start - reader.remaining - 4)
      }
      self = .part(part)
    case .nothingLeft: self = .nothingLeft
    case .refused:
      try reader.need(9, .answer)
      let isKnown = try reader.flag()
      let version = RoutingVersion(reader.number(UInt64.self))
      self = .refused(at: isKnown ? version : nil)
    }
  }
}

/// Mover, sequence number and request kind; then a command in the store's own encoding, or part, group and version.
extension ShardRequest: WireCodable {
  package var wireSize: Int {
    switch order {
    case .commit(let command): 17 + 4 + command.encoded().count
    case .collect: 17 + 18
    }
  }

  package func write(to writer: inout WireWriter) {
    writer.number(mover.rawValue)
    writer.number(sequence.rawValue)
    switch order {
    case .commit(let command):
      writer.byte(1)
      writer.bytes(command.encoded())
    case .collect(let part, let group, let version):
      writer.byte(2)
      writer.number(UInt64(part))
      writer.number(group.rawValue)
      writer.number(version.rawValue)
    }
  }

  package init(from reader: inout WireReader) throws(WireError) {
    try reader.need(17, .fields)
    let mover = ClientID(reader.number(UInt64.self))
    let sequence = SequenceNumber(reader.number(UInt64.self))
    let tag = reader.byte()
    let order: Order
    switch tag {
    case 1: order = .commit(try ShardCommand(from: &reader))
    case 2:
      try reader.need(18, .order)
      let part = try reader.byteOffset()
      let group = GroupID(reader.number(UInt16.self))
      order = .collect(part: part, for: group, by: RoutingVersion(reader.number(UInt64.self)))
    default: throw reader.error(.unknownValue(.order, found: UInt64(tag)), back: 1)
    }
    self.init(mover: mover, sequence: sequence, order: order)
  }
}

extension ShardCommand {
  /// Reads a size and a command in the key-value store's own encoding.
  init(from reader: inout WireReader) throws(WireError) {
    let bytes = try reader.bytes(.command, limit: reader.limits.bodyBytes)
    do {
      try self.init(decoding: bytes)
    } catch {
      throw reader.error(.nested(.command, "\(error)"), back: bytes.count)
    }
  }
}
