import Raft
import RaftBase
import RaftKeyValue
import RaftNetworkModel
import RaftVerification

/// What the simulation reports of its nodes.
extension Simulation {
  @inline(__always)
  mutating func observe(_ slot: Int) {
    if let before = machines[slot].bytesInAtLaunch, machines[slot].process.isReady { reportReady(slot, since: before) }
    if setup.checksEveryStep { checkStep(slot) }
    if machines[slot].process.isFleet { return }
    if !machines[slot].process.server.effects.events.isEmpty { observeEvents(slot) }
    if !machines[slot].process.server.effects.lags.isEmpty {
      for lag in machines[slot].process.server.effects.lags {
        observations.lags.append(LagObservation(at: now, leader: machines[slot].id, progress: lag))
      }
    }
    if !machines[slot].process.server.effects.applied.isEmpty {
      for command in machines[slot].process.server.effects.applied {
        observations.applied.append(AppliedObservation(node: machines[slot].id, command: command))
      }
    }
  }

  @inline(never)
  private mutating func checkStep(_ slot: Int) {
    guard !isHalted else { return }
    halt(checker.check(slot, in: &groups[machines[slot].group.slot], machines, at: now))
  }

  /// Whether a node has received its state since it was launched.
  package func hasCaughtUp(_ node: NodeID) -> Bool { machines[node.slot].bytesInAtLaunch == nil }

  @inline(never)
  private mutating func reportReady(_ slot: Int, since bytesIn: Int) {
    machines[slot].bytesInAtLaunch = nil
    observations.ready.append(
      ReadyObservation(at: now, node: machines[slot].id, bytesReceived: machines[slot].counters.bytesIn - bytesIn))
    if machines[slot].process.isFleet { directory.announceReaders(machines, to: &clients) }
  }

  private mutating func observeEvents(_ slot: Int) {
    let id = machines[slot].id
    let group = machines[slot].group
    for place in machines[slot].process.server.effects.events.indices {
      let event = machines[slot].process.server.effects.events[place]
      observations.events.append(NodeEvent(at: now, node: id, event: event))
      switch event {
      case .roleChanged(.leader, let term):
        for change in groups[group.slot].tracker.elected(id, term, at: now) { report(change) }
      case .campaignStarted(.transfer, let term): groups[group.slot].tracker.campaignsAsTold(in: term)
      case .roleChanged(_, let term):
        let isVoter = machines[slot].process.server.node.configuration.isVoter(id)
        let cause = isVoter ? groups[group.slot].tracker.causeOfStepDown(in: term) : .removal
        report(groups[group.slot].tracker.lost(id, cause: cause, at: now))
      case .stopped(let fault):
        machines[slot].status = .failed
        machines[slot].failure = MachineFailure(fault)
        report(groups[group.slot].tracker.lost(id, cause: .crash, at: now))
        reviewLeader(of: group, after: .crash)
      default: break
      }
    }
  }

  /// Stops at the first violation.
  mutating func halt(_ breach: InvariantBreach?) {
    if let breach, !isHalted { (violation, isHalted) = (breach, true) }
  }

  mutating func report(_ change: LeadershipChange?) {
    guard let change else { return }
    observations.leadership.append(change)
    switch change {
    case .lost(let node, _, _), .resumed(let node, _), .elected(let node, _, _):
      trace?.leadership.append((machines[node.slot].group, change))
    }
  }

  /// Rechecks whether a group's leader reaches a quorum, after a change to a machine or the network.
  mutating func reviewLeader(of group: GroupID, after cause: LeaderLoss) {
    guard let leader = groups[group.slot].tracker.leader, machines[leader.slot].status == .running,
      machines[leader.slot].process.server.node.role == .leader,
      machines[leader.slot].process.server.node.term == groups[group.slot].tracker.term
    else { return }
    if reachesQuorum(leader) {
      report(groups[group.slot].tracker.resumed(leader, at: now))
    } else {
      report(groups[group.slot].tracker.lost(leader, cause: cause, at: now))
    }
  }

  /// Whether messages pass both ways between the node and a quorum of the voters it knows, all of which run.
  package func reachesQuorum(_ node: NodeID) -> Bool {
    let configuration = machines[node.slot].process.server.node.configuration
    return configuration.hasQuorum(.commit) { voter in
      voter == node
        || (voter.slot < machineCount && machines[voter.slot].status == .running
          && !network.isBlocked(from: machines[node.slot].endpoint, to: machines[voter.slot].endpoint)
          && !network.isBlocked(from: machines[voter.slot].endpoint, to: machines[node.slot].endpoint))
    }
  }

  // MARK: Inspecting nodes

  /// The first group's effective leader, or the last one elected.
  package var leader: NodeID? { leader(of: .first) }

  /// A group's effective leader, or the last one elected.
  package func leader(of group: GroupID) -> NodeID? {
    guard let leader = groups[group.slot].tracker.leader, machines[leader.slot].isUp,
      machines[leader.slot].process.server.node.role == .leader
    else { return nil }
    return leader
  }

  /// Whether a machine runs.
  package func status(_ node: NodeID) -> MachineStatus { machines[node.slot].status }

  /// A node's current Raft state, or its last one if it has stopped.
  package func node(_ node: NodeID) -> RaftNode { machines[node.slot].process.server.node }

  /// The digest of a node's replicated state.
  package func digest(_ node: NodeID) -> UInt64 { machines[node.slot].process.server.store.digest }
}

extension Simulation {
  /// A node's network endpoint.
  package func endpoint(of node: NodeID) -> EndpointID { machines[node.slot].endpoint }

  /// The site of a node's machine.
  package func site(of node: NodeID) -> SiteID { machines[node.slot].site }
}

extension Simulation {
  /// How often the nodes took the rarer paths of the protocol, all incarnations together.
  package var nodeCounters: NodeCounters {
    memberIDs.reduce(retiredCounters) { $0 + machines[$1.slot].process.server.node.counters }
  }

  /// Checks the complete logs of all nodes, and returns the first violation.
  package mutating func auditLogs() -> InvariantBreach? {
    for slot in 0..<machineCount where machines[slot].isUp {
      let group = machines[slot].group.slot
      if let found = groups[group].checker.audit(machines[slot].process.server.node) {
        return InvariantBreach(found, at: now)
      }
    }
    return nil
  }
}
