import Raft
import RaftNodeConfig
import RaftRuntime
import RaftSystem
import RaftWire

/// Runs the ``MembershipProcedure`` over the admin protocol.
extension AdministeredGroup {
  /// A membership change that has taken effect.
  package struct ChangeResult: Sendable {
    package var configuration: Configuration
    /// Whether a majority of the new voters knows of it; false only after a forced change.
    package var isConfirmed: Bool
  }

  func procedure(_ goal: MembershipGoal, isForced: Bool = false, floor: VoterFloor, addsWitness: Bool? = nil)
    -> MembershipProcedure
  {
    MembershipProcedure(
      goal, settings: configuration.group.settings, timeout: TimeSpan(seconds: timeout / .seconds(1)),
      isForced: isForced, floor: floor, addsWitness: addsWitness, at: MonotonicClock.now)
  }

  func reach(_ goal: MembershipGoal, isForced: Bool = false, floor: VoterFloor) async throws -> ChangeResult {
    var procedure = procedure(goal, isForced: isForced, floor: floor)
    return try await run(&procedure, isForced: isForced)
  }

  /// Throws ``GroupProblem/membership(_:)`` when the procedure fails.
  func run(_ procedure: inout MembershipProcedure, isForced: Bool = false) async throws -> ChangeResult {
    var lastCommandTime = ContinuousClock.now
    var lastAsked: KnownNode?
    while true {
      let leader = try? await leader()
      var view: GroupView?
      if let status = leader?.status {
        view = GroupView(leader: status, others: await standings(of: status.activePeers).map(\.status))
      }
      try Task.checkCancellation()
      // A leader steps down when a forced change has cost it the quorum.
      if isForced, view == nil, let lastAsked, let applied = try? await status(of: lastAsked).configuration,
        procedure.goal.isReached(in: applied)
      {
        return ChangeResult(configuration: applied, isConfirmed: false)
      }
      var order: AdminOperation?
      switch procedure.nextStep(view, at: MonotonicClock.now) {
      case .wait: break
      case .propose(let change): order = .change(change, expecting: view?.configuration)
      case .transferLeadership(let node): order = .transferLeadership(to: node, isRetiring: true)
      case .done(let isConfirmed): return ChangeResult(configuration: view!.configuration, isConfirmed: isConfirmed)
      case .failed(let failure): throw GroupProblem.membership(failure)
      }
      if let order, let leader {
        (lastCommandTime, lastAsked) = (ContinuousClock.now, leader.node)
        if case .refused(let refusal) = try? await ask(order, of: leader.node), !refusal.isFromRaft {
          throw GroupProblem.refused("change of the configuration", refusal)
        }
      }
      // Each poll queries all nodes, and catching up may take hours.
      try await Task.sleep(for: min(max((ContinuousClock.now - lastCommandTime) / 10, .milliseconds(50)), .seconds(1)))
    }
  }
}
