import Raft
import RaftServer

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
}
