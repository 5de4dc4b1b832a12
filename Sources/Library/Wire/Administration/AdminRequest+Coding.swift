import Raft

/// The request ID, the kind of command, then the fields of that kind.
extension AdminRequest {
  var encodedSize: Int { 9 + order.encodedSize }

  func write(to writer: inout WireWriter) {
    writer.number(id)
    order.write(to: &writer)
  }

  init(from reader: inout WireReader) throws(WireError) {
    try reader.need(9, .fields)
    let id = reader.number(UInt64.self)
    self.init(id: id, order: try AdminOperation(from: &reader))
  }
}

extension AdminOperation {
  private enum Kind: UInt8 {
    case status = 1
    case change = 2
    case transferLeadership = 3
    case campaign = 4
    case takeSnapshot = 5
    case introduce = 6
    case retire = 7
    case interrupt = 8
    case setLink = 9
    case stop = 10
    case copyState = 11
    case notMember = 12
    case setPriority = 13
  }

  /// The bytes after the kind.
  fileprivate var encodedSize: Int {
    switch self {
    case .status, .campaign, .takeSnapshot, .retire, .stop: 0
    case .change(let change, let expected): change.encodedSize + 1 + (expected?.encodedSize ?? 0)
    case .setPriority: 1
    case .transferLeadership: 5
    case .copyState, .notMember: 8
    case .introduce(let peers): peers.encodedSize
    case .interrupt: 9
    case .setLink: LinkUpdate.encodedSize
    }
  }

  fileprivate func write(to writer: inout WireWriter) {
    switch self {
    case .status: writer.byte(Kind.status.rawValue)
    case .change(let change, let expected):
      writer.byte(Kind.change.rawValue)
      change.write(to: &writer)
      writer.flag(expected != nil)
      expected?.write(to: &writer)
    case .transferLeadership(let node, let isRetiring):
      writer.byte(Kind.transferLeadership.rawValue)
      writer.node(node)
      writer.flag(isRetiring)
    case .campaign: writer.byte(Kind.campaign.rawValue)
    case .takeSnapshot: writer.byte(Kind.takeSnapshot.rawValue)
    case .introduce(let peers):
      writer.byte(Kind.introduce.rawValue)
      peers.write(to: &writer)
    case .retire: writer.byte(Kind.retire.rawValue)
    case .interrupt(let notice):
      writer.byte(Kind.interrupt.rawValue)
      writer.byte(notice.action.rawValue)
      writer.number(notice.timeLeft.nanoseconds)
    case .setLink(let update):
      writer.byte(Kind.setLink.rawValue)
      update.write(to: &writer)
    case .stop: writer.byte(Kind.stop.rawValue)
    case .copyState(let offset):
      writer.byte(Kind.copyState.rawValue)
      writer.number(offset)
    case .notMember(let index):
      writer.byte(Kind.notMember.rawValue)
      writer.index(index)
    case .setPriority(let priority):
      writer.byte(Kind.setPriority.rawValue)
      writer.byte(priority)
    }
  }

  /// Reads a control command whose kind is already bounds-checked.
  fileprivate init(from reader: inout WireReader) throws(WireError) {
    let tag = reader.byte()
    guard let kind = Kind(rawValue: tag) else {
      throw reader.error(.unknownValue(.order, found: UInt64(tag)), back: 1)
    }
    switch kind {
    case .status: self = .status
    case .change:
      let change = try ConfigurationChange(from: &reader)
      self = .change(change, expecting: try reader.flag() ? Configuration(from: &reader) : nil)
    case .transferLeadership:
      try reader.need(5, .order)
      self = .transferLeadership(to: reader.node(), isRetiring: try reader.flag())
    case .campaign: self = .campaign
    case .takeSnapshot: self = .takeSnapshot
    case .introduce: self = .introduce(try [PeerAddress](from: &reader))
    case .retire: self = .retire
    case .interrupt: self = .interrupt(try InterruptionNotice(from: &reader))
    case .setLink: self = .setLink(try LinkUpdate(from: &reader))
    case .stop: self = .stop
    case .copyState:
      try reader.need(8, .order)
      self = .copyState(offset: reader.number(UInt64.self))
    case .notMember:
      try reader.need(8, .order)
      self = .notMember(asOf: reader.index())
    case .setPriority:
      try reader.need(1, .order)
      self = .setPriority(reader.byte())
    }
  }
}

extension InterruptionNotice {
  fileprivate init(from reader: inout WireReader) throws(WireError) {
    try reader.need(9, .fields)
    let code = reader.byte()
    guard let action = Action(rawValue: code) else {
      throw reader.error(.unknownValue(.action, found: UInt64(code)), back: 1)
    }
    self.init(action: action, timeLeft: TimeSpan(nanoseconds: reader.number(Int64.self)))
  }
}
