import Raft
import RaftBase
import RaftCloud
import RaftExperiment
import RaftPolicies
import RaftTraces

/// Adds, replaces and removes voters and learners, and keeps their instances in step with the configurations.
final class Members {
  private let run: RunContext
  private let fleet: Fleet
  private(set) var changes: MembershipChanges
  /// The voter that each new member will replace, until the replacement is complete.
  private(set) var predecessors: [InstanceID: NodeID] = [:]
  /// The instance whose overrides each new member has inherited, until the member's own instance ends.
  private var donors: [InstanceID: InstanceID] = [:]

  init(_ run: RunContext, fleet: Fleet) {
    self.run = run
    self.fleet = fleet
    changes = MembershipChanges(run, fleet: fleet)
  }

  /// The members that have an instance or are in a configuration, by node ID.
  var all: [NodeID] {
    Set(fleet.live.filter(\.isMember).compactMap(\.node) + run.world.groups.flatMap(\.configuration.members)).sorted()
  }

  /// Whether a member is being replaced or removed.
  func isOutgoing(_ node: NodeID) -> Bool { predecessors.values.contains(node) || changes.isRemoving(node) }

  /// Names a change that the leader still rejected at the end of the run, whose action has no outcome to show that.
  var remarks: [Remark] {
    changes.tasks.compactMap(\.rejection).prefix(1).map { Remark(.changeUnfinished, ["reason": $0.reason]) }
  }

  /// Whether no other zone of a voter's site has more voters that stay, so that its removal costs the least tolerance of zone failures.
  func isInFullestZone(_ node: NodeID) -> Bool {
    guard let own = fleet.instance(of: node), own.role == .voter else { return true }
    let neighbours = run.configuration(of: own.group).voters.filter { !changes.isRemoving($0) }
      .compactMap { fleet.instance(of: $0)?.pool }.filter { $0.site == own.site }
    let counts = Dictionary(grouping: neighbours, by: \.zone).mapValues(\.count)
    return counts[own.pool.zone] == counts.values.max()
  }

  // MARK: Requests
  // Each returns the effect that completes it.

  /// The zones of the members in `leaving` count as free, as do those of members that are being replaced or removed.
  func add(
    _ role: NodeRole, at placement: Placement, to group: GroupID, called name: String? = nil,
    replacing voter: NodeID? = nil, asWitness: Bool = false, leaving: [NodeID] = [], _ origin: Origin
  ) throws -> ActionLog.Effect {
    let removed = fleet.live.filter { $0.isMember && $0.lifeCycle.hasJoined }.compactMap(\.node)
      .filter { changes.isRemoving($0) || run.group(of: $0) == nil }
    let outgoing = predecessors.values + [voter].compactMap { $0 } + leaving + removed
    let heirless = role == .voter && name == nil ? departingVoter(at: placement.site, in: group) : nil
    let donor = (voter ?? heirless).flatMap(fleet.lastInstance)
    var overrides = donor?.overrides ?? run.spec.overrides(at: run.name(of: placement.site), node: name)
    // A policy that adds a voter has said which kind it wants.
    if voter == nil { overrides.isWitness = asWitness }
    let id = try fleet.request(
      role, at: placement, in: group, called: name, overrides: overrides, outgoing: outgoing, origin)
    (predecessors[id], donors[id]) = (voter, donor?.id)
    return .hasJoined(id)
  }

  /// A voter at a site that is lost or has a warning, and has no successor yet. A voter that a policy adds there is meant to be one.
  private func departingVoter(at site: SiteID, in group: GroupID) -> NodeID? {
    run.configuration(of: group).voters.first { node in
      guard run.site(of: node) == site, let instance = fleet.lastInstance(of: node) else { return false }
      let isDeparting = instance.lifeCycle.phase == .ended || instance.lifeCycle.isWarned || instance.isStopped
      return isDeparting && !donors.values.contains(instance.id)
    }
  }

  func promote(_ node: NodeID, in group: GroupID, _ origin: Origin) -> ActionLog.Effect {
    changes.start(.promote(node), in: group, effect: .isVoter(node), origin)
  }

  func demote(_ node: NodeID, in group: GroupID, _ origin: Origin) -> ActionLog.Effect {
    changes.start(.demote(node), in: group, effect: .isLearner(node), origin)
  }

  /// The removal of a learner is cancelled if a promotion in flight makes it a voter: it may have replaced another
  /// voter.
  @discardableResult
  func remove(_ node: NodeID, from group: GroupID, _ origin: Origin) -> ActionLog.Effect {
    guard !changes.isRemoving(node) else { return .isNoMember(node) }
    let floor: VoterFloor = run.configuration(of: group).isLearner(node) ? .allVoters : .unchecked
    return changes.start(.remove(node), in: group, effect: .isNoMember(node), floor: floor, origin)
  }

  // MARK: Events

  /// A new member joins as a learner, and a voter is promoted when it has caught up.
  func instanceBooted(_ instance: FleetInstance) throws(RunError) {
    let node = try fleet.startNode(on: instance)
    let addition: MembershipGoal = instance.requestedRole == .voter ? .addVoter(node) : .addLearner(node)
    let goal = predecessors[instance.id].map { .replace($0, with: node) } ?? addition
    changes.start(goal, in: instance.group, effect: .hasJoined(instance.id), instance.origin)
  }

