import Raft
import RaftStorage
import RaftWire

/// The storage and the newest process of each member that this node has met. They expose a member that returns on an empty
/// directory, or on an old copy.
struct KnownMembers {
  struct Member: Equatable {
    var incarnation: UInt64
    var start: UInt64
    var mark: UInt64
  }

  /// A line for each member: its node ID and the fields of ``Member``.
  private static let fileName = "peers"

  private var members: [NodeID: Member] = [:]
  private var files: DiskFiles?

  /// For a node without a directory, which forgets them when it exits.
  init() {}

  init(_ files: DiskFiles) throws(StorageError) {
    self.files = files
    for line in try self.files?.lines(in: Self.fileName, count: 4, lines: 1...NodeID.largest.slot + 1) ?? [] {
      members[NodeID(UInt32(clamping: line[0]))] = Member(incarnation: line[1], start: line[2], mark: line[3])
    }
  }

  subscript(node: NodeID) -> Member? { members[node] }

  /// Those with the lowest node IDs, which founders usually have.
  var storageIDs: [NodeID: UInt64] {
    let lowest = members.sorted { $0.key < $1.key }.prefix(Hello.mostKnownStorage)
    return Dictionary(uniqueKeysWithValues: lowest.map { ($0.key, $0.value.incarnation) })
  }

  /// Returns whether there is news to ``store()``.
  mutating func record(_ node: NodeIntroduction, _ run: MemberRun) -> Bool {
    let member = Member(incarnation: node.incarnation, start: run.start, mark: run.mark)
    return members.updateValue(member, forKey: node.node) != member && files != nil
  }

  func store() throws(StorageError) {
    var files = files
    let lines = members.sorted { $0.key < $1.key }.map { "\($0.rawValue) \($1.incarnation) \($1.start) \($1.mark)\n" }
    try files?.replace(Self.fileName, with: lines.joined())
  }
}
