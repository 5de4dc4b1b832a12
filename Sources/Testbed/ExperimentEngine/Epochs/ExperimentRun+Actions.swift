import Raft
import RaftBase
import RaftCloud
import RaftExperiment
import RaftNetworkModel
import RaftPolicies
import RaftTraces

/// The immediate result of an action.
enum ActionAttempt {
  case done
  /// It is in progress, and done when this effect is seen.
  case begun(ActionLog.Effect)
  /// The market or the group rejected it.
  case refused(String)
  /// It is not allowed, and was not tried.
  case skipped(String)
}

/// Does what a policy asked for and may have.
extension ExperimentRun {
  /// Begins an action.
  func carryOut(_ proposal: ProposedAction) -> ActionAttempt {
    switch proposal.action {
    case .hire(let role, _, let at): return hire(role, at, proposal.reason)
    case .dismiss(let node):
      if let fleetInstance = StartingInstance.place(node) {
        withdraw(fleetInstance, because: proposal.reason)
        return .done
      }
      guard let place = fleet.place(of: node) else { return .refused("it is gone") }
      dismiss(node, by: epochs!.name, proposal.reason)
      return .begun(.isOver(fleet.fleetInstances[place].instance))
    case .addVoter(let group, let at): return addMember(.voter, to: group, at, proposal.reason)
    case .addLearner(let group, let at): return addMember(.learner, to: group, at, proposal.reason)
    case .removeVoter(let node), .removeLearner(let node):
      if let place = StartingInstance.place(node) {
        withdraw(place, because: proposal.reason)
        return .done
      }
      guard let group = groups.first(where: { $0.configuration.members.contains(node) }) else {
        return .refused("it has not joined its group")
      }
      return .begun(remove(node, from: group.id))
    case .promote(let node): return changeRole(of: node, .promote(node), effect: .isVoter(node))
    case .demote(let node): return changeRole(of: node, .demote(node), effect: .isLearner(node))
    case .replaceVoter(let node, let at):
      guard let group = groups.first(where: { $0.configuration.isVoter(node) }) else {
        return .refused("it does not vote")
      }
      return addMember(.voter, to: group.id, at, replacing: node, proposal.reason)
    case .transferLeadership(let group, let node):
      guard let leader = leader(of: group) else { return .refused("nobody leads") }
      return .begun(transferLeadership(of: group, from: leader, to: node))
    case .addGroup(let instance):
      if let excess = excess(with: plan.initialNodes.map { newMember(instance, at: $0.site) }) {
        return .skipped("\(excess)")
      }
      do { return .begun(try requestGroup(on: instance, by: epochs!.name, proposal.reason)) } catch {
        return .refused("\(error)")
      }
    case .removeGroup(let group): return removeGroup(group)
    }
  }

  private func changeRole(of node: NodeID, _ goal: MembershipGoal, effect: ActionLog.Effect) -> ActionAttempt {
    guard let group = groups.first(where: { $0.configuration.members.contains(node) }) else {
      return .refused("it has not joined its group")
    }
    changeMembership(of: group.id, goal, effect: effect)
    return .begun(effect)
  }

  private func addMember(
    _ role: NodeRole, to group: GroupID, _ at: Placement, replacing voter: NodeID? = nil, _ reason: String
  ) -> ActionAttempt {
    if let excess = excess(with: [newMember(at.instance, at: at.site)]) { return .skipped("\(excess)") }
    do {
      return .begun(try requestMember(role, at: at, in: group, replacing: voter, by: epochs!.name, reason))
    } catch { return .refused("\(error)") }
  }

  private func removeGroup(_ group: GroupID) -> ActionAttempt {
    do { try world.removeGroup(group) } catch { return .refused(error.description) }
    isRegrouping = true
    return .begun(.isRemoved(group))
  }

  private func hire(_ role: FleetRole, _ at: Placement, _ reason: String) -> ActionAttempt {
    let role: NodeRole = role == .secretary ? .secretary : .observer
    if let excess = excess(with: [newInstance(role, at: at)].compactMap { $0 }) {
      return .skipped("\(excess)")
    }
    do {
      let place = try fleet.request(role, at: at, by: epochs!.name, reason)
      return .begun(.isLaunched(fleet.fleetInstances[place].instance))
    } catch { return .refused("\(error)") }
  }
}
