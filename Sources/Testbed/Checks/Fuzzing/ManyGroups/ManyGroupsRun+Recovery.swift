import Raft
import RaftKeyValue
import RaftVerification
import RaftWorkload

/// What is checked after the faults. No client is active while groups converge: a request would wake them and hide a missed wake-up.
extension ManyGroupsRun {
  /// Time for dead connections to be noticed, and then for more than ten elections.
  private static let recoveryBound = TimeSpan.seconds(60)

  func checkRecovery() {
    record("the faults have ended")
    wait(for: FuzzFailure.Check.liveness) {
      restoreMembers()
      return obstacleToQuiescence()
    }
    isHealthy = true
    // Not at the leader, whose heartbeats would hide a follower that stays awake.
    probe([.localRead], includingLeader: false)
    probe([.write, .read], includingLeader: true)
    isHealthy = false
    checkRestart()
    guard failure == nil else { return }
    checkReplicas()
    checkFailover()
    if failure == nil { coverage.count(.recoveries) }
  }

  /// Sends requests to every quiescent group through every node. All have to succeed, and the groups to quiesce again.
  private func probe(_ kinds: [CallKind], includingLeader: Bool) {
    guard failure == nil else { return }
    var probes: [Call] = []
    for group in plan.groups {
      for node in plan.nodes where includingLeader || node != leader(of: group)?.id {
        for kind in kinds { probes.append(call(kind, in: group, at: node)) }
      }
    }
    // Long enough for a follower that was left awake to campaign.
    advance(to: now + max(Self.callTimeout, plan.raft.electionTimeout.upperBound + .seconds(1)))
    if let lost = probes.first(where: { $0.outcome == .unknown }) {
      fail(FuzzFailure.Check.liveness, "\(lost.group): a request at \(lost.node) timed out")
    }
    wait(for: FuzzFailure.Check.liveness, obstacleToQuiescence)
  }

  /// Restarts the last node, which is the initial learner if there is one: it has to rejoin its quiescent groups.
  private func checkRestart() {
    guard failure == nil else { return }
    crash(nodes[nodes.count - 1], random.pick([.kill, .powerLoss]), for: randomDowntime())
    wait(for: FuzzFailure.Check.liveness, obstacleToQuiescence)
  }

  /// Advances time until `obstacle` returns nil.
  private func wait(for property: String, _ obstacle: () -> String?) {
    let deadline = now + Self.recoveryBound
    while failure == nil, let reason = obstacle() {
      guard now < deadline else { return fail(property, "after \(Self.recoveryBound), \(reason)") }
      advance(to: now + .milliseconds(250))
    }
  }

  /// Adds removed nodes back: one that does not know of its removal would campaign, and wake its group, forever.
  private func restoreMembers() {
    for group in plan.groups {
      guard let members = leader(of: group)?.configurations[group.hostedIndex].members,
        let missing = plan.nodes.first(where: { !members.contains($0) })
      else { continue }
      propose(.addLearner(missing), in: group)
    }
  }

  /// Why not all groups are quiescent with every member up to date; nil when they are.
  private func obstacleToQuiescence() -> String? {
    if let down = nodes.first(where: { $0.process == nil }) { return "\(down.id) is down" }
    if calls.contains(where: { $0.outcome == nil }) { return "requests are in flight" }
    if plan.nodes.contains(where: { links(of: $0).contains { $0.connection == nil } }) { return "a connection is down" }
    for group in plan.groups {
      guard let leader = leader(of: group) else { return "\(group) has no leader" }
      let configuration = leader.configurations[group.hostedIndex]
      if configuration.members != plan.nodes { return "\(group) has the members \(configuration.members)" }
      let last = leader[group].pointee.lastIndex
      for process in nodes.compactMap(\.process) {
        let applied = process[group].pointee.withNode { $0.pointee.appliedIndex }
        if process[group].pointee.leader != leader.id { return "\(group): \(process.id) does not follow \(leader.id)" }
        if applied != last { return "\(group): \(process.id) has applied \(applied) of \(last) entries" }
        // A learner that missed the announcement stays awake, and sends nothing.
        if configuration.isVoter(process.id), !process.host.isQuiescent(group) {
          return "\(group): \(process.id) has not quiesced"
        }
      }
    }
    return nil
  }

  private func checkReplicas() {
    for group in plan.groups {
      var replicas: [ReplicaDigest] = []
      for process in nodes.compactMap(\.process) {
        let raft = process[group].pointee.node
        report(checkers[group.hostedIndex].audit(raft), in: group)
        replicas.append(
          ReplicaDigest(node: process.id, applied: raft.appliedIndex, digest: process[group].pointee.store.digest))
      }
      let disagreements = ReplicaDigest.disagreements(among: replicas)
      if !disagreements.isEmpty { fail(FuzzFailure.Check.digests, disagreements.map { "\(group): \($0)" }) }
    }
  }

  /// Terminates a leader's node permanently: every group that keeps a quorum must have a leader again.
  private func checkFailover() {
    guard let victim = leader(of: plan.groups[0]) else { return }
    let groups = plan.groups.filter { victim.configurations[$0.hostedIndex].isQuorum { $0 != victim.id } }
    crash(victim.node, random.pick([.kill, .powerLoss]), for: Self.recoveryBound * 2)
    wait(for: FuzzFailure.Check.failover) { groups.first { leader(of: $0) == nil }.map { "\($0) has no leader" } }
  }

  func checkHistory() {
    guard failure == nil else { return }
    let durability = audit.result()
    if durability.verdict != .pass { return fail(FuzzFailure.Check.durability, durability.details) }
    var limits = LinearizabilityChecker.Limits()
    (limits.stepsPerKey, limits.steps, limits.configurations) = (200_000, 400_000, 100_000)
    switch LinearizabilityChecker(limits: limits).check(history).verdict {
    case .linearizable: break
    case .violation(let violation): fail(FuzzFailure.Check.linearizability, violation.lines)
    case .unknown: coverage.count(.historiesUndecided)
    }
  }
}
