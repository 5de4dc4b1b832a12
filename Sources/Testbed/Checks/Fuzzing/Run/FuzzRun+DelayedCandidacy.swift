import Raft
import RaftNetworkModel
import RaftSimulation

/// The state of a `delay-candidate` fault: voters promise not to vote, and then hear from a candidate that they backed.
///
/// Independent faults almost never reach this state, because a leader steps down about when its followers time out.
struct DelayedCandidacy {
  enum Step {
    /// The followers are paused. Their late responses will keep the leader in office when it resumes.
    case pauseLeader
    /// Vote requests wait for an fsync, and responses to pre-votes do not.
    case stallDisks
    /// Polls for a candidate.
    case findCandidate(until: Instant)
  }

  var step = Step.pauseLeader
  let leader: NodeID
  let followers: [NodeID]
  /// For how long the leader runs again before it is cut off and the candidate resumes.
  let renewal: TimeSpan
  /// For how long the leader is cut off.
  let span: TimeSpan
}

extension FuzzRun {
  mutating func delayCandidate(for span: TimeSpan, _ random: inout RandomSource) -> String? {
    guard let leader else { return nil }
    let voters = simulation.configuration(of: leader).voters
    let followers = voters.filter { $0 != leader && simulation.status($0) == .running }
    guard followers.count >= 2 else { return nil }
    for follower in followers where simulation.pause(follower) { coverage.count(.pauses) }
    let timeout = plan.setup.raft.electionTimeout.lowerBound
    let fault = DelayedCandidacy(
      leader: leader, followers: followers, renewal: random.next(in: (timeout / 20)...(timeout / 2)), span: span)
    schedule.add(.delayCandidate(fault), at: simulation.now + plan.setup.raft.heartbeatInterval)
    return "the followers of \(leader) are paused for one heartbeat, and then \(leader) until one of them campaigns"
  }

  mutating func takeStep(of fault: DelayedCandidacy) {
    let (now, timeout) = (simulation.now, plan.setup.raft.electionTimeout)
    var next = fault
    switch fault.step {
    case .pauseLeader:
      let isPaused = simulation.pause(fault.leader)
      for follower in fault.followers { simulation.resume(follower) }
      guard isPaused else { return }
      next.step = .stallDisks
      schedule.add(.delayCandidate(next), at: now + timeout.lowerBound * 3 / 4)
    case .stallDisks:
      for follower in fault.followers where simulation.status(follower) == .running {
        simulation.stallDisk(follower, true)
      }
      timeline?.log("the disks of the followers of \(fault.leader) stall", simulation)
      next.step = .findCandidate(until: now + timeout.upperBound)
      schedule.add(.delayCandidate(next), at: now)
    case .findCandidate(let limit):
      let candidate = fault.followers.first {
        simulation.status($0) == .running && simulation.role(of: $0) == .candidate
      }
      guard candidate != nil || now >= limit else {
        return schedule.add(.delayCandidate(fault), at: now + timeout.lowerBound / 50)
      }
      for follower in fault.followers where follower != candidate { schedule.add(.restoreDisk(follower), at: now) }
      guard let candidate else { return schedule.add(.resume(fault.leader), at: now) }
      hold(candidate, during: fault)
    }
  }

  /// Pauses the candidate, so that it rejects the other followers' pre-votes only after they have heard the leader again.
  private mutating func hold(_ candidate: NodeID, during fault: DelayedCandidacy) {
    let timeout = plan.setup.raft.electionTimeout
    let leaderResumes = simulation.now + (timeout.upperBound - timeout.lowerBound)
    let candidateResumes = leaderResumes + fault.renewal
    if simulation.pause(candidate) { coverage.count(.pauses) }
    // Partition the other followers, or they would elect one of themselves.
    let others = fault.followers.filter { $0 != candidate }.map {
      [NetworkLocation.endpoint(simulation.endpoint(of: $0))]
    }
    if others.count > 1, let partition = try? simulation.begin(.groups(others)) {
      schedule.add(.heal(partition), at: candidateResumes)
    }
    schedule.add(.resume(fault.leader), at: leaderResumes)
    schedule.add(.cutOff(fault.leader, fault.span), at: candidateResumes)
    schedule.add(.resume(candidate), at: candidateResumes)
    schedule.add(.restoreDisk(candidate), at: candidateResumes + timeout.lowerBound / 50)
    timeline?.log(
      "\(candidate) is paused until \(candidateResumes), the other followers are partitioned from each other, and "
        + "\(fault.leader) resumes at \(leaderResumes)", simulation)
  }
}
