import Raft

/// Makes a policy wait for members whose instances stop, and starts those again.
///
/// While it waits, the policy sees no notice for such a member, and then a member that is down, with no verdict on its health. After
/// that it sees the member as lost.
package struct StoppedMembers: PolicyWrapper {
  package var policy: any MembershipPolicy
  private let wait: TimeSpan
  /// When members were stopped, by instance, until they reply again: a member that has booted must still load its state.
  private var absences: [Int: Instant] = [:]

  package init(_ policy: any MembershipPolicy, wait: TimeSpan) { (self.policy, self.wait) = (policy, wait) }

  package var wakeUps: Set<PolicyEvent.Kind> { policy.wakeUps.union([.termination, .rejection]) }

  package mutating func decide(_ observation: Observation) -> [ProposedAction] {
    recordAbsences(in: observation)
    return actions(in: observation) + policy.decide(view(of: observation))
  }

  package mutating func react(to observation: Observation) -> [ProposedAction] {
    recordAbsences(in: observation)
    let isAwake = observation.events.contains { policy.wakeUps.contains($0.kind) }
    return actions(in: observation) + (isAwake ? policy.react(to: view(of: observation)) : [])
  }

  private mutating func recordAbsences(in observation: Observation) {
    absences = observation.nodes.reduce(into: [:]) { current, node in
      let isSilent = node.health.map { $0.lastContact > .zero } ?? false
      current[node.instanceID] = node.stoppedAt ?? (isSilent ? absences[node.instanceID] : nil)
    }
  }

  private func isGivenUp(_ node: NodeObservation, at now: Instant) -> Bool {
    node.stoppedAt.map { now - $0 >= wait } ?? false
  }

  /// A voter is started even after the wait, since its successor cannot join without a quorum.
  private func actions(in observation: Observation) -> [ProposedAction] {
    observation.nodes.filter { !$0.isDismissed }.compactMap { node in
      if node.role == .learner, isGivenUp(node, at: observation.at) {
        return ProposedAction(.removeLearner(node.id), because: "learner \(node.id) stays stopped")
      }
      return node.needsStart
        ? ProposedAction(.start(node.id), because: "\(node.role.rawValue) \(node.id) is stopped") : nil
    }
  }

  private func view(of observation: Observation) -> Observation {
    var view = observation
    view.nodes.removeAll { isGivenUp($0, at: observation.at) }
    for (index, node) in view.nodes.enumerated() where wait > .zero && node.stopsOnRevocation && node.isLeaving {
      (view.nodes[index].revokedAt, view.nodes[index].rebalanceAt) = (nil, nil)
      view.nodes[index].health?.isFitToLead = false
    }
    for (index, node) in view.nodes.enumerated()
    where absences[node.instanceID].map({ observation.at - $0 < wait }) == true {
      view.nodes[index].health = nil
    }
    return view
  }
}
