import Raft
import RaftBase
import RaftCloud
import RaftKeyValue
import RaftNetworkModel
import RaftPolicies
import RaftWorkload

/// Checks fleets, markets, policies and sampling against the rest of the spec.
extension Validation {
  func checkElastic() {
    checkMembers()
    checkGroups()
    checkSharedMachines()
    checkFleet()
    checkPools()
    checkPolicy()
    checkSampling()
    checkBudget()
  }

  private func checkGroups() {
    guard spec.system == .multiRaft else {
      if spec.group.count > 1 {
        reading.refuse(
          "group.count", "found \(spec.group.count) groups with system: \(spec.system.rawValue), expected multi-raft")
      }
      return
    }
    if spec.group.learners.contains(where: { $0.count > 0 }) {
      reading.refuse("group.learners", "found learners with system: multi-raft, expected none")
    }
    if spec.group.count > spec.policy.groups {
      reading.refuse(
        "group.count",
        "found \(spec.group.count) groups, expected at most policy.groups, which is \(spec.policy.groups)")
    }
    for (position, timed) in spec.faults.enumerated() where timed.fault.kind.changesMembers {
      reading.refuse(
        "faults[\(position)].\(timed.fault.kind.name)",
        "found a change of one group's members with system: multi-raft, where groups come and go as a whole")
    }
  }

  private func checkFleet() {
    for (name, counts) in [("secretaries", spec.fleet.secretaries), ("observers", spec.fleet.observers)] {
      for entry in counts { requireSite(entry.site, "fleet.\(name).\(entry.site)") }
    }
    if !spec.fleet.isEmpty, !spec.system.hasFleet {
      reading.refuse(
        "fleet", "found secretaries or observers with system: \(spec.system.rawValue), expected geo-raft or bw-raft")
    }
    if spec.fleet.observers.contains(where: { $0.count > 0 }), spec.clients.linearizableReads == .leaderOnly,
      spec.workload.allSatisfy({ $0.load.consistency == .linearizable })
    {
      reading.warn(
        "fleet.observers",
        "observers get no linearizable reads with clients.read_from: leader-only; use leader or nearest")
    }
    let raft = spec.group.settings
    guard !reading.blames("group.relay"), !reading.blames("group.election_timeout") else { return }
    if let problem = raft.followerRelayProblem { return reading.refuse("group.relay.followers", problem) }
    if spec.system.hasFleet, raft.relayTimeout * 2 >= raft.electionTimeout.lowerBound {
      reading.refuse(
        reading.gives("group.relay.timeout") ? "group.relay.timeout" : "group.election_timeout",
        "found a relay timeout of \(DurationText.format(raft.relayTimeout)) and election timeouts from "
          + "\(DurationText.format(raft.electionTimeout.lowerBound)), expected less than half of that")
    }
  }

  private func checkPolicy() {
    let policy = spec.policy
    switch policy.choice {
    case .none, .shipped(.followLoad), .shipped(.fixed), .registered, .external: break
    case .shipped(.multiRaft) where spec.system == .multiRaft: break
    case .shipped(.multiRaft):
      reading.refuse(
        "policy.name", "found multi-raft with system: \(spec.system.rawValue), expected system: multi-raft")
    case .shipped where spec.system == .multiRaft:
      reading.refuse(
        "policy.name",
        "found \(policy.choice.name) with system: \(spec.system.rawValue), expected raft, geo-raft or bw-raft"
      )
    case .shipped: break
    }
    if policy.learners != nil, spec.system.hasFleet {
      reading.refuse(
        "policy.learners", "found it with system: \(spec.system.rawValue), expected system: raft, or fleet.market")
    }
    if policy.learners != nil, !spec.clients.linearizableReads.includesMembers,
      spec.workload.allSatisfy({ $0.load.consistency == .linearizable })
    {
      reading.warn("policy.learners", "learners get no reads without clients.read_from: nearest, so none is added")
    }
    if case .external = policy.choice, policy.voters != nil, spec.system == .multiRaft {
      reading.refuse("policy.voters", "found it with system: multi-raft, expected raft, geo-raft or bw-raft")
    }
    guard knowsDuration, policy.choice != .none else { return }
    if let from = policy.from, from >= spec.duration {
      let (found, duration) = (DurationText.format(from), DurationText.format(spec.duration))
      reading.refuse("policy.from", "found \(found), expected less than the duration of \(duration)")
    }
    if policy.epoch >= spec.duration {
      reading.warn(
        "policy.epoch",
        "found \(DurationText.format(policy.epoch)), no shorter than the run (\(DurationText.format(spec.duration))): the "
          + "policy decides only if an event wakes it")
    }
  }

  private func checkSampling() {
    guard let sampling = spec.sampling, !sampling.isAutomatic else { return }
    if sampling.window >= sampling.epoch {
      reading.refuse(
        "sampling.window",
        "found \(DurationText.format(sampling.window)), expected less than the epoch of "
          + DurationText.format(sampling.epoch))
      return
    }
    // The default suits any duration.
    if knowsDuration, spec.duration < sampling.epoch, sampling.epoch != Sampling().epoch {
      reading.refuse(
        "sampling.epoch",
        "found \(DurationText.format(sampling.epoch)), expected at most the duration of "
          + DurationText.format(spec.duration))
    }
  }
}
