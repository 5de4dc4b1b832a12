import NIOCore
import Raft
import RaftNodeConfig
import RaftReplica
import RaftStorage
import RaftWire

/// What a node replicates, and how it serves clients: the key-value service, or an application's own state machine.
package protocol ReplicatedService: Sendable {
  associatedtype State: WireState
  /// The type of every ``ClientConnection`` that the service adds to the node.
  associatedtype Connection: ClientConnection

  /// Whether members accept membership changes from their peers, and not only from administrators.
  static var isAdministeredByPeers: Bool { get }
  /// What the state is created from. With `mayUseDisk`, the node holds the lock of its directory.
  func setup(for configuration: NodeConfiguration, mayUseDisk: Bool) throws(NodeStartError) -> State.Setup
  /// The handler for a new connection to the node's `clients` port; nil if the service has no protocol of its own.
  static func handler(for replica: ReplicaHost<Self>) -> (any ChannelHandler)?
  /// Passes the outcome of a request to the connection that it came from.
  static func complete(_ ticket: RequestID, with outcome: ReplicaReply<State>.Outcome, on connection: Connection)
  /// Handles a request that moves shards.
  static func receive(
    _ request: State.ShardInput, from address: ClientAddress, by replica: ReplicaHost<Self>, at now: Instant)
  /// A requirement, so that the replica is specialised in the module of the service. Do not implement it.
  func makeReplica(on host: NodeHost, _ startup: NodeStartup) throws(NodeStartError) -> any HostedReplica
}

extension ReplicatedService {
  package func makeReplica(on host: NodeHost, _ startup: NodeStartup) throws(NodeStartError) -> any HostedReplica {
    try ReplicaHost(self, on: host, startup)
  }
}

/// The interface of a ``ReplicaHost`` to the rest of the node, independent of its state type.
package protocol HostedReplica: AnyObject {
  var entryPoints: ReplicaEntryPoints { get }
  /// A copy of a member's core; nil for the fleet.
  var member: RaftNode? { get }
  var status: NodeStatus { get }
  /// A member's current state; nil if nothing was ever applied.
  var frozen: FrozenState? { get }
  /// Whether it has caught up and does the work of its role.
  var isReady: Bool { get }
  /// Whether it holds a read lease, and how many reads it has served under one.
  var readLease: (isHeld: Bool, reads: LeasedReadCounts) { get }
  /// Whether requests cannot proceed until a disk or another node replies.
  var isBlockedOnIO: Bool { get }
  /// How many groups the node has after its first one, and how many of them are quiescent.
  var groupCounts: (groups: Int, quiescent: Int) { get }
  /// Whether it leads a group after its first that a connected voter could take over.
  var hasGroupsToHandOver: Bool { get }
  /// Whether the vote of any of its servers is provisional.
  var isProvisional: Bool { get }
  var isAdministeredByPeers: Bool { get }
  func clientHandler() -> (any ChannelHandler)?

  func execute(_ order: AdminOperation, in group: GroupID, at now: Instant) -> AdminResponse
  /// Starts a linearizable read that reads nothing.
  func readBarrier(_ sequence: SequenceNumber, for address: ClientAddress)
  func receive(_ notice: QuiescenceNotice, of group: GroupID, from leader: NodeID)
  func receive(_ report: StorageReport, at now: Instant)
  func snapshotAbandoned(isDiskFull: Bool)
  func setStorageNearlyFull(_ isNearlyFull: Bool, at now: Instant)
  func connectionOpened(to node: NodeID)
  func connectionLost(to node: NodeID)
  /// Tells the server where all known nodes are; `sources` lists those that can feed an observer.
  func placesChanged(_ places: [NodeIntroduction], sources: () -> [FeedCandidate])
  /// Hands the node's work to others, because it is stopping or has had an interruption notice.
  func beginHandoff(isStopping: Bool, at now: Instant)
  func maintain(at now: Instant)
}

/// The hot-path entry points, called for every message and every turn. They are closures, which keep the specialisation
/// for the service's state that a protocol witness of a generic class loses.
package final class ReplicaEntryPoints {
  var receiveMessage: (Envelope, GroupID, Instant) -> Void = { _, _, _ in }
  /// Handles a client's frame, or one that a peer forwarded; false for a frame that the sender may not send.
  var receiveClientFrame: (RawFrame, FrameConnection) throws(WireError) -> Bool = { _, _ in false }
  /// Ends the turn and executes its effects; returns when the next one is due.
  var endTurn: (Instant) -> Instant = { $0 }
  var hasEffects: () -> Bool = { false }
}
