import Raft
import RaftBase
import RaftTraces

/// The changes of the fleet that no epoch has counted yet.
///
/// With real processes an epoch is closed when its reports have arrived, and by then the fleet may have changed again.
struct FleetChanges {
  private var revocations: [Instant] = []
  private var steps: [(at: Instant, role: NodeRole, count: Int)] = []

  mutating func recordRevocation(at time: Instant) { revocations.append(time) }

  mutating func record(_ change: MembershipChange, of role: NodeRole, at time: Instant) {
    steps.append((time, role, change == .hire ? 1 : -1))
  }

  /// The counts at the end of an epoch, given the `current` ones, and its revocations.
  mutating func closeEpoch(at end: Instant, current: MembershipRow.Counts) -> (MembershipRow.Counts, revocations: Int) {
    let revoked = revocations.count { $0 <= end }
    revocations.removeFirst(revoked)
    steps.removeAll { $0.at <= end }
    var counts = current
    for step in steps {
      if step.role == .secretary { counts.secretaries -= step.count } else { counts.observers -= step.count }
    }
    return (counts, revoked)
  }
}
