import Raft
import RaftKeyValue

extension Simulation {
  /// What an administrator who reaches all running machines sees of a leader's group; nil unless the node runs and leads.
  package func view(from leader: NodeID) -> GroupView? {
    guard status(leader) == .running, role(of: leader) == .leader else { return nil }
    var view = GroupView(leader: node(leader))
    for member in view.configuration.members where member.slot < machineCount && status(member) == .running {
      view.reports[member] = GroupView.Report(of: node(member))
    }
    return view
  }

  /// The size of a snapshot of a running member's state, with the keys that were inserted in skipped time.
  package func stateBytes(of node: NodeID) -> Int {
    store(of: node).estimatedSnapshotBytes + Int(groups[group(of: node).slot].skipped.insertedBytes)
  }
}
