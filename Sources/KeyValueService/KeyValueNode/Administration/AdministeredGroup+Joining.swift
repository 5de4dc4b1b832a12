import Raft
import RaftKeyValue
import RaftNodeConfig
import RaftRuntime
import RaftWire

/// Adds nodes to a real group, and explains why one did not join.
extension AdministeredGroup {
  /// Adds a running node as a learner or a voter; a voter that does not catch up is removed again.
  package func add(_ newcomer: KnownNode, asVoter isVoter: Bool) async throws -> ChangeResult {
    let node = newcomer.node
    guard try await !check(newcomer).isLearner(node) else { throw GroupProblem.learnsAlready(node) }
    return try await join(
      newcomer, isVoter ? .addVoter(node) : .addLearner(node), floor: .allVoters, addsWitness: newcomer.isWitness)
  }

  /// Replaces a voter, alive or dead, with a running node, which may be a learner already. By default the successor of a
  /// witness is a witness.
  package func replace(_ old: NodeID, with newcomer: KnownNode, asWitness: Bool? = nil) async throws -> ChangeResult {
    let goal = MembershipGoal.replace(old, with: newcomer.node)
    let found = try await configuration(withMember: old)
    guard found.isVoter(old) else { throw GroupProblem.membership(.notVoter(old)) }
    let intended = goal.intendedVoterCount(from: found)
    let floor = VoterFloor.count(intended)
    // An earlier call was interrupted after the promotion.
    if intended < found.voters.count { return try await reach(goal, floor: floor) }
    // A learner that was there before stays if this fails.
    if try await check(newcomer).isLearner(newcomer.node) {
      let isWitness = found.isWitness(newcomer.node)
      guard asWitness ?? found.isWitness(old) == isWitness else {
        let (kind, flag) = isWitness ? ("a witness", "--witness") : ("a full member", "--no-witness")
        throw GroupProblem.refused(
          "replacement", .notAllowed("node \(newcomer.node.rawValue) is \(kind): pass \(flag) to accept that"))
      }
      return try await reach(goal, floor: floor)
    }
    return try await join(newcomer, goal, floor: floor, addsWitness: asWitness)
  }

  /// Announces a running secretary or observer to the group, and returns it with the role and site that it reports.
  package func hire(_ newcomer: KnownNode) async throws -> KnownNode {
    let status: NodeStatus
    do { status = try await self.status(of: newcomer) } catch let error as AdministrationError {
      let failure = JoinFailure(error)
      throw failure.isPermanent ? GroupProblem.cannotJoin(newcomer.node, failure) : .silent(newcomer.node, error)
    }
    guard !status.node.role.isMember else { throw GroupProblem.notFleet(newcomer.node, status.node.role) }
    guard !status.isRetiring else { throw GroupProblem.leaving(newcomer.node) }
    var hired = newcomer
    (hired.role, hired.site) = (status.node.role, status.node.site)
    guard await introduce(hired) else { throw GroupProblem.noMemberAnswers }
    return hired
  }

  /// The leader's configuration; throws if the node is already a voter, or can never join.
  private func check(_ newcomer: KnownNode) async throws -> Configuration {
    let leader = try await electedLeader().status
    if let trouble = await trouble(of: newcomer, by: leader), trouble.isPermanent {
      throw GroupProblem.cannotJoin(newcomer.node, trouble)
    }
    guard let configuration = leader.configuration else { throw GroupProblem.misunderstood("status") }
    guard !configuration.isVoter(newcomer.node) else { throw GroupProblem.votesAlready(newcomer.node) }
    return configuration
  }

  private func join(_ newcomer: KnownNode, _ goal: MembershipGoal, floor: VoterFloor, addsWitness: Bool?) async throws
    -> ChangeResult
  {
    await introduce(newcomer)
    var procedure = procedure(goal, floor: floor, addsWitness: addsWitness)
    do { return try await run(&procedure) } catch {
      var failure: JoinFailure? = Task.isCancelled ? .interrupted : nil
      switch error as? GroupProblem {
      // These had no effect.
      case .refused, .membership(.invalid): throw error
      case .membership(.unsafe(let problem)): failure = .unsafe(.unsafe(problem))
      case .membership(.hasNoState(let node)): failure = .unsafe(.hasNoState(node))
      case .membership(.timedOut), .membership(.unconfirmed): failure = .notInForce
      // A concurrent command came first. It may need the new node, which therefore stays.
      case .membership(let conflict) where conflict.isConflict:
        throw GroupProblem.conflict(conflict, newcomer: newcomer.node)
      default: break
      }
      guard let rollback = procedure.rollback else {
        throw error as? GroupProblem ?? .interrupted
      }
      throw await takeOut(newcomer, rollback, failure)
    }
  }

  /// Removes a partly added node, and returns the problem to report.
  private func takeOut(_ newcomer: KnownNode, _ rollback: MembershipGoal, _ known: JoinFailure?) async -> GroupProblem {
    // Also when the task that adds the node was cancelled.
    await Task {
      var trouble = known
      if trouble == nil, let leader = try? await self.electedLeader().status {
        trouble = await self.trouble(of: newcomer, by: leader)
      }
      do {
        // Once the node votes, a concurrent command may have removed another voter in its favour.
        _ = try await self.reach(rollback, floor: .allVoters)
        return .takenOut(newcomer.node, trouble ?? .unheard)
      } catch GroupProblem.membership(.tooFewVoters) {
        return .promotedMeanwhile(newcomer.node)
      } catch {
        return .leftBehind(newcomer.node, trouble ?? .notInForce, file: self.file)
      }
    }.value
  }

  /// Why a node has not become a member, from its own status and the leader's; nil if nothing is wrong.
  private func trouble(of newcomer: KnownNode, by leader: NodeStatus) async -> JoinFailure? {
    let status: NodeStatus
    do { status = try await self.status(of: newcomer) } catch {
      return (error as? AdministrationError).map(JoinFailure.init)
    }
    if let known = storage(of: newcomer.node), known != status.node.incarnation { return .otherStorage }
    if let fault = status.fault { return .stopped(fault) }
    guard let member = leader.members.first(where: { $0.node == newcomer.node }) else { return nil }
    return member.isActive ? .behind(leader.lastIndex - member.match) : .unheard
  }
}

extension MembershipFailure {
  /// Whether the configuration has changed since the command checked it.
  fileprivate var isConflict: Bool {
    switch self {
    case .tooFewVoters, .notVoter: true
    default: false
    }
  }
}