  /// A voter that has lost its instance stays in the configuration until a policy or a fault removes it.
  func instanceEnded(_ instance: FleetInstance, isRevoked: Bool) {
    (predecessors[instance.id], donors[instance.id]) = (nil, nil)
    guard let node = instance.node else { return }
    abandon("its instance is gone") { ($0.goal.joining ?? $0.goal.promoted) == node }
    if run.configuration(of: instance.group).isLearner(node) {
      remove(node, from: instance.group, isRevoked ? Self.cleanUp : instance.origin)
    }
  }

  /// A majority of its voters has applied a configuration.
  func confirmed(_ configuration: Configuration, of group: GroupID, removing removed: [NodeID], at time: Instant) {
    changes.remove { $0.group == group && $0.goal.isReached(in: configuration) }
    fleet.recordCounts(at: time)
    for node in configuration.members {
      let role: NodeRole = configuration.isLearner(node) ? .learner : .voter
      run.complete(role == .voter ? .isVoter(node) : .isLearner(node), at: time)
      if let instance = fleet.instance(of: node) {
        if instance.lifeCycle.hasJoined || instance.requestedRole == role { join(instance, as: role, at: time) }
      } else if run.configuration(of: group).isLearner(node) {
        // Its instance ended while the change was in flight.
        remove(node, from: group, Self.cleanUp)
      }
    }
    for (id, voter) in predecessors.sorted(by: { $0.key < $1.key })
    where fleet[id].group == group && fleet[id].node == nil && !configuration.isVoter(voter) {
      fleet.release(id, because: "the voter to replace has left")
    }
    for node in removed {
      run.complete(.isNoMember(node), at: time)
      // A procedure would add the node again.
      abandon("it was removed") { $0.goal.joining == node }
      // The grace period lets its clients move to other servers.
      if let id = fleet.instance(of: node)?.id {
        if run.spec.group.raft.readLeases != nil { run.world.perform(.notice(timeLeft: run.plan.grace), on: node) }
        run.schedule.add(.release(id), at: run.now + run.plan.grace)
      }
    }
  }

  func groupRemoved(_ group: GroupID, at time: Instant) {
    let reason = "its group was removed"
    abandon(reason) { $0.group == group }
    for instance in fleet.live where instance.group == group { fleet.release(instance.id, because: reason) }
    fleet.recordCounts(at: time)
  }

  func poll(_ group: GroupID) { changes.poll(group) }

  func viewed(_ group: GroupID, _ view: GroupView?) {
    if let view, changes.needsRemovalBeforeAddition(view) { removeVotersThatBlockAdditions(to: group, view) }
    for (task, reason) in changes.step(group, view) { giveUp(task, reason) }
  }

  func changeRejected(of node: NodeID, _ reason: String) { changes.recordRejection(of: node, reason) }

  /// Removes the voters that are lost, or silent and being replaced. Their successors become plain additions.
  private func removeVotersThatBlockAdditions(to group: GroupID, _ view: GroupView) {
    let blocked = changes.tasks.first { $0.goal.joining != nil || $0.goal.promoted != nil }
    guard let origin = blocked?.origin else { return }
    for member in view.members where view.configuration.isVoter(member.node) {
      let voter = member.node
      guard fleet.instance(of: voter) == nil || !member.isActive && predecessors.values.contains(voter),
        !changes.isRemoving(voter)
      else { continue }
      predecessors = predecessors.filter { $0.value != voter }
      for task in changes.remove(where: { $0.goal.retiring == voter && $0.goal.joining != nil }) {
        if let successor = task.goal.joining {
          changes.start(.addVoter(successor), in: group, effect: task.effect, task.origin)
        }
      }
      remove(voter, from: group, origin)
    }
  }

  private static let cleanUp = Origin(decidedBy: "provider", reason: "its instance is gone")

  private func join(_ instance: FleetInstance, as role: NodeRole, at time: Instant) {
    fleet.join(instance.id, as: role)
    run.complete(.hasJoined(instance.id), at: time)
    guard let voter = predecessors.removeValue(forKey: instance.id) else { return }
    // A second successor is requested only when the first has a notice, so it is now the successor of the first.
    for (id, other) in predecessors where other == voter && fleet[id].node == nil { predecessors[id] = instance.node }
  }

  private func abandon(_ reason: String, where matches: (MembershipTask) -> Bool) {
    for task in changes.remove(where: matches) { giveUp(task, reason) }
  }

  /// Fails a task. If it was adding a member that did not get its role, that member's instance is released.
  private func giveUp(_ task: MembershipTask, _ reason: String) {
    run.fail(task.effect, reason)
    guard let node = task.goal.joining, let id = fleet.instance(of: node)?.id else { return }
    predecessors[id] = nil
    let configuration = run.configuration(of: task.group)
    guard configuration.members.contains(node) else { return fleet.release(id) }
    fleet.join(id, as: configuration.isVoter(node) ? .voter : .learner)
    if configuration.isLearner(node) { remove(node, from: task.group, task.origin) }
  }
}
