import Raft
import RaftBase
import RaftCloud
import RaftExperiment
import RaftNetworkModel
import RaftPolicies
import RaftSimulation
import RaftTraces

/// Changes of the group that a spec or a policy asks for: each is a ``MembershipProcedure``.
extension ExperimentRun {
  /// Asks a leader to transfer leadership; returns what is seen when it has.
  func transferLeadership(of group: GroupID, from leader: NodeID, to node: NodeID) -> ActionLog.Effect {
    let effect = ActionLog.Effect.leads(node, by: now + plan.transferTimeout)
    world.send(.transferLeadership(to: node, effect: effect), to: leader)
    setHome(of: group, to: site(of: node))
    return effect
  }

  /// Starts to remove a member; returns what is seen when it is out.
  @discardableResult
  func remove(_ node: NodeID, from group: GroupID) -> ActionLog.Effect {
    if removing.insert(node).inserted { changeMembership(of: group, .remove(node), effect: .isNoMember(node)) }
    return .isNoMember(node)
  }

  /// A majority of its voters has applied a configuration.
  func configurationConfirmed(
    _ configuration: Configuration, of group: GroupID, removing removed: [NodeID], at time: Instant
  ) {
    membershipTasks.removeAll { $0.group == group && $0.goal.isReached(in: configuration) }
    notifyPolicy(.membershipChange)
    for node in configuration.members {
      let role: NodeRole = configuration.isLearner(node) ? .learner : .voter
      seen(role == .voter ? .isVoter(node) : .isLearner(node), at: time)
      guard let place = fleet.place(of: node) else {
        // Its instance was revoked while the change was in flight.
        if !lostMembers.contains(node) { lostMembers.append(node) }
        if role == .learner { remove(node, from: group) }
        continue
      }
      guard fleet.fleetInstances[place].hasJoined || fleet.fleetInstances[place].role == role else { continue }
      if !fleet.fleetInstances[place].hasJoined { memberJoined(node, on: place) }
      (fleet.fleetInstances[place].role, fleet.fleetInstances[place].hasJoined) = (role, true)
      seen(.hasJoined(fleet.fleetInstances[place].instance), at: time)
    }
    for node in removed {
      removing.remove(node)
      lostMembers.removeAll { $0 == node }
      seen(.isNoMember(node), at: time)
      // Its clients have time to go elsewhere.
      timeline.add(.giveBack(node), at: now + plan.grace)
    }
  }

  private func memberJoined(_ node: NodeID, on place: Int) {
    fleet.fleetInstances[place].hasJoined = true
    notifyIfReady(place)
    guard let voter = fleet.fleetInstances[place].replaces.take() else { return }
    // A second successor is requested only when the first has a notice, so it is now the successor of the first.
    for other in fleet.present where fleet.fleetInstances[other].replaces == voter {
      if fleet.fleetInstances[other].node == nil { fleet.fleetInstances[other].replaces = node }
    }
  }

  /// Something was seen that policies or faults may have asked for.
  func seen(_ effect: ActionLog.Effect, at time: Instant) {
    actions.seen(effect, at: time)
    faults.seen(effect, at: time, in: traces)
  }

  /// Something will not come about.
  func failed(_ effect: ActionLog.Effect, _ why: String) {
    actions.failed(effect, why)
    faults.failed(effect, why, at: now, in: traces)
  }
}
