import Raft
import RaftKeyValue
import RaftSimulation
import RaftStorage
import RaftVerification

extension FuzzFailure.Check {
  static let sharedLog = "the shared log recovers what each group wrote"
  static let quiescence = "only idle groups quiesce"
  static let timers = "awake groups have a timer"
  static let stability = "no election without a fault"
  static let failover = "quiescent groups replace a dead leader"
}

/// The invariants that are checked after every step.
extension ManyGroupsRun {
  /// Checks Raft's invariants for a group whose turn has ended, and records its effects in the reference model.
  func checkStep(of group: GroupID, _ server: UnsafeMutablePointer<ReplicaServer<Store>>, on process: ManyGroupsProcess)
  {
    let index = group.hostedIndex
    let effects = server.pointee.effects
    for write in effects.writes { process.groupWrites.append((group, .write(write))) }
    for save in effects.snapshots { process.groupWrites.append((group, .snapshot(save))) }
    for command in effects.applied where command.index > audited[index] {
      audited[index] = command.index
      audit.applied(client: command.client, sequence: command.sequence, at: command.index)
    }
    var configurations = [process.configurations[index]]
    for event in effects.events {
      record(event.words.map { "\(process.id) \($0)" }, in: group)
      switch event {
      case .configurationApplied(let configuration, _):
        configurations.append(configuration)
        process.configurations[index] = configuration
      case .campaignStarted(let campaign, _):
        coverage.count(campaign == .preVote ? .preVoteCampaigns : .voteCampaigns)
        if campaign == .transfer { coverage.count(.transfersBegun) }
        if isHealthy { fail(FuzzFailure.Check.stability, "\(group): \(process.id) campaigns against a healthy leader") }
      case .logTruncated: coverage.count(.conflictsTruncated)
      case .snapshotInstalled: coverage.count(.snapshotsInstalled)
      default: break
      }
    }
    for envelope in effects.messages { report(checkers[index].observe(sent: envelope), in: group) }
    let violation = server.pointee.withNode { node in
      checkers[index].observe(node, incarnation: process.node.starts, configurations: configurations) {
        voter, position in
        nodes[voter.slot].durable[index].holds(position)
      }
    }
    report(violation, in: group)
    if let found = server.pointee.check(with: &process.invariants[index]) {
      fail("node invariants", "\(group): \(process.id): \(found)")
    }
  }

  func report(_ violation: InvariantViolation?, in group: GroupID) {
    if let violation { fail(violation.invariant.rawValue, "\(group): \(violation.explanation)") }
  }

  /// Checks that no group of a process is quiescent while it has work to do, or has its timer set too late.
  func checkQuiescenceAndTimers(_ process: ManyGroupsProcess) {
    var quiescent = 0
    for group in plan.groups {
      let server = process[group]
      if process.host.isQuiescent(group) {
        quiescent += 1
        if let reason = reasonToBeAwake(group, on: process) {
          fail(FuzzFailure.Check.quiescence, "\(group): \(process.id) is quiescent, but \(reason)")
        }
      } else if process.host.timerDeadline(of: group) - MultiGroupServer.tick > server.pointee.nextDeadline {
        fail(FuzzFailure.Check.timers, "\(group): \(process.id) misses its deadline at \(server.pointee.nextDeadline)")
      }
    }
    coverage.count(.groupsQuiesced, quiescent - process.quiescentCount)
    coverage.count(.groupsWoken, process.quiescentCount - quiescent)
    process.quiescentCount = quiescent
  }

  /// Checks that every connected member has the commit index when its leader quiesces, since no later message would
  /// deliver it.
  func checkInformed(_ member: NodeID, of notice: QuiescenceNotice, in group: GroupID, by leader: ManyGroupsProcess) {
    guard let connection = link(leader.id, member).connection, leader.connections[member.slot].number == connection,
      let commit = nodes[member.slot].process?[group].pointee.node.commitIndex, commit < notice.last
    else { return }
    fail(
      FuzzFailure.Check.quiescence,
      "\(group): \(leader.id) quiesces at \(notice.last), but \(member) has committed \(commit)")
  }

  private func reasonToBeAwake(_ group: GroupID, on process: ManyGroupsProcess) -> String? {
    guard let leader = process[group].pointee.leader else { return "knows no leader" }
    let (last, applied) = process[group].pointee.withNode { ($0.pointee.lastPosition, $0.pointee.appliedIndex) }
    if applied < last.index { return "has applied \(applied) of \(last.index) entries" }
    guard leader == process.id else {
      return process.connections[leader.slot].number == nil ? "has no connection to its leader \(leader)" : nil
    }
    let configuration = process.configurations[group.hostedIndex]
    let lagging = plan.nodes.first { node in
      (configuration.isVoter(node) || configuration.isLearner(node))
        && !nodes[node.slot].durable[group.hostedIndex].holds(last)
    }
    return lagging.map { "\($0) is missing entry \(last)" }
  }

  /// Compares the recovered state with the reference model. An interrupted fsync counts for all groups or for none.
  func checkRecovered(_ states: [DurableState], on node: ManyGroupsNode) {
    func difference(_ expected: [DiskContents]) -> String? {
      for (group, (found, model)) in zip(plan.groups, zip(states, expected)) {
        let (end, expectedEnd) = (found.snapshot.last.index + found.entries.count, model.base + model.entries.count)
        if found.hardState != model.hardState {
          return "\(group): found \(found.hardState), expected \(model.hardState)"
        }
        if end != expectedEnd { return "\(group): found a log that ends at \(end), expected \(expectedEnd)" }
        // The model leaves out the server's own snapshots, which only drop a prefix.
        if !found.entries.elementsEqual(model.entries.suffix(found.entries.count)) {
          return "\(group): found other entries than were written"
        }
      }
      return nil
    }
    defer { node.uncertain = [] }
    guard let missing = difference(node.durable) else { return }
    for (group, request) in node.uncertain { node.durable[group.hostedIndex].store(request) }
    if difference(node.durable) != nil { fail(FuzzFailure.Check.sharedLog, "\(node.id), \(missing)") }
  }
}
