import Raft
import RaftKeyValue

/// What the clients of one site know of the groups: which has which keys, and for each of them its servers.
struct GroupRoutes: Sendable {
  private(set) var router = KeyRouter()
  /// By group; empty for groups whose servers are not known. Those of the first group always are.
  private var tables: ContiguousArray<ServerTable>
  /// The groups whose servers are known.
  private(set) var known: [GroupID] = [.first]

  /// Makes routes to the first group alone.
  init(first servers: [NodeID]) { tables = [ServerTable(servers)] }

  /// What is known of a group's servers; of the first group's when those are not known.
  subscript(group: GroupID) -> ServerTable {
    @inline(__always)
    _read { yield tables[place(of: group)] }
    @inline(__always)
    _modify { yield &tables[place(of: group)] }
  }

  @inline(__always)
  private func place(of group: GroupID) -> Int {
    let place = Int(group.rawValue)
    return place < tables.count && !tables[place].isEmpty ? place : 0
  }

  /// The group to ask for an operation. While the servers of the group that has its key are not known, the first group is asked:
  /// it turns the client away until they are.
  @inline(__always)
  func group(of operation: Operation) -> GroupID { isSingle ? .first : group(of: operation.key) }

  /// The group to ask for a key.
  @inline(__always)
  func group(of key: Key) -> GroupID { GroupID(UInt16(place(of: router.group(of: key)))) }

  /// Whether there is one group alone. To ask this first spares the copy of an operation that ``group(of:)`` is given.
  var isSingle: Bool { tables.count == 1 }

  mutating func skip(_ span: TimeSpan) {
    for group in known { tables[Int(group.rawValue)].skip(span) }
  }

  mutating func learn(_ router: KeyRouter) {
    if router.version > self.router.version { self.router = router }
  }

  mutating func setServers(_ nodes: [NodeID], of group: GroupID) {
    let place = Int(group.rawValue)
    while tables.count <= place { tables.append(ServerTable([])) }
    if tables[place].isEmpty { known.append(group) }
    tables[place].replace(with: nodes)
  }

  mutating func forget(_ group: GroupID) {
    tables[Int(group.rawValue)] = ServerTable([])
    known.removeAll { $0 == group }
  }

  /// Whether a server may be one of a group's: with one group any may, also one that was not known so far.
  func mayBelong(_ server: NodeID, to group: GroupID) -> Bool {
    isSingle || self[group].contains(server)
  }
}
