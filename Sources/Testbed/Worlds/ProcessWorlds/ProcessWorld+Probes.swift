import Raft
import RaftExperiment
import RaftExperimentEngine
import RaftKeyValue
import RaftWire

/// Monitoring asks real nodes for their status.
extension ProcessWorld {
  /// A node's status has no state size, so the size of the initial keys is used instead.
  func probeLeader(of group: GroupID, completion: @escaping (LeaderProbe?) -> Void) {
    guard let leader = memberGroups[group.place].leader, nodes[leader.slot].status == .running else {
      return completion(nil)
    }
    ask(.status, of: leader.slot) { world, answer in
      guard case .success(.status(let status)) = answer, let view = GroupView(leader: status, others: []) else {
        return completion(nil)
      }
      let bytes = Store(prepared: world.plan.keys).estimatedSnapshotBytes / max(1, world.groups.count)
      completion(LeaderProbe(view: view, stateBytes: bytes))
    }
  }
}
