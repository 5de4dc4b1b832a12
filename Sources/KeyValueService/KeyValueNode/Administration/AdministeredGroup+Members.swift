import Raft
import RaftKeyValue
import RaftNodeConfig
import RaftRuntime
import RaftWire

/// Membership and leadership.
extension AdministeredGroup {
  /// Few, because each attempt blocks writes.
  private static let transferAttempts = 3

  /// Transfers leadership to another voter, waits until it leads, and returns its term.
  @discardableResult
  package func transfer(to node: NodeID) async throws -> Term {
    let leader = try await electedLeader().status
    guard leader.node.node != node else { return leader.term }
    guard let members = leader.configuration?.members, members.contains(node) else {
      throw GroupProblem.noMember(node, members: leader.configuration?.members ?? [])
    }
    guard leader.members.contains(where: { $0.node == node && $0.isActive }) else { throw GroupProblem.unheard(node) }
    // It would transfer leadership straight back.
    if leader.diskTrouble == nil, let place = try? await known(node), let status = try? await status(of: place) {
      if let trouble = status.diskTrouble { throw GroupProblem.unfit(node, trouble) }
      if status.isRetiring, !leader.isRetiring {
        throw GroupProblem.unfit(node, "its machine is about to be shut down")
      }
    }
    if let preferred = await preferredVoter(over: node) {
      throw GroupProblem.unfit(
        node, "node \(preferred.rawValue) has a higher priority; change that with `eraft admin priority`")
    }
    // The leader aborts a transfer after an election timeout, so a lost message or a slow fsync defeats one attempt.
    let end = ContinuousClock.now + timeout
    let interval = Duration.nanoseconds(TransferAttempts.interval(configuration.group.raft).nanoseconds)
    for attempt in 1...Self.transferAttempts where attempt == 1 || ContinuousClock.now < end {
      do {
        _ = try await order(.transferLeadership(to: node), called: "transfer")
      } catch GroupProblem.refused(_, .transfer(.alreadyLeader)), GroupProblem.refused(
        _, .transfer(.alreadyTransferring))
      {
        // An earlier attempt has just succeeded, or still may.
      }
      let deadline = attempt < Self.transferAttempts ? min(end, .now + interval) : end
      if let term = try await poll(until: deadline, { await term(ledBy: node, after: leader.term) }) { return term }
    }
    throw GroupProblem.notLeading(node)
  }

  /// A healthy voter with a higher priority than a member's.
  private func preferredVoter(over node: NodeID) async -> NodeID? {
    let roster = await roster()
    let statuses = roster.current.compactMap(\.status)
    guard let own = statuses.first(where: { $0.node.node == node })?.priority else { return nil }
    return statuses.first {
      $0.priority ?? RaftNode.defaultPriority > own && $0.diskTrouble == nil && !$0.isRetiring && $0.fault == nil
        && roster.configuration?.isFullVoter($0.node.node) == true
    }?.node.node
  }

  /// Sets a member's priority until it restarts.
  package func setPriority(_ priority: UInt8, of node: NodeID) async throws {
    let place = try await known(node)
    if place.role.isMember {
      let status = try await status(of: place)
      guard status.configuration?.isWitness(node) != true else {
        throw GroupProblem.refused("priority", .notAllowed("a witness never keeps leadership"))
      }
    }
    try await carryOut(.setPriority(priority), by: place, called: "priority")
  }

  /// Sets how many voters commit an entry.
  package func setCommitQuorum(_ quorum: CommitQuorum) async throws -> ChangeResult {
    if let size = quorum.voters, let count = try await electedLeader().status.configuration?.voters.count, size > count
    {
      throw GroupProblem.refused(
        "commit quorum", .notAllowed("found \(size), expected at most the group's \(count) voters"))
    }
    return try await reach(.commitQuorum(quorum), floor: .allVoters)
  }

  /// Removes a member. Unless `isForced`, that is rejected if no majority of the remaining voters is reachable.
  ///
  /// A voter is not removed if fewer than `minimumVoters` would remain. The default is the current number of other
  /// voters.
  package func remove(_ node: NodeID, isForced: Bool = false, minimumVoters: Int? = nil) async throws -> ChangeResult {
    let goal = MembershipGoal.remove(node)
    let intended = goal.intendedVoterCount(from: try await configuration(withMember: node))
    return try await reach(goal, isForced: isForced, floor: .count(minimumVoters ?? intended))
  }

  /// Makes a learner a voter when it has caught up.
  package func promote(_ node: NodeID) async throws -> ChangeResult {
    guard try await configuration(withMember: node).isLearner(node) else { throw GroupProblem.votesAlready(node) }
    return try await reach(.promote(node), floor: .allVoters)
  }

  /// The leader's configuration; throws unless the node is in it. The procedure would treat a mistyped node ID as
  /// already removed.
  func configuration(withMember node: NodeID) async throws -> Configuration {
    let leader = try await electedLeader().status
    guard let configuration = leader.configuration, configuration.members.contains(node) else {
      throw GroupProblem.noMember(node, members: leader.configuration?.members ?? [])
    }
    return configuration
  }
}
