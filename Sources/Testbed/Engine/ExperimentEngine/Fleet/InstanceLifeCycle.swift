import Raft
import RaftTraces

/// The state machine of an instance and its node. Only ``apply(_:at:)`` changes it.
///
/// ```
/// requested -> catchingUp -> joining -> serving -> draining -> ended
/// ```
///
/// Phases can be skipped, but never repeated. The provider's warnings can arrive in any phase, and do not change it. Nor does a
/// stop, which ends the warnings that announced it.
struct InstanceLifeCycle: Equatable {
  enum Phase: Comparable {
    /// Pending or booting.
    case requested
    case catchingUp
    /// Caught up, but still without its role.
    case joining
    case serving
    /// A secretary or observer takes no new work.
    case draining
    case ended
  }

  enum Event {
    /// One of the members that the run starts with.
    case provisioned(NodeID, as: NodeRole)
    case started(NodeID)
    /// The process of a secretary or observer runs, or a configuration gives a member this role.
    case joined(as: NodeRole)
    case caughtUp(bytesReceived: Int)
    case rebalanceRecommended
    case noticed(terminatesAt: Instant)
    /// A member's instance is revoked, and keeps its disk.
    case stopped
    /// It has booted again.
    case restarted
    case drain
    case dismissed(leavesAt: Instant)
    case ended
  }

  private(set) var phase = Phase.requested
  /// Nil before the start and after the end, when another node may have the ID.
  private(set) var node: NodeID?
  /// Nil until the node has joined.
  private(set) var role: NodeRole?
  private(set) var startedAt: Instant?
  private(set) var caughtUpAt: Instant?
  private(set) var bytesToCatchUp: Int?
  /// When a new node began to serve.
  private(set) var readyAt: Instant?
  private(set) var drainingSince: Instant?
  private(set) var rebalanceAt: Instant?
  private(set) var noticedAt: Instant?
  /// The earliest termination that a notice has announced.
  private(set) var terminatesAt: Instant?
  /// Since when its node has had no machine, also through boots that another stop cut short.
  private(set) var stoppedAt: Instant?
  /// When a dismissed node is released.
  private(set) var leavesAt: Instant?

  var hasJoined: Bool { role != nil }
  /// Whether its provider has announced a revocation, or the risk of one.
  var isWarned: Bool { noticedAt != nil || rebalanceAt != nil }

  /// Returns false, and changes nothing, if the event is late or repeated. Events race: a node may report that it has caught
  /// up after it was revoked, or again after a restart.
  @discardableResult
  mutating func apply(_ event: Event, at time: Instant) -> Bool {
    switch (phase, event) {
    case (.ended, _): return false
    case (_, .ended): (phase, node) = (.ended, nil)
    case (_, .rebalanceRecommended): rebalanceAt = time
    case (_, .noticed(let end)) where end < terminatesAt ?? .distantFuture:
      (noticedAt, terminatesAt) = (noticedAt ?? time, end)
    case (.requested, .provisioned(let id, let first)):
      (phase, node, role, startedAt, caughtUpAt) = (.serving, id, first, time, time)
    case (.requested, .started(let id)): (phase, node, startedAt) = (.catchingUp, id, time)
    case (.requested, _): return false
    case (_, .stopped): (stoppedAt, rebalanceAt, noticedAt, terminatesAt) = (stoppedAt ?? time, nil, nil, nil)
    case (_, .restarted) where stoppedAt != nil: stoppedAt = nil
    case (_, .joined(let new)) where new != role:
      role = new
      if phase == .joining { (phase, readyAt) = (.serving, time) }
    case (_, .caughtUp(let bytes)) where caughtUpAt == nil:
      (caughtUpAt, bytesToCatchUp) = (time, bytes)
      if phase == .catchingUp { (phase, readyAt) = hasJoined ? (.serving, time) : (.joining, nil) }
    case (..<Phase.draining, .drain): (phase, drainingSince) = (.draining, time)
    case (_, .dismissed(let end)) where leavesAt == nil:
      (phase, drainingSince, leavesAt) = (.draining, drainingSince ?? time, end)
    default: return false
    }
    return true
  }
}
