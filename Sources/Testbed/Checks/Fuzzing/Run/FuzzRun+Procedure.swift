import Raft
import RaftKeyValue
import RaftSimulation

/// The membership procedures of a run, one at a time.
struct ManagedMembership {
  var procedure: MembershipProcedure?
  var queue: [MembershipGoal] = []
  /// Skips the procedure's quorum check, to show that the liveness property notices.
  var isForced = false
  /// The operator takes no step before this.
  private(set) var pausedUntil = Instant.zero

  var isIdle: Bool { procedure == nil && queue.isEmpty }

  /// Starts the running procedure again later, so that it relies on nothing that it has seen so far.
  mutating func interrupt(until end: Instant) {
    if let running = procedure.take() { queue.insert(running.goal, at: 0) }
    pausedUntil = end
  }
}

/// Models an operator who requests arbitrary changes without checking the group's health, and trusts every result.
///
/// Unlike ``changeMembership(_:)``, nothing here checks that a majority remains. The group must still recover after the faults.
extension FuzzRun {
  /// Whether the first group's membership changes through the procedure only.
  var isManaged: Bool { plan.faults.contains { $0.kind == .manage } }

  /// Queues a random goal; returns its description, or nil if none is queued.
  mutating func requestChange(_ random: inout RandomSource) -> String? {
    let configuration = simulation.configuration(of: GroupID.first)
    // Further goals would stay queued until the faults are over.
    guard managed.queue.count < 2, !configuration.voters.isEmpty else { return nil }
    func pick(_ nodes: [NodeID]) -> NodeID { nodes[Int(random.next(below: UInt64(nodes.count)))] }
    let (voter, member) = (pick(configuration.voters), pick(configuration.members))
    let learner = configuration.learners.isEmpty ? nil : pick(configuration.learners)
    let site = simulation.site(of: member)
    let goal: MembershipGoal? =
      switch random.next(below: plan.changesCommitQuorum ? 10 : 8) {
      case 8, 9: .commitQuorum(drawCommitQuorum(&random))
      case 0: addMachine(at: site).map { .addLearner($0) }
      case 1: addMachine(at: site).map { .addVoter($0) }
      case 2, 3: learner.map { .promote($0) } ?? addMachine(at: site).map { .addVoter($0) }
      case 4: .demote(voter)
      case 5, 6: .remove(member)
      default: addMachine(at: site).map { .replace(voter, with: $0) }
      }
    guard let goal else { return nil }
    request(goal)
    return "the operator asks to \(goal.words)"
  }

  mutating func request(_ goal: MembershipGoal) {
    if managed.isIdle { schedule.add(.stepProcedure, at: simulation.now) }
    managed.queue.append(goal)
  }

  mutating func stepProcedure() {
    guard simulation.now >= managed.pausedUntil else { return schedule.add(.stepProcedure, at: managed.pausedUntil) }
    let raft = plan.setup.raft
    var procedure = managed.procedure.take() ?? nextProcedure()
    let view = leader(of: .first).flatMap { simulation.view(from: $0) }
    let step = procedure.nextStep(view, at: simulation.now)
    managed.procedure = procedure
    switch step {
    case .wait: break
    case .propose(let change):
      checkCopies(after: change, view!)
      _ = propose(change, to: view!.leader, requiresSuccessor: true)
    case .transferLeadership(let node):
      let isBegun = (try? simulation.transferLeadership(from: view!.leader, to: node, isRetiring: true)) != nil
      coverage.count(isBegun ? .transfersBegun : .transfersRefused)
    case .done:
      managed.procedure = nil
      timeline?.log("done: \(procedure.goal.words)", simulation)
      relyOn(procedure.goal, view!)
    case .failed(let failure):
      managed.procedure = nil
      timeline?.log("cannot \(procedure.goal.words): \(failure)", simulation)
      if let rollback = procedure.rollback { managed.queue.insert(rollback, at: 0) }
    }
    if !managed.isIdle { schedule.add(.stepProcedure, at: simulation.now + raft.heartbeatInterval / 2) }
  }

