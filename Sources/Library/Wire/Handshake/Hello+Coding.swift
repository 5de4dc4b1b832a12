import Raft

/// The magic number and the version have this layout in every release, and so does the rejection of a version: each end can then
/// tell its operator what is wrong. The layout has the version twice.
extension Hello {
  private static let headSize = 8 + 4 + ClusterID.encodedSize + 4 + 2 + 1

  var encodedSize: Int {
    guard case .node(let node) = sender else { return Hello.headSize }
    return Hello.headSize + node.encodedSize + run.encodedSize + 1 + 12 * knownStorage.count
  }

  func write(to writer: inout WireWriter) {
    writer.number(Hello.magic)
    writer.version(Hello.version)
    cluster.write(to: &writer)
    writer.optionalNode(receiver)
    writer.number(groupCount)
    switch sender {
    case .node(let node):
      writer.byte(1)
      node.write(to: &writer)
      run.write(to: &writer)
      writer.byte(UInt8(knownStorage.count))
      for (member, storage) in knownStorage.sorted(by: { $0.key < $1.key }) {
        writer.node(member)
        writer.number(storage)
      }
    case .client: writer.byte(2)
    case .administrator: writer.byte(3)
    }
  }

  init(from reader: inout WireReader) throws(WireError) {
    try reader.need(8, .fields)
    let magic = reader.number(UInt64.self)
    guard magic == Hello.magic else { throw reader.error(.notAPeer(found: magic, expected: Hello.magic), back: 8) }
    let version = reader.version()
    guard version == Hello.version else {
      throw reader.error(.otherVersion(found: version, expected: Hello.version), back: 2)
    }
    let cluster = ClusterID(from: &reader)
    let receiver = reader.optionalNode()
    let groupCount = reader.number(UInt16.self)
    let tag = reader.byte()
    let sender: Sender
    var run: MemberRun?
    var knownStorage: [NodeID: UInt64] = [:]
    switch tag {
    case 1:
      sender = .node(try NodeIntroduction(from: &reader))
      run = try MemberRun?(from: &reader)
      let count = Int(reader.byte())
      try reader.need(12 * count, .fields)
      for _ in 0..<count {
        let member = reader.node()
        knownStorage[member] = reader.number(UInt64.self)
      }
    case 2: sender = .client
    case 3: sender = .administrator
    default: throw reader.error(.unknownValue(.sender, found: UInt64(tag)), back: 1)
    }
    self.init(
      cluster: cluster, receiver: receiver, sender: sender, groupCount: groupCount, run: run)
    self.knownStorage = knownStorage
  }
}

/// A zero byte and a ``Welcome``, or a rejection code and its fields.
extension HelloReply {
  var encodedSize: Int {
    switch self {
    case .accepted(let welcome): 1 + 2 + welcome.node.encodedSize + welcome.run.encodedSize
    case .refused(.otherVersion): 1 + 4
    case .refused(.otherCluster): 1 + ClusterID.encodedSize
    case .refused(.otherNode), .refused(.ownIdentity), .refused(.otherHistory): 1 + 4
    case .refused(.staleIncarnation): 1 + 8
    case .refused(.unknownSender), .refused(.tooManyConnections), .refused(.stopping), .refused(.otherFounding): 1
    case .refused(.copyRuns(_, let address)): 1 + 8 + 4 + address.utf8.count
    case .refused(.oldCopy): 1 + 8
    }
  }

  func write(to writer: inout WireWriter) {
    switch self {
    case .accepted(let welcome):
      writer.byte(0)
      writer.number(welcome.groupCount)
      welcome.node.write(to: &writer)
      welcome.run.write(to: &writer)
    case .refused(.otherVersion(let version)):
      writer.byte(1)
      writer.version(version)
    case .refused(.otherCluster(let cluster)):
      writer.byte(2)
      cluster.write(to: &writer)
    case .refused(.otherNode(let node)):
      writer.byte(3)
      writer.node(node)
    case .refused(.ownIdentity(let node)):
      writer.byte(4)
      writer.node(node)
    case .refused(.staleIncarnation(let known)):
      writer.byte(5)
      writer.number(known)
    case .refused(.unknownSender): writer.byte(6)
    case .refused(.tooManyConnections): writer.byte(7)
    case .refused(.stopping): writer.byte(8)
    case .refused(.copyRuns(let start, let address)):
      writer.byte(9)
      writer.number(start)
      writer.text(address)
    case .refused(.oldCopy(let start)):
      writer.byte(10)
      writer.number(start)
    case .refused(.otherFounding): writer.byte(11)
    case .refused(.otherHistory(let node)):
      writer.byte(12)
      writer.node(node)
    }
  }

  init(from reader: inout WireReader) throws(WireError) {
    try reader.need(1, .refusal)
    let tag = reader.byte()
    switch tag {
    case 0:
      let groupCount = reader.number(UInt16.self)
      let node = try NodeIntroduction(from: &reader)
      let run = try MemberRun?(from: &reader)
      self = .accepted(Welcome(node: node, groupCount: groupCount, run: run))
    case 1: self = .refused(.otherVersion(reader.version()))
    case 2:
      try reader.need(ClusterID.encodedSize, .fields)
      self = .refused(.otherCluster(ClusterID(from: &reader)))
    case 3, 4:
      try reader.need(4, .fields)
      let node = reader.node()
      self = .refused(tag == 3 ? .otherNode(node) : .ownIdentity(node))
    case 5:
      try reader.need(8, .fields)
      self = .refused(.staleIncarnation(known: reader.number(UInt64.self)))
    case 6: self = .refused(.unknownSender)
    case 7: self = .refused(.tooManyConnections)
    case 8: self = .refused(.stopping)
    case 9:
      try reader.need(8, .fields)
      let start = reader.number(UInt64.self)
      self = .refused(.copyRuns(start: start, at: try reader.text()))
    case 10:
      try reader.need(8, .fields)
      self = .refused(.oldCopy(start: reader.number(UInt64.self)))
    case 11: self = .refused(.otherFounding)
    case 12: self = .refused(.otherHistory(reader.node()))
    default: throw reader.error(.unknownValue(.refusal, found: UInt64(tag)), back: 1)
    }
  }
}

extension WireWriter {
  fileprivate mutating func version(_ version: UInt16) {
    number(version)
    number(version)
  }
}

extension WireReader {
  fileprivate mutating func version() -> UInt16 { max(number(UInt16.self), number(UInt16.self)) }
}
