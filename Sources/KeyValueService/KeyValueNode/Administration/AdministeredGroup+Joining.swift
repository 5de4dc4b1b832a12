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
    return try await join(newcomer, isVoter ? .addVoter(node) : .addLearner(node))
  }

  /// Replaces a voter, alive or dead, with a running node, which may be a learner already.
  package func replace(_ old: NodeID, with newcomer: KnownNode) async throws -> ChangeResult {
    let goal = MembershipGoal.replace(old, with: newcomer.node)
    guard try await configuration(withMember: old).isVoter(old) else { throw GroupProblem.membership(.notVoter(old)) }
    // A learner that was there before stays if this fails.
    if try await check(newcomer).isLearner(newcomer.node) { return try await reach(goal) }
    return try await join(newcomer, goal)
  }

  /// The leader's configuration; throws if the node is already a voter, or can never join.
  private func check(_ newcomer: KnownNode) async throws -> Configuration {
    let leader = try await electedLeader().status
    if let trouble = await trouble(of: newcomer, by: leader), trouble.isForGood {
      throw GroupProblem.cannotJoin(newcomer.node, trouble)
    }
    guard let configuration = leader.configuration else { throw GroupProblem.misunderstood("status") }
    guard !configuration.isVoter(newcomer.node) else { throw GroupProblem.votesAlready(newcomer.node) }
    return configuration
  }

  private func join(_ newcomer: KnownNode, _ goal: MembershipGoal) async throws -> ChangeResult {
    await introduce(newcomer)
    var procedure = procedure(goal)
    do { return try await run(&procedure) } catch {
      var failure: JoinFailure? = Task.isCancelled ? .interrupted : nil
      switch error as? GroupProblem {
      // These had no effect.
      case .refused, .membership(.invalid): throw error
      case .membership(.timedOut), .membership(.unconfirmed): failure = .notInForce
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
        _ = try await self.reach(rollback)
        return .takenOut(newcomer.node, trouble ?? .unheard)
      } catch {
        return .leftBehind(newcomer.node, trouble ?? .notInForce, file: self.file)
      }
    }.value
  }

  /// Why a node has not become a member, from its own status and the leader's; nil if nothing is wrong.
  private func trouble(of newcomer: KnownNode, by leader: NodeStatus) async -> JoinFailure? {
    let status: NodeStatus
    do { status = try await self.status(of: newcomer) } catch {
      guard let silence = error as? AdministrationError else { return nil }
      return switch silence.refusal {
      case .otherNode(let other): .otherNode(other, at: newcomer.address)
      case .otherCluster: .otherCluster(at: newcomer.address)
      default: .silent(silence)
      }
    }
    if let known = storage(of: newcomer.node), known != status.node.incarnation { return .otherStorage }
    if let fault = status.fault { return .stopped(fault) }
    guard let member = leader.members.first(where: { $0.node == newcomer.node }) else { return nil }
    return member.isActive ? .behind(leader.lastIndex - member.match) : .unheard
  }
}
