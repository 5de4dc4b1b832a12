import Raft
import RaftBase

/// The operations available to a fault. The engine resolves targets, writes `faults.csv`, and undoes the fault after
/// its duration.
package protocol FaultInjector {
  /// Applies an operation to the nodes of a target that have a matching status. With `undo`, the fault stays active
  /// until it is undone.
  func apply(
    _ operation: NodeOperation, to target: Target, where matches: (ProcessStatus) -> Bool, undo: NodeOperation?)
  func revoke(_ target: Target, notice: TimeSpan)
  func partition(_ plan: PartitionPlan)
  func changeLinks(_ patch: LinkPatch)
  func healNetwork()
  func transferLeadership(to target: Target)
  func addMember(at siteOrZone: String, as membership: Membership, on market: Purchase?)
  func removeMember(_ target: Target)
  func replace(_ target: Target)
  func drain(_ zone: String)
  func promoteLearner(_ target: Target)
}

/// An operation that the engine performs on one node.
package enum NodeOperation {
  /// Places the node in a zone, by the zone's index within its site, for counting cross-zone traffic.
  case setZone(Int, of: Int)
  /// Sets a member's priority as leader, also for its later starts.
  case setPriority(UInt8)
  /// Sets whether a member is about to be revoked, also for its later starts. It then leads only while no other voter can.
  case setNotice(Bool)
  /// Kills the process. A revocation does that when it stops an instance.
  case crash(isRevoked: Bool)
  /// Shuts the process down gracefully. It runs until it has handed its duties over, and is then down.
  case stop
  /// A process that is still shutting down restarts when it has exited.
  case restart
  case pause
  case resume
  /// Tells the node that its instance ends soon, so that it hands all its work over.
  case notice(timeLeft: TimeSpan)
  /// Ends the node permanently.
  case terminate(isRevoked: Bool)
  /// Only simulated machines have clock and disk faults; validation rejects them in other worlds.
  case setClockError(partsPerMillion: Int64)
  case beginDiskFault(DiskFault)
  case endDiskFault(DiskFault)
}

/// The state of a node's process.
package enum ProcessStatus {
  case starting
  case running
  case paused
  /// It crashed or was stopped, and may restart.
  case down
  /// It ended permanently.
  case over

  /// Whether the process has started, and is running or paused.
  package var isUp: Bool { self == .running || self == .paused }
  /// The same, or it is still loading its state.
  package var hasProcess: Bool { isUp || self == .starting }
}
