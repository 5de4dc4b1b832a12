import Raft
import RaftBase
import RaftCloud
import RaftExperiment
import RaftPolicies

/// Transfers leadership on request, and to a group's home site. Tells the members of their priorities and notices.
final class Leadership {
  private let run: RunContext
  private let fleet: Fleet
  /// The home (preferred leader site) of each group in a Multi-Raft run.
  private var homes: [GroupID: SiteID] = [:]
  /// On shared machines: the preferred leader at the home site, so that leaders stay spread over the machines.
  private var preferred: [GroupID: NodeID] = [:]
  /// Groups whose leadership is about to be transferred home.
  private var returning: Set<GroupID> = []
  /// Groups whose evacuation is about to be checked.
  private var evacuating: Set<GroupID> = []
  /// The voter that is to be the first leader, until it has led.
  private var firstLeader: NodePlan?
  private var usesPriorities: Bool

  init(_ run: RunContext, fleet: Fleet) {
    self.run = run
    self.fleet = fleet
    (firstLeader, usesPriorities) = (run.plan.firstLeader, run.spec.setsPriorities)
    guard run.spec.system == .multiRaft else { return }
    for group in run.world.groups { assignHome(to: group.id) }
  }

  /// Spreads the leaders of groups over the sites.
  @discardableResult
  func assignHome(to group: GroupID) -> SiteID {
    preferred[group] = run.plan.layout?.leaders[group.place]
    let home = preferred[group].map(run.site) ?? run.plan.homes[group.place % run.plan.homes.count]
    homes[group] = home
    return home
  }

  /// A fault or a policy moves leadership, and the group's home with it. Returns the effect that completes the request.
  func transfer(_ group: GroupID, from leader: NodeID, to node: NodeID) -> ActionLog.Effect {
    let effect = ActionLog.Effect.leads(node, by: run.now + run.plan.transferTimeout)
    run.world.send(.transferLeadership(to: node, effect: effect), to: leader)
    if homes[group] != nil { homes[group] = run.site(of: node) }
    if preferred[group] != nil { preferred[group] = node }
    return effect
  }

  /// A policy changes a member's priority.
  func setPriority(_ priority: Int, of id: InstanceID) {
    fleet.setPriority(priority, of: id)
    let affected = exchange(&usesPriorities, with: true) ? [fleet[id]] : fleet.live
    for instance in affected { sendPriority(to: instance) }
  }

  /// Call it when a node starts.
  func sendPriority(to instance: FleetInstance) {
    guard usesPriorities, instance.isMember, let node = instance.node else { return }
    run.world.perform(.setPriority(UInt8(instance.overrides.effectivePriority)), on: node)
  }

  /// Call it when an instance gets a notice, and when that ends because the instance has stopped.
  func setNotice(_ hasNotice: Bool, of instance: FleetInstance) {
    for node in fleet.nodes(on: instance) where instance.isMember {
      run.world.perform(.setNotice(hasNotice), on: node)
      if hasNotice { evacuate(run.group(of: node) ?? instance.group) }
    }
  }

  func elected(_ node: NodeID, in group: GroupID, at time: Instant) {
    run.complete(.leads(node), at: time)
    pinFirstLeader()
    if let delay = run.spec.group.leaderHomeAfter, isAway(group), returning.insert(group).inserted {
      run.schedule.add(.bringHome(group), at: run.now + delay)
    }
    evacuate(group)
  }

  /// Moves leadership to `group.leader` if another site won the first election, as it may among real processes.
  func pinFirstLeader() {
    guard let wanted = firstLeader else { return }
    if let leader = run.leader(of: .first) {
      guard run.site(of: leader) != wanted.site, run.status(of: wanted.id).isUp else { return firstLeader = nil }
      send(from: leader, to: wanted.id)
    }
    run.schedule.add(.pinFirstLeader, at: run.now + run.plan.transferTimeout)
  }

  /// Transfers leadership of a group to its home, and retries until it is there or the group is gone.
  func bringHome(_ group: GroupID) {
    guard let delay = run.spec.group.leaderHomeAfter, !run.configuration(of: group).voters.isEmpty, isAway(group) else {
      returning.remove(group)
      return
    }
    withSuccessors(in: group) { [self] leader, fit, _ in
      let voters = fit.filter { run.site(of: $0) == homes[group] }
      let target =
        voters.first { $0 == preferred[group] } ?? (run.site(of: leader) == homes[group] ? nil : voters.first)
      if let target { send(from: leader, to: target) }
    }
    run.schedule.add(.bringHome(group), at: run.now + delay)
  }

  /// eraft's leaders choose their own successors after a notice. Another system's is told to transfer to the best voter that
  /// stays, and again while it leads, since a target may have just gone silent.
  private func evacuate(_ group: GroupID) {
    guard run.spec.adapter != nil, let leader = run.leader(of: group), !fleet.isStaying(leader) else { return }
    withSuccessors(in: group) { [self] leader, fit, all in
      guard let target = fit.first ?? all.first, !fleet.isStaying(leader) else { return }
      send(from: leader, to: target)
      if evacuating.insert(group).inserted {
        run.schedule.add(.evacuate(group), at: run.now + TransferAttempts.interval(run.spec.group.raft))
      }
    }
  }

  func retryEvacuation(of group: GroupID) {
    evacuating.remove(group)
    evacuate(group)
  }

  /// Asks the leader which of the voters that stay are fit to lead, since writes stop while a transfer waits for its target.
  /// The best come first. Another system's leader has no ranking, so its site is preferred.
  private func withSuccessors(
    in group: GroupID, _ body: @escaping (_ leader: NodeID, _ fit: [NodeID], _ all: [NodeID]) -> Void
  ) {
    run.world.probeLeader(of: group) { [self] probe in
      guard let view = probe?.view else { return }
      func rank(_ node: NodeID) -> (Int, Int, NodeID) {
        (view.rank(of: node), run.site(of: node) == run.site(of: view.leader) ? 0 : 1, node)
      }
      let all = run.configuration(of: group).voters.filter { fleet.isStaying($0) && run.status(of: $0) == .running }
        .sorted { rank($0) < rank($1) }
      let healthy = view.members.filter { $0.isActive && !$0.hasSlowStorage }.map(\.node)
      body(view.leader, all.filter { healthy.contains($0) && view.reports[$0]?.isFitToLead != false }, all)
    }
  }

  private func send(from leader: NodeID, to node: NodeID) {
    run.world.send(.transferLeadership(to: node, effect: .leads(node)), to: leader)
  }

  private func isAway(_ group: GroupID) -> Bool {
    if let node = preferred[group] { return run.leader(of: group) != node }
    guard let home = homes[group] else { return false }
    return run.leader(of: group).map(run.site) != home
  }
}
