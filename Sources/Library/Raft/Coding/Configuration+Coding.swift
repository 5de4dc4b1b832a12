/// Flags, then four node lists: voters, outgoing voters, learners, and nodes that will become learners. An extended
/// configuration adds its witnesses and two commit quorums.
extension Configuration {
  private static let leavesAutomaticallyFlag: UInt8 = 1
  private static let extendedFlag: UInt8 = 2

  package var encodedSize: Int { ByteCounter.size { write(to: &$0) } }

  package func write(to writer: inout some FieldWriter) {
    writer.byte((leavesAutomatically ? Self.leavesAutomaticallyFlag : 0) | (isExtended ? Self.extendedFlag : 0))
    Configuration.write(voters, to: &writer)
    Configuration.write(outgoing, to: &writer)
    Configuration.write(learners, to: &writer)
    Configuration.write(learnersNext, to: &writer)
    guard isExtended else { return }
    Configuration.write(witnesses, to: &writer)
    writer.number(commitQuorum.rawValue)
    writer.number(outgoingCommitQuorum.rawValue)
  }

  package init(from reader: inout WireReader) throws(WireError) {
    try reader.need(1, .configuration)
    let flags = reader.byte()
    guard flags <= Self.leavesAutomaticallyFlag | Self.extendedFlag else {
      throw reader.error(.unknownValue(.flag, found: UInt64(flags)), back: 1)
    }
    let voters = try Configuration.readNodes(from: &reader)
    let outgoing = try Configuration.readNodes(from: &reader)
    let learners = try Configuration.readNodes(from: &reader)
    let learnersNext = try Configuration.readNodes(from: &reader)
    var (witnesses, quorums) = ([NodeID](), (CommitQuorum.majority, CommitQuorum.majority))
    if flags & Self.extendedFlag != 0 {
      witnesses = try Configuration.readNodes(from: &reader)
      quorums = (try Configuration.readQuorum(from: &reader), try Configuration.readQuorum(from: &reader))
    }
    self.init(
      voters: voters, outgoing: outgoing, learners: learners, learnersNext: learnersNext,
      leavesAutomatically: flags & Self.leavesAutomaticallyFlag != 0, witnesses: witnesses, commitQuorums: quorums)
  }

  private static func readQuorum(from reader: inout WireReader) throws(WireError) -> CommitQuorum {
    try reader.need(2, .configuration)
    let value = reader.number(UInt16.self)
    guard let quorum = CommitQuorum(rawValue: UInt32(value)) else {
      throw reader.error(.unknownValue(.configuration, found: UInt64(value)), back: 2)
    }
    return quorum
  }

  private static func write(_ nodes: [NodeID], to writer: inout some FieldWriter) {
    writer.number(UInt32(nodes.count))
    for node in nodes { writer.node(node) }
  }

  private static func readNodes(from reader: inout WireReader) throws(WireError) -> [NodeID] {
    let count = try reader.count(.configuration, limit: reader.limits.listLength, minimumSize: 4)
    var nodes: [NodeID] = []
    nodes.reserveCapacity(count)
    for _ in 0..<count { nodes.append(reader.node()) }
    return nodes
  }
}

extension SnapshotDescription {
  func write(to writer: inout some FieldWriter) {
    writer.position(last)
    configuration.write(to: &writer)
  }

  init(from reader: inout WireReader) throws(WireError) {
    let last = reader.position()
    self.init(last: last, configuration: try Configuration(from: &reader))
  }
}
