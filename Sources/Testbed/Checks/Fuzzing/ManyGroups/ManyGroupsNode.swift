import Raft
import RaftKeyValue
import RaftSimulation
import RaftStorage
import RaftStorageModel

/// A machine of a ``ManyGroupsRun``: the state that survives process restarts.
final class ManyGroupsNode {
  /// A write or a snapshot of one group's server.
  typealias GroupWrite = (group: GroupID, request: SimulatedDisk.Request)

  let id: NodeID
  var process: ManyGroupsProcess?
  var starts = 0
  /// The files of the shared log while no process has them open.
  var files = DefectiveFiles()
  /// The reference model: what each group would have on a disk of its own, from the second group on.
  var durable: [DiskContents]
  /// The writes of an fsync that was interrupted; a restart finds all of them or none.
  var uncertain: [GroupWrite] = []
  var slowUntil = Instant.zero
  var fullUntil = Instant.zero

  var identity: StorageIdentity { StorageIdentity(cluster: ClusterID(high: 1, low: 1), node: id, incarnation: 1) }

  init(_ id: NodeID, _ plan: ManyGroupsPlan) {
    self.id = id
    durable = plan.groups.map { _ in DiskContents(DurableState(bootstrap: plan.bootstrap), identity: nil) }
  }
}

/// One incarnation of a node: the production ``MultiGroupServer`` and write-ahead log, and the host's state around
/// them.
final class ManyGroupsProcess {
  /// The connection to a peer, as this process sees it.
  struct Connection {
    /// Its number; nil when the process knows that there is none.
    var number: Int?
    /// The arrival times of the last urgent frame and of the last ordinary frame.
    var urgentArrival = Instant.zero
    var bulkArrival = Instant.zero
  }

  /// What one turn submitted to the disk, and the groups' writes that this stands for.
  struct Submission {
    var writes: ContiguousArray<Write>
    var snapshots: ContiguousArray<SnapshotSave>
    var groupWrites: [ManyGroupsNode.GroupWrite]
  }

  unowned let node: ManyGroupsNode
  var host: MultiGroupServer
  let log: WriteAheadLog<DefectiveFiles>
  /// The servers inside `host`, which can be read while it is in a turn.
  private(set) var servers: [UnsafeMutablePointer<ReplicaServer<Store>>] = []
  var invariants: [Invariants]
  /// Each group's configuration when it was last checked.
  var configurations: [Configuration]
  /// By the peer's slot.
  var connections: [Connection]

  var isTurnScheduled = false
  var timerDue = Instant.distantFuture
  /// The groups that were quiescent after the last turn.
  var quiescentCount = 0
  /// The events that wait for the end of a pause; nil while the process is not paused.
  var deferred: [() -> Void]?

  /// What the groups wrote since the last submission.
  var groupWrites: [ManyGroupsNode.GroupWrite] = []
  var submissions: [Submission] = []
  var isWriting = false
  var hasDiskFailed = false

  var id: NodeID { node.id }
  var isAlive: Bool { node.process === self }

  init(
    _ node: ManyGroupsNode, _ host: consuming MultiGroupServer, _ log: WriteAheadLog<DefectiveFiles>,
    _ plan: ManyGroupsPlan
  ) {
    self.node = node
    self.host = host
    self.log = log
    invariants = plan.groups.map { _ in Invariants() }
    configurations = []
    connections = plan.nodes.map { _ in Connection() }
    for group in plan.groups { servers.append(self.host.server(of: group)) }
    configurations = servers.map { $0.pointee.node.configuration }
  }

  /// The server of a group.
  subscript(group: GroupID) -> UnsafeMutablePointer<ReplicaServer<Store>> { servers[group.hostedIndex] }
}

extension GroupID {
  /// The index of the group among those that share a log.
  var hostedIndex: Int { Int(rawValue) - 1 }
}
