import Raft
import RaftCloud
import RaftExperiment
import RaftPolicies
import RaftTraces

/// Every launched node serves within a bound, and the number of voters returns to the spec's.
struct ProgressCheck {
  /// For elections, TCP's retransmission timers and the steps of a membership change.
  private static let allowance = TimeSpan.seconds(15)

  private let run: FinishedRun
  private let membership: [MembershipRow]
  private let instances: [InstanceRow]
  private let revocations: [RevocationRow]
  private let faults: [FaultRow]
  private let stops: [StopRow]
  private let utilisation: Utilisation

  init(_ run: FinishedRun) throws {
    self.run = run
    (membership, instances) = (try run.rows(MembershipRow.self), try run.rows(InstanceRow.self))
    (revocations, faults) = (try run.rows(RevocationRow.self), try run.rows(FaultRow.self))
    stops = run.spec.stopsInstances ? try run.rows(StopRow.self) : []
    utilisation = try Utilisation(run)
  }

  func check() throws -> Bool {
    let horizon = quorumLostAt ?? run.end
    for instance in instances where !utilisation.isWriteBound {
      try checkServes(instance, until: min(instance.draining ?? instance.end, horizon))
    }
    if run.spec.system != .multiRaft { try checkVoters(until: horizon) }
    return !instances.isEmpty || !revocations.isEmpty
  }

  /// When a node that starts at `start` must serve. The clock restarts after each fault, and the nodes that catch up at the
  /// same time share a quarter of the narrowest link, or under overload the tenth that pacing guarantees.
  private func deadline(from start: Instant) -> Instant {
    var deadline = start + Self.allowance
    let concurrent = instances.count { $0.started ?? .distantFuture <= deadline && $0.ready ?? $0.end >= start }
    let transfer = (utilisation.hasSpareCapacity ? 4 : 10) * utilisation.transferSeconds
    let bound = Self.allowance + TimeSpan(seconds: Double(max(1, concurrent)) * transfer)
    deadline = start + bound
    for fault in faults where fault.at <= deadline && !["add", "replace", "drain"].contains(fault.fault) {
      deadline = max(deadline, (fault.until ?? fault.at) + bound)
    }
    return deadline
  }

  private func checkServes(_ instance: InstanceRow, until end: Instant) throws {
    guard let launched = instance.launched else { return }
    let deadline = deadline(from: launched + run.spec.spot.startUp.boot)
    let change: MembershipChange = instance.role.votes ? .addVoter : instance.role == .learner ? .addLearner : .hire
    let joined = membership.first { $0.node == instance.node && $0.change == change }?.at
    guard end > deadline, max(instance.ready ?? end, joined ?? end) > deadline else { return }
    throw Violation(
      "a new \(instance.role.rawValue) does not serve",
      "instance \(instance.instance), launched at \(launched.seconds) s, was due at \(deadline.seconds) s")
  }

  private func checkVoters(until horizon: Instant) throws {
    let wanted = run.spec.group.votingMembers.reduce(0) { $0 + $1.count }
    let added = faults.count { $0.fault == "add" }
    let removals = membership.filter { row in
      row.change == .remove && row.role != .learner
        && faults.contains { $0.fault == "remove" && $0.resolved == row.node }
    }
    for instance in instances where instance.endedBy == .user && instance.end < horizon {
      guard let node = instance.node, membership.voters(at: instance.end).contains(node) else { continue }
      throw Violation("a voter's instance is released", "\(node) at \(instance.end.seconds) s")
    }
    for row in membership where row.counts.voters < wanted - removals.count(where: { $0.at <= row.at }) {
      throw Violation("too few voters are configured", "\(row.counts.voters) of \(wanted) at \(row.at.seconds) s")
    }
    guard run.spec.policy.voters != nil || (SpecGenerator.baselines + ["static"]).contains(run.spec.policy.choice.name)
    else { return }
    let rejections = instances.filter { $0.endedBy == .rejection }.map(\.end)
    let unaffordable = try run.rows(ActionRow.self).filter { $0.refusal?.contains("budget") == true }.map(\.at)
    let setbacks = (revocations.filter(\.role.votes).map(\.at) + rejections + unaffordable + faults.map(\.at))
      .sorted()
    let startUp = run.spec.policy.epoch + run.spec.spot.startUp.pending + run.spec.spot.startUp.boot
    for (setback, next) in zip(setbacks, setbacks.dropFirst() + [horizon]) {
      // Voters are replaced one at a time.
      let missing = max(1, wanted - voters(at: setback).alive)
      let deadline = deadline(from: setback + startUp * Int64(missing))
      guard deadline < min(next, horizon) else { continue }
      // A replacement in progress has one voter more.
      let alive = voters(at: deadline).alive
      guard alive < wanted || alive > wanted + added + 1 else { continue }
      throw Violation("the number of voters does not return", "\(alive) of \(wanted) at \(deadline.seconds) s")
    }
  }

  private func voters(at time: Instant) -> (configured: Int, alive: Int) {
    let voters = membership.voters(at: time)
    let lost = revocations.filter { revocation in
      revocation.at <= time
        && !stops.contains {
          $0.node == revocation.node && (revocation.at...time).contains($0.started ?? .distantFuture)
        }
    }
    return (voters.count, voters.subtracting(lost.map(\.node)).count)
  }

  /// Nothing can be required of a group once too many voters for a quorum have lost their instances.
  var quorumLostAt: Instant? {
    (revocations.map(\.at) + membership.map(\.at)).sorted().first { time in
      let (configured, alive) = voters(at: time)
      return alive < run.spec.group.commitQuorum.size(.both, of: configured)
    }
  }
}

extension [MembershipRow] {
  /// The names of the configured voters.
  func voters(at time: Instant) -> Set<String> {
    var voters: Set<String> = []
    for row in prefix(while: { $0.at <= time }) {
      if row.change == .addVoter || row.change == .initial && row.role != .learner {
        voters.insert(row.node)
      } else {
        voters.remove(row.node)
      }
    }
    return voters
  }
}
