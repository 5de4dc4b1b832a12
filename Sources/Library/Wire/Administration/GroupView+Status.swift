import Raft
import RaftReplica

extension NodeStatus {
  /// The other members that a leader hears from. A ``GroupView`` needs their statuses too.
  package var activePeers: [NodeID] { members.filter { $0.isActive && $0.node != node.node }.map(\.node) }
}

extension GroupView {
  /// Builds the view from node statuses; nil unless `leader` reports that it is the leader.
  package init?(leader: NodeStatus, others: [NodeStatus]) {
    guard leader.part == .leader, let configuration = leader.configuration else { return nil }
    let members = leader.members.map { status in
      var member = Member(node: status.node, match: status.match, isActive: status.isActive)
      if case .snapshot(let received, _) = status.sending { member.snapshotBytes = Int(clamping: received) }
      member.silence = status.silence
      return member
    }
    self.init(
      leader: leader.node.node, term: leader.term, configuration: configuration, lastIndex: leader.lastIndex,
      members: members)
    successors = leader.successors
    isWitnessFull = leader.isWitnessFull
    for status in others + [leader] where status.fault == nil {
      guard let configuration = status.configuration else { continue }
      var report = Report(
        configuration: configuration, appliedIndex: status.appliedIndex,
        isFitToLead: !configuration.isWitness(status.node.node) && !status.isRetiring && status.diskTrouble == nil)
      report.acceptsWrites = status.diskTrouble == nil
      report.isLeaving = status.isRetiring
      report.snapshotIndex = status.snapshotIndex
      report.lastOnAllFullVoters = status.lastOnAllFullVoters
      reports[status.node.node] = report
    }
  }
}

extension AdminRejection {
  /// Whether the cause is the group's state, which the next ``GroupView`` shows, rather than the node that was asked.
  package var isFromRaft: Bool {
    switch self {
    case .configuration, .transfer, .busy: true
    default: false
    }
  }
}
