import Raft
import RaftKeyValue

extension Simulation {
  /// A leader's group as seen by an administrator who can reach all running machines; nil unless the node is a running
  /// leader.
  package func view(from leader: NodeID) -> GroupView? {
    guard status(leader) == .running, role(of: leader) == .leader else { return nil }
    var view = GroupView(leader: node(leader))
    for member in view.configuration.members where member.slot < machineCount && status(member) == .running {
      view.reports[member] = GroupView.Report(of: node(member))
    }
    return view
  }

  /// The size of a snapshot of a running member's state, with the keys that were inserted or deleted in skipped time.
  package func stateBytes(of node: NodeID) -> Int {
    max(0, store(of: node).estimatedSnapshotBytes + Int(groups[group(of: node).slot].skipped.state.bytes))
  }
}
