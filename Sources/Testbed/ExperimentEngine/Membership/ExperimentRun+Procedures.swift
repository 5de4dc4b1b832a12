import Raft
import RaftCloud
import RaftExperiment
import RaftTraces

/// Runs the membership procedures of a run. A group is polled while it has any.
extension ExperimentRun {
  /// Starts a procedure. Its first step is scheduled, so that the action is on record before it can be done.
  func changeMembership(of group: GroupID, _ goal: MembershipGoal, effect: ActionLog.Effect) {
    let procedure = MembershipProcedure(goal, settings: plan.spec.group.raft, timeout: MembershipTask.timeout, at: now)
    membershipTasks.append(MembershipTask(group: group, effect: effect, procedure: procedure))
    if polledGroups.insert(group).inserted { timeline.add(.pollGroup(group), at: now) }
  }

  func poll(_ group: GroupID) {
    let exists = groups.contains { $0.id == group }
    let hopeless = removeTasks { task in
      let needed = task.goal.joining ?? task.goal.promoted
      return task.group == group && (!exists || needed.map { fleet.place(of: $0) == nil } ?? false)
    }
    for task in hopeless { giveUp(task, "its instance is gone") }
    if membershipTasks.contains(where: { $0.group == group }) {
      world.requestView(of: group)
    } else {
      polledGroups.remove(group)
    }
  }

  /// Takes one step in each procedure of a group, oldest first.
  func advanceMembership(of group: GroupID, _ view: GroupView?) {
    var failures: [(effect: ActionLog.Effect, failure: MembershipFailure)] = []
    let places = membershipTasks.indices.filter { membershipTasks[$0].group == group }
    let view = view.map(markingThoseThatLeave)
    for place in places {
      let task = membershipTasks[place]
      var view = view
      if places.contains(where: { $0 != place && membershipTasks[$0].procedure.isChanging }) {
        view?.isChangePending = true
      }
      // A new node must listen before the leader looks for it.
      if let node = task.goal.joining, status(of: node) == .starting { view = nil }
      switch membershipTasks[place].procedure.nextStep(view, at: now) {
      // The task ends with the world's report of the confirmation, which has its exact time.
      case .wait, .done: break
      case .propose(let change): world.send(.propose(change, in: group), to: view!.leader)
      case .transferLeadership(let node):
        world.send(.transferLeadership(to: node, effect: .leads(node)), to: view!.leader)
      case .failed(let failure): failures.append((task.effect, failure))
      }
    }
    for (effect, failure) in failures {
      for task in removeTasks(where: { $0.effect == effect }) { giveUp(task, reason(for: failure)) }
    }
    timeline.add(.pollGroup(group), at: now + MembershipTask.pollInterval)
  }

  /// Only the engine knows which members have a notice, or are about to be removed.
  private func markingThoseThatLeave(_ view: GroupView) -> GroupView {
    var view = view
    for node in view.configuration.voters {
      let hasNotice = fleet.place(of: node).map { fleet.fleetInstances[$0].revokedAt != nil } ?? true
      let isRetiring = membershipTasks.contains { $0.goal.retiring == node }
      if hasNotice || isRetiring { view.reports[node]?.isFitToLead = false }
    }
    return view
  }

  private func removeTasks(where isMeant: (MembershipTask) -> Bool) -> [MembershipTask] {
    defer { membershipTasks = membershipTasks.filter { !isMeant($0) } }
    return membershipTasks.filter(isMeant)
  }

  private func reason(for failure: MembershipFailure) -> String {
    switch failure {
    case .invalid(.noVotersLeft): "it would leave no voter"
    case .timedOut: "it was refused for \(DurationText.format(MembershipTask.timeout))"
    default: failure.description { name([$0]) }
    }
  }

  /// A change will not be made. A new member that did not get its role gives its instance back.
  private func giveUp(_ task: MembershipTask, _ why: String) {
    failed(task.effect, why)
    if case .remove(let node) = task.goal { removing.remove(node) }
    guard let node = task.goal.joining, let place = fleet.place(of: node) else { return }
    fleet.fleetInstances[place].replaces = nil
    // A replacement whose promotion may still commit is not undone. Until then it is a learner like any other.
    guard task.procedure.rollback != nil else {
      let isVoter = groups.contains { $0.configuration.isVoter(node) }
      fleet.fleetInstances[place].role = isVoter ? .voter : .learner
      fleet.fleetInstances[place].hasJoined = true
      return
    }
    guard groups.contains(where: { $0.configuration.members.contains(node) }) else { return giveBack(node) }
    (fleet.fleetInstances[place].role, fleet.fleetInstances[place].hasJoined) = (.learner, true)
    remove(node, from: task.group)
  }
}
