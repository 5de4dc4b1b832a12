import Raft
import RaftReplica

extension NodeStatus {
  /// The size of the fixed fields between the introduction and the optional ones: part, term, leader, five indices,
  /// three flags.
  private static let numbersSize = 1 + 8 + 4 + 5 * 8 + 3

  var encodedSize: Int {
    node.encodedSize + NodeStatus.numbersSize + (configuration?.encodedSize ?? 0)
      + 4 + Member.encodedSize * members.count + 4 + FleetNode.encodedSize * fleet.count
      + (fault.map { 4 + $0.utf8.count } ?? 0) + 4 + (diskTrouble?.utf8.count ?? 0) + addresses.encodedSize
      + 2 + (priority == nil ? 0 : 1) + 4 + 4 * successors.count + 1 + 8
  }

  func write(to writer: inout WireWriter) {
    node.write(to: &writer)
    writer.byte(part.code)
    writer.term(term)
    writer.optionalNode(leader)
    for index in [firstIndex, lastIndex, commitIndex, appliedIndex, snapshotIndex] { writer.index(index) }
    writer.flag(isRetiring)
    writer.flag(configuration != nil)
    writer.flag(fault != nil)
    configuration?.write(to: &writer)
    writer.number(UInt32(members.count))
    for member in members { member.write(to: &writer) }
    writer.number(UInt32(fleet.count))
    for node in fleet { node.write(to: &writer) }
    if let fault { writer.text(fault) }
    writer.text(diskTrouble ?? "")
    addresses.write(to: &writer)
    writer.flag(isRemoved)
    writer.flag(priority != nil)
    if let priority { writer.byte(priority) }
    writer.number(UInt32(successors.count))
    for node in successors { writer.node(node) }
    writer.flag(isWitnessFull)
    writer.index(lastOnAllFullVoters)
  }

  init(from reader: inout WireReader) throws(WireError) {
    let node = try NodeIntroduction(from: &reader)
    try reader.need(NodeStatus.numbersSize, .fields)
    self.init(node: node, part: try Responder(from: &reader))
    term = reader.term()
    leader = reader.optionalNode()
    firstIndex = reader.index()
    lastIndex = reader.index()
    commitIndex = reader.index()
    appliedIndex = reader.index()
    snapshotIndex = reader.index()
    isRetiring = try reader.flag()
    let hasConfiguration = try reader.flag()
    let hasFault = try reader.flag()
    if hasConfiguration { configuration = try Configuration(from: &reader) }
    let memberCount = try reader.count(.members, limit: reader.limits.listLength, minimumSize: Member.encodedSize)
    members.reserveCapacity(memberCount)
    for _ in 0..<memberCount { members.append(try Member(from: &reader)) }
    let fleetCount = try reader.count(.fleet, limit: reader.limits.listLength, minimumSize: FleetNode.encodedSize)
    fleet.reserveCapacity(fleetCount)
    for _ in 0..<fleetCount { fleet.append(try FleetNode(from: &reader)) }
    if hasFault { fault = try reader.text() }
    let trouble = try reader.text()
    diskTrouble = trouble.isEmpty ? nil : trouble
    addresses = try [PeerAddress](from: &reader)
    isRemoved = try reader.flag()
    if try reader.flag() { priority = reader.byte() }
    for _ in 0..<(try reader.count(.members, limit: reader.limits.listLength, minimumSize: 4)) {
      successors.append(reader.node())
    }
    isWitnessFull = try reader.flag()
    lastOnAllFullVoters = reader.index()
  }
}

/// A byte for the replication mode, and two numbers that only a snapshot needs.
extension NodeStatus.Sending {
  fileprivate static let encodedSize = 17

  fileprivate static func write(_ sending: NodeStatus.Sending?, to writer: inout WireWriter) {
    let (code, received, size): (UInt8, UInt64, UInt64) =
      switch sending {
      case nil: (0, 0, 0)
      case .probing: (1, 0, 0)
      case .replicating: (2, 0, 0)
      case .snapshot(let received, let size): (3, received, size)
      }
    writer.byte(code)
    writer.number(received)
    writer.number(size)
  }

  /// Reads bounds-checked bytes; nil if the member's mode is not given.
  fileprivate static func read(from reader: inout WireReader) throws(WireError) -> NodeStatus.Sending? {
    let code = reader.byte()
    let (received, size) = (reader.number(UInt64.self), reader.number(UInt64.self))
    switch code {
    case 0: return nil
    case 1: return .probing
    case 2: return .replicating
    case 3: return .snapshot(received: received, of: size)
    default: throw reader.error(.unknownValue(.progress, found: UInt64(code)), back: 17)
    }
  }
}

extension NodeStatus.Member {
  fileprivate static let encodedSize = 21 + NodeStatus.Sending.encodedSize + 8

  fileprivate func write(to writer: inout WireWriter) {
    writer.node(node)
    writer.index(match)
    writer.index(next)
    writer.flag(isActive)
    NodeStatus.Sending.write(sending, to: &writer)
    writer.number(silence.map { UInt64(clamping: $0.nanoseconds) } ?? .max)
  }

  /// Reads a record whose bytes are already bounds-checked.
  fileprivate init(from reader: inout WireReader) throws(WireError) {
    let node = reader.node()
    let match = reader.index()
    let next = reader.index()
    self.init(node: node, match: match, next: next, isActive: try reader.flag())
    sending = try NodeStatus.Sending.read(from: &reader)
    silence = Int64(exactly: reader.number(UInt64.self)).map(TimeSpan.init(nanoseconds:))
  }
}

extension NodeStatus.FleetNode {
  fileprivate static let encodedSize = 8

  fileprivate func write(to writer: inout WireWriter) {
    writer.node(node)
    writer.byte(role.rawValue)
    writer.number(serves)
    writer.flag(isRetiring)
  }

  /// Reads a record whose bytes are already bounds-checked.
  fileprivate init(from reader: inout WireReader) throws(WireError) {
    let node = reader.node()
    let role = try StartRole(from: &reader)
    let serves = reader.number(UInt16.self)
    self.init(node: node, role: role, serves: serves, isRetiring: try reader.flag())
  }
}
