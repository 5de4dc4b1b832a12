import Raft
import RaftKeyValue

/// The routing table of one site's clients: the group of each key, and the servers of each group.
struct GroupRoutes: Sendable {
  private(set) var router = KeyRouter()
  /// By group; empty for groups whose servers are not known. Those of the first group always are.
  private var tables: ContiguousArray<ServerTable>
  /// The groups whose servers are known.
  private(set) var known: [GroupID] = [.first]

  /// Makes routes to the first group alone.
  init(first servers: [NodeID]) { tables = [ServerTable(servers)] }

  /// A group's server table, or the first group's if the group's servers are unknown.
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

  /// The group to send an operation to. While the servers of the key's group are unknown this is the first group, which
  /// rejects the operation until they are known.
  @inline(__always)
  func group(of operation: Operation) -> GroupID { isSingle ? .first : group(of: operation.key) }

  /// The group to ask for a key.
  @inline(__always)
  func group(of key: Key) -> GroupID { GroupID(UInt16(place(of: router.group(of: key)))) }

  /// Whether there is only one group. Checking this first avoids copying the operation for ``group(of:)``.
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

  /// Whether a server may belong to a group. With a single group any server may, even an unknown one.
  func mayBelong(_ server: NodeID, to group: GroupID) -> Bool {
    isSingle || self[group].contains(server)
  }
}
