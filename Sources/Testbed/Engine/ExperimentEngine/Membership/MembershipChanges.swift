import Raft
import RaftBase
import RaftExperiment
import RaftPolicies
import RaftTraces

/// Runs the membership procedures that are in progress. A group is polled while it has any.
struct MembershipChanges {
  private let run: RunContext
  private let fleet: Fleet
  /// Oldest first.
  private(set) var tasks: [MembershipTask] = []
  /// Groups whose next poll is scheduled or in flight.
  private var polledGroups: Set<GroupID> = []

  init(_ run: RunContext, fleet: Fleet) {
    self.run = run
    self.fleet = fleet
  }

  func isRemoving(_ node: NodeID) -> Bool {
    tasks.contains { task in
      guard case .replace(node, let successor) = task.goal else { return task.goal == .remove(node) }
      // Without a joint change, both vote for a moment.
      let voters = run.configuration(of: task.group).voters
      return voters.contains(node) && voters.contains(successor)
    }
  }

  func isPromoting(_ node: NodeID) -> Bool { tasks.contains { $0.goal.promoted == node } }

  mutating func recordRejection(of node: NodeID, _ reason: String) {
    for (index, task) in tasks.enumerated()
    where [task.goal.joining, task.goal.promoted, task.goal.retiring].contains(node) {
      tasks[index].rejection = (reason, run.now)
    }
  }

  /// Returns `effect`. The first step is scheduled, so that the request is on record before it can complete.
  @discardableResult
  mutating func start(
    _ goal: MembershipGoal, in group: GroupID, effect: ActionLog.Effect, floor: VoterFloor = .unchecked,
    _ origin: Origin
  ) -> ActionLog.Effect {
    let procedure = MembershipProcedure(
      goal, settings: run.spec.group.raft, timeout: MembershipTask.timeout, floor: floor,
      addsWitness: goal.joining.flatMap(fleet.instance)?.overrides.isWitness, at: run.now)
    tasks.append(MembershipTask(group: group, effect: effect, origin: origin, procedure: procedure))
    for case let node? in [goal.joining, goal.promoted, goal.retiring] {
      run.traces.recorder.attributeChanges(of: node, to: origin.decidedBy)
    }
    if polledGroups.insert(group).inserted { run.schedule.add(.pollGroup(group), at: run.now) }
    return effect
  }

  @discardableResult
  mutating func remove(where matches: (MembershipTask) -> Bool) -> [MembershipTask] {
    defer { tasks.removeAll(where: matches) }
    return tasks.filter(matches)
  }

  mutating func poll(_ group: GroupID) {
    if tasks.contains(where: { $0.group == group }) {
      run.world.requestView(of: group)
    } else {
      polledGroups.remove(group)
    }
  }

  /// Whether the system under test rejects new members until the voters that are down have been removed.
  func needsRemovalBeforeAddition(_ view: GroupView) -> Bool {
    let voters = view.members.filter { view.configuration.isVoter($0.node) }
    let down = voters.count { !$0.isActive || fleet.instance(of: $0.node) == nil }
    return run.world.membershipLimits.removalComesFirst(voters: voters.count, down: down)
  }

  /// Takes one step in each procedure of a group; removes and returns those that failed.
  mutating func step(_ group: GroupID, _ view: GroupView?) -> [(task: MembershipTask, reason: String)] {
    var failures: [(effect: ActionLog.Effect, failure: MembershipFailure)] = []
    let indices = tasks.indices.filter { tasks[$0].group == group }
    let rejected = indices.filter { tasks[$0].rejection.map { run.now - $0.at < MembershipTask.backoff } == true }
    let view = view.map(markingThoseThatLeave)
    let removalComesFirst =
      view.map(needsRemovalBeforeAddition) == true
      && view?.members.contains { (!$0.isActive || fleet.instance(of: $0.node) == nil) && isRemoving($0.node) } == true
    for index in indices {
      let task = tasks[index]
      var view = view
      // A change that the leader rejects may be waiting for another, so it backs off.
      let isWaiting = indices.contains { $0 != index && tasks[$0].procedure.isChanging }
      let isAddition = task.goal.joining.map { view?.configuration.members.contains($0) == false } == true
      if isWaiting || rejected.contains(index) || isAddition && removalComesFirst { view?.isChangePending = true }
      // A new node must be listening before the leader connects to it.
      if let node = task.goal.joining, run.status(of: node) == .starting { view = nil }
      switch (tasks[index].procedure.nextStep(view, at: run.now), view?.leader) {
      case (.failed(let failure), _): failures.append((task.effect, failure))
      case (.propose(let change), let leader?): run.world.send(.propose(change, in: group), to: leader)
      case (.transferLeadership(let node), let leader?):
        run.world.send(.transferLeadership(to: node, isRetiring: true, effect: .leads(node)), to: leader)
      // The task ends with the world's report of the confirmation, which has its exact time.
      case (.wait, _), (.done, _), (_, nil): break
      }
    }
    run.schedule.add(.pollGroup(group), at: run.now + MembershipTask.pollInterval)
    return failures.flatMap { effect, failure in
      remove { $0.effect == effect }.map { task in
        (task, reason(for: failure) + (task.rejection.map { " (\($0.reason))" } ?? ""))
      }
    }
  }

  /// Only the engine knows which members have a notice, or are about to be removed.
  private func markingThoseThatLeave(_ view: GroupView) -> GroupView {
    var view = view
    for node in view.configuration.voters {
      let hasNotice = !fleet.isStaying(node)
      let isRetiring = tasks.contains { $0.goal.retiring == node }
      if hasNotice { view.reports[node]?.isLeaving = true }
      if let end = fleet.instance(of: node)?.lifeCycle.terminatesAt { view.reports[node]?.timeLeft = end - run.now }
      if hasNotice || isRetiring { view.reports[node]?.isFitToLead = false }
    }
    return view
  }

  private func reason(for failure: MembershipFailure) -> String {
    switch failure {
    case .invalid(.noVotersLeft): "it would leave no voter"
    case .tooFewVoters: "it has become a voter"
    case .timedOut: "it was refused for \(DurationText.format(MembershipTask.timeout))"
    default: failure.description { run.name(of: $0) }
    }
  }
}
