import Raft
import RaftTraces

/// Turns configurations, as a majority of their voters confirms them, into membership rows.
///
/// Arguments are in simulated time; the rows use the run's clock.
package struct MembershipTracker {
  /// The newest confirmed configuration.
  package private(set) var current: Configuration
  private var confirmations: ConfigurationConfirmations
  private let group: Int
  /// The component that added the group, unless it is an initial one.
  private let decidedBy: String
  /// Recent leaders and their election times: a configuration may be reported after the election that followed it.
  private var leaders: [(node: NodeID, since: Instant)] = []

  package init(_ configuration: Configuration, group: Int, decidedBy: String = "spec") {
    current = configuration
    confirmations = ConfigurationConfirmations(configuration)
    self.group = group
    self.decidedBy = decidedBy
  }

  /// Records the election of a leader.
  package mutating func elected(_ node: NodeID, at time: Instant) {
    if leaders.count > 7 { leaders.removeFirst() }
    leaders.append((node, time))
  }

  /// Reports the members of a group that was added during the run.
  package func reportAdded(at time: Instant, reason: String, into traces: RunTraces) {
    for node in current.voters { report(.addVoter, node, .follower, at: time, reason: reason, into: traces) }
  }

  /// Reports that the group is gone, with all its members.
  package mutating func removed(at time: Instant, into traces: RunTraces) {
    let before = current
    current = Configuration(voters: [])
    for node in before.members {
      let role = role(of: node, in: before, at: time)
      report(.remove, node, role, at: time, reason: "its group was removed", into: traces)
    }
  }

  package func reportInitial(to traces: RunTraces) {
    for node in current.voters {
      report(.initial, node, current.voterRole(of: node), at: .zero, reason: nil, into: traces)
    }
    for node in current.learners { report(.initial, node, .learner, at: .zero, reason: nil, into: traces) }
  }

  /// Whether a configuration waits for its confirmation.
  package var isChangePending: Bool { confirmations.hasPending }

  /// The members that later rows can name.
  package var members: [NodeID] { confirmations.members }

  /// Records that a node applied a configuration; returns those that this confirms, each with the members that it removed.
  package mutating func applied(
    _ configuration: Configuration, at index: LogIndex, by node: NodeID, time: Instant, into traces: RunTraces
  ) -> [(configuration: Configuration, removed: [NodeID])] {
    confirmations.record(configuration, at: index, appliedBy: node).map { entry in
      (entry.configuration, report(entry.configuration, at: entry.index, time: time, into: traces))
    }
  }

  private mutating func report(
    _ configuration: Configuration, at index: LogIndex, time: Instant, into traces: RunTraces
  ) -> [NodeID] {
    let before = current
    current = configuration
    let reason = "configuration at index \(index)"
    for node in configuration.voters where !before.voters.contains(node) {
      report(.addVoter, node, configuration.voterRole(of: node), at: time, reason: reason, into: traces)
    }
    for node in configuration.learners where !before.learners.contains(node) {
      report(.addLearner, node, .learner, at: time, reason: reason, into: traces)
    }
    let removed = before.members.filter { !configuration.members.contains($0) }
    for node in removed {
      report(.remove, node, role(of: node, in: before, at: time), at: time, reason: reason, into: traces)
    }
    return removed
  }

  /// A member's role at a given time.
  private func role(of node: NodeID, in configuration: Configuration, at time: Instant) -> NodeRole {
    if configuration.isLearner(node) { return .learner }
    return leaders.last { $0.since <= time }?.node == node && !configuration.isWitness(node)
      ? .leader : configuration.voterRole(of: node)
  }

  private func report(
    _ change: MembershipChange, _ node: NodeID, _ role: NodeRole, at time: Instant, reason: String?,
    into traces: RunTraces
  ) {
    traces.recorder.membershipChanged(
      group: group, at: traces.clock.run(time), change, node: node, role: role, decidedBy: decidedBy, reason: reason,
      counts: MembershipRow.Counts(voters: current.votingCount, learners: current.learners.count))
  }
}

extension Configuration {
  /// The voters of both halves of a joint configuration: a replaced voter counts until the row of its removal.
  var votingCount: Int { members.count(where: isVoter) }

  fileprivate func voterRole(of node: NodeID) -> NodeRole { isWitness(node) ? .witness : .follower }
}