  /// The last phase of a managed run with a witness: a full voter is away while the leader compacts its log, and then the witness is to
  /// be replaced. Random faults rarely last that long. Returns whether the run has such a phase.
  mutating func tryWitnessReplacement() -> Bool {
    guard isManaged, plan.seed.isMultiple(of: 2), let leader else { return false }
    let configuration = simulation.configuration(of: leader)
    guard let witness = configuration.voters.first(where: configuration.isWitness),
      let away = configuration.voters.first(where: { configuration.isFullVoter($0) && $0 != leader }),
      let new = addMachine(at: simulation.site(of: witness))
    else { return false }
    simulation.crash(away)
    timeline?.log("\(away) stays away, and \(new) is to replace \(witness)", simulation)
    for _ in 0..<min(40, 2 * plan.setup.server.snapshotEvery) {
      probe([.first])
      advance(to: simulation.now + plan.setup.raft.heartbeatInterval / 2)
    }
    request(.replace(witness, with: new))
    advance(to: simulation.now + plan.setup.raft.electionTimeout.upperBound * 4)
    return true
  }

  /// A witness that works may not leave if it has entries that the second full voter lacks, and the remaining witnesses do not.
  private mutating func checkCopies(after change: ConfigurationChange, _ view: GroupView) {
    guard !managed.isForced, let next = try? view.configuration.applying(change) else { return }
    let logs = next.voters.filter { !next.isWitness($0) }.map { simulation.lastPosition(of: $0).index }
    guard let second = logs.sorted().dropLast().last, !next.voters.contains(where: { isDoomed[$0.slot] }) else {
      return
    }
    let active = view.members.filter { $0.isActive && view.reports[$0.node] != nil }.map(\.node)
    let holders = active.filter { simulation.isWitness($0) && simulation.node($0).snapshot.last.index <= second }
    guard let holder = holders.first(where: view.configuration.isVoter), !holders.contains(where: next.voters.contains),
      next.voters.contains(where: { next.isWitness($0) && active.contains($0) })
    else { return }
    fail(FuzzFailure.Check.copies, ["\(holder) leaves, and no other witness has the entries after \(second)"])
  }

  private mutating func nextProcedure() -> MembershipProcedure {
    let (goal, raft) = (managed.queue.removeFirst(), plan.setup.raft)
    return MembershipProcedure(
      goal, settings: raft, timeout: raft.electionTimeout.upperBound * 8, isForced: managed.isForced,
      addsWitness: goal.joining.map { joinsAsWitness($0) }, at: simulation.now)
  }

  /// Acts on a completed change immediately: terminates the removed node. During the fault phase it also terminates the
  /// leader with probability 0.5, if the new configuration keeps a quorum without it.
  private mutating func relyOn(_ goal: MembershipGoal, _ view: GroupView) {
    if case .replace = goal { coverage.count(.membersReplaced) }
    if let removed = goal.removed { terminate(removed) }
    var random = RandomSource(seed: plan.seed, stream: 0x10_5E00 + view.lastIndex.rawValue)
    // The view may be that of a deposed leader.
    let furthest = machines(of: .first).max { simulation.appliedIndex(of: $0) < simulation.appliedIndex(of: $1) }
    let configurations = [view.configuration, simulation.configuration(of: furthest ?? view.leader)]
    guard simulation.now < plan.calm, random.nextBool(probability: 0.5),
      configurations.allSatisfy({ $0.isQuorum { !isDoomed[$0.slot] && $0 != view.leader } }),
      keepsState(in: view.configuration, since: view.configuration, without: view.leader)
    else { return }
    terminate(view.leader)
  }

  private mutating func terminate(_ node: NodeID) {
    simulation.terminate(node)
    isDoomed[node.slot] = true
    timeline?.log("\(node) is terminated", simulation)
  }
}

extension MembershipGoal {
  /// The goal's description in the timeline.
  var words: String {
    switch self {
    case .addLearner(let node): "add \(node) as a learner"
    case .addVoter(let node): "add \(node) as a voter"
    case .promote(let node): "promote \(node)"
    case .demote(let node): "demote \(node)"
    case .remove(let node): "remove \(node)"
    case .replace(let old, let new): "replace \(old) with \(new)"
    case .commitQuorum(let quorum): "set the commit quorum to \(quorum)"
    }
  }
}
