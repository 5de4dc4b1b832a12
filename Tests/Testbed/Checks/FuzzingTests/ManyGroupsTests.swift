import Raft
import RaftKeyValue
import Testing

@testable import RaftFuzzing
@testable import RaftSimulation

@Suite("Fuzzing many groups in a process")
struct ManyGroupsTests {
  @Test("The correct build recovers from every seed, and the seeds reach the shared log and quiescence")
  func correct() {
    let report = FuzzCampaign(seeds: 1...12, profile: .manyGroups).run()
    #expect(report.failures.compactMap(\.failure) == [])
    #expect(report.coverage.runs(reaching: .recoveries) == 12)
    #expect(Coverage.Item.onlyManyGroups.filter(report.unreached.contains) == [])
  }

  @Test("A seed gives the same run every time, with or without a timeline")
  func deterministic() {
    let plain = ManyGroupsRun(ManyGroupsPlan(seed: 3)).execute()
    let recorded = ManyGroupsRun(ManyGroupsPlan(seed: 3), recordsTimeline: true).execute()
    #expect(plain.fingerprint == recorded.fingerprint && plain.coverage == recorded.coverage)
    #expect(recorded.timeline?.lines.isEmpty == false)
    #expect(plain.fingerprint != ManyGroupsRun(ManyGroupsPlan(seed: 4)).execute().fingerprint)
  }

  @Test("Other profiles are not expected to reach what only this one can")
  func coverage() {
    let report = FuzzCampaign(seeds: 1...1, profile: .elections).run()
    #expect(!report.unreached.contains(.groupsQuiesced))
    #expect(FuzzProfile.named("many-groups") == .manyGroups)
  }

  #if Mutants
    /// Two voters and a learner, whose groups are quiescent when the steps begin.
    private func plan(_ actions: [ManyGroupsPlan.Action]) -> ManyGroupsPlan {
      var plan = ManyGroupsPlan(seed: 1)
      plan.nodes = [NodeID(0), NodeID(1), NodeID(2)]
      plan.bootstrap = Configuration(voters: [NodeID(0), NodeID(1)], learners: [NodeID(2)])
      plan.steps = actions.map { action in
        ManyGroupsPlan.Step(
          number: 0, at: .zero + .seconds(20), action: action, node: NodeID(2), peer: NodeID(0), group: GroupID(1),
          duration: .seconds(3))
      }
      return plan
    }

    @Test("A learner that restarts while its group is quiescent learns who leads")
    func restartedLearner() {
      #expect(ManyGroupsRun(plan([.kill])).execute().failure == nil)
      let broken = ManyGroupsRun(plan([.kill]), mutant: .ignoresReconnect).execute()
      #expect(broken.failure?.property == FuzzFailure.Check.liveness)
    }

    @Test("A leader stays awake while its heartbeats do not reach a connected learner")
    func droppedHeartbeats() {
      var dropping = plan([.kill, .dropFrames, .dropFrames])
      dropping.steps[1].duration = .seconds(8)
      dropping.steps[2].duration = .seconds(8)
      dropping.steps[2].peer = NodeID(1)
      #expect(ManyGroupsRun(dropping).execute().failure == nil)
      #expect(ManyGroupsRun(dropping, mutant: .quiescesUnacknowledged).execute().failure != nil)
    }

    @Test("A local read at a quiescent follower starts no election")
    func localRead() {
      #expect(ManyGroupsRun(plan([])).execute().failure == nil)
      let broken = ManyGroupsRun(plan([]), mutant: .staysAwakeAfterRequest).execute()
      #expect(broken.failure?.property == FuzzFailure.Check.stability)
    }

    @Test("A failing seed is minimised and still breaks the same property")
    func minimised() throws {
      let variant = try #require(FuzzMutant.named(MultiGroupMutant.ignoresLostLeader.rawValue))
      let first = try #require(FuzzCampaign(seeds: 1...4, profile: .manyGroups, variant: variant).run().failures.first)
      var minimiser = Minimiser(variant: variant)
      let result = try #require(try minimiser.minimise(seed: first.seed, profile: .manyGroups))
      #expect(result.outcome.failure?.property == FuzzFailure.Check.quiescence)
      #expect(result.faults.count < result.drawnFaults)
    }
  #endif
}
