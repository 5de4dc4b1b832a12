import Raft
import RaftBase
import Testing

@testable import RaftPolicies

struct BaselineTests {
  private func make(_ policy: TunablePolicy, _ parameters: String = "{}") throws -> any MembershipPolicy {
    guard case .object(let members) = try JSONValue(parsing: Array(parameters.utf8)) else { throw CancellationError() }
    return policy.makePolicy(PolicyParameters(members))
  }

  /// The voter at `b` serves 1,000 reads/s when fully busy, and its site is offered `reads`.
  private func loaded(_ reads: Double) -> Sample {
    var sample = Sample()
    sample.reads = [0, reads, 0]
    sample.change(NodeID(1)) { ($0.readsPerSecond, $0.cpuBusyRatio) = (min(reads, 1_000), min(reads / 1_000, 1)) }
    return sample
  }

  private func hires(_ count: Int, _ market: Purchase) -> [Action] {
    Array(repeating: .hire(.observer, group: Sample.shard, at: Sample.placement(1, market)), count: count)
  }

  @Test("Target tracking sizes for the offered load, and ignores a deviation within the tolerance")
  func targetTracking() throws {
    for (reads, count) in [(750.0, 0), (800, 1), (3_000, 4)] {
      var (spot, onDemand) = (try make(.targetTracking), try make(.onDemand))
      #expect(spot.decide(loaded(reads).observation).steps == hires(count, .spot))
      #expect(onDemand.decide(loaded(reads).observation).steps == hires(count, .onDemand))
    }
  }

  @Test("Target tracking scales in only after the stabilization window")
  func stabilization() throws {
    var policy = try make(.targetTracking, #"{"stabilization_seconds":7000}"#)
    #expect(policy.decide(loaded(1_000).observation).steps == hires(1, .spot))
    var sample = loaded(100)
    let observer = sample.add(.observer, at: 1)
    sample.epoch = 1
    #expect(policy.decide(sample.observation).isEmpty)
    sample.epoch = 2
    #expect(policy.decide(sample.observation).steps == [.dismiss(observer)])
  }

  @Test("SpotHedge requests a spare, covers missing spot nodes on demand, and releases those again")
  func spotHedge() throws {
    var policy = try make(.spotHedge)
    var sample = loaded(2_000)
    #expect(policy.decide(sample.observation).steps == hires(2, .onDemand) + hires(3, .spot))
    let cover = (0..<2).map { _ in sample.add(.observer, at: 1, .onDemand) }
    for state in [NodeObservation.State.running, .running, .starting] { sample.add(.observer, at: 1, state: state) }
    var observation = sample.observation
    observation.trigger = .ready
    #expect(policy.react(to: observation).steps == [.dismiss(cover[1])])
  }

  @Test("Only Autopilot replaces a voter that is running but unresponsive")
  func autopilot() throws {
    var sample = Sample()
    sample.change(NodeID(2)) { $0.health = MemberHealth(isHealthy: false, lag: 9, lastContact: .seconds(5)) }
    var (autopilot, tracking) = (try make(.autopilot), try make(.targetTracking))
    let replacement = Action.replaceVoter(NodeID(2), at: Sample.placement(2, .onDemand))
    #expect(autopilot.decide(sample.observation).steps == [replacement])
    #expect(tracking.decide(sample.observation).isEmpty)
  }

  @Test("The rules for promotion, demotion and replacement")
  func voterRules() {
    var sample = Sample()
    let learner = sample.add(.learner, at: 1)
    func verdicts(_ actions: Action...) -> [ActionVerdict] {
      ActionRules().decide(actions.map { ProposedAction($0, because: "") }, in: sample.observation).map(\.verdict)
    }
    func replace(_ node: UInt32) -> Action { .replaceVoter(NodeID(node), at: Sample.placement(Int(node))) }
    #expect(verdicts(.promote(learner), .promote(NodeID(0))) == [.allowed, .skipped(.notALearner)])
    #expect(verdicts(.demote(NodeID(0)), .demote(learner)) == [.skipped(.belowWishedVoters), .skipped(.notAVoter)])
    #expect(
      verdicts(replace(1), replace(1), replace(2)) == [.allowed, .skipped(.alreadyReplaced), .skipped(.changePending)])
    #expect(
      verdicts(.replaceVoter(NodeID(1), at: Sample.placement(0, .onDemand))) == [.skipped(.quorumInOneFaultDomain)])
    sample.nodes.removeAll { $0.id == NodeID(2) }
    #expect(verdicts(replace(1), replace(2)) == [.allowed, .allowed])
    sample.nodes.removeAll { $0.id == NodeID(1) }
    #expect(verdicts(replace(2)) == [.skipped(.noQuorum)])
  }

  @Test("SpotHedge adds no spare learners to a busy leader, and still falls back to on demand")
  func spotHedgeOnBusyLeader() throws {
    var sample = loaded(2_000)
    (sample.system, sample.writes) = (.raft, [20, 0, 0])
    func markets(leader ratio: Double) throws -> [Purchase] {
      sample.change(NodeID(0)) { $0.cpuBusyRatio = ratio }
      var policy = LearnerAdapter(try make(.spotHedge))
      return policy.decide(sample.observation).steps.compactMap {
        if case .addLearner(_, let placement) = $0 { placement.market } else { nil }
      }
    }
    #expect(try markets(leader: 0.1) == [.onDemand, .onDemand, .spot, .spot, .spot])
    #expect(try markets(leader: 0.9) == [.spot, .spot])
    for index in sample.offers.indices { sample.offers[index].rejectedAt = sample.observation.at }
    #expect(try markets(leader: 0.9) == [.onDemand, .onDemand])
  }

  @Test("A secretary is hired only if it would have work")
  func secretaries() throws {
    for (writes, isFedByLeader, count) in [(200.0, false, 1), (200, true, 0), (20, false, 0)] {
      var sample = Sample()
      for _ in 0..<3 { sample.add(.observer, at: 0) }
      (sample.writes, sample.leaderFeedsObservers) = ([writes, 0, 0], isFedByLeader)
      sample.change(NodeID(0)) { ($0.readsPerSecond, $0.egressBusyRatio) = (900, 1) }
      var policy = try make(.targetTracking)
      let hire = Action.hire(.secretary, group: Sample.shard, at: Sample.placement(0))
      #expect(policy.decide(sample.observation).steps.count { $0 == hire } == count)
    }
  }

  @Test("Voters change markets only while the leader has spare capacity", arguments: [0.5, 1])
  func migration(busy: Double) throws {
    var (sample, policy) = (Sample(), try make(.targetTracking, #"{"voters":"spot"}"#))
    sample.busy(busy) { $0.id == NodeID(0) }
    #expect(policy.decide(sample.observation).isEmpty == (busy == 1))
  }
}
