import Raft
import RaftBase
import RaftPolicies
import Testing

struct VoterCountTests {
  static let keepers = [ShippedPolicy.fixed(.init())] + TunablePolicy.allCases.map { .tunable($0, PolicyParameters()) }

  @Test("A missing voter is added where the spec has it", arguments: keepers, [[0, 1, 2], [0, 0, 0], [0, 1, 0]])
  func restores(shipped: ShippedPolicy, sites: [Int]) {
    var sample = Sample(voters: sites.dropLast())
    sample.limits.newGroupSites = sites.map { Sample.sites[$0] }
    var policy = shipped.makePolicy()
    let proposals = policy.decide(sample.observation)
    #expect(proposals.steps == [.addVoter(group: Sample.shard, at: Sample.placement(sites[2], .onDemand))])
    #expect(ActionRules().decide(proposals, in: sample.observation).map(\.verdict) == [.allowed])
    sample.isChangePending = true
    #expect(policy.decide(sample.observation).isEmpty)
  }

  @Test("A voter that was lost before any observation showed it is replaced", arguments: keepers)
  func neverSeen(shipped: ShippedPolicy) {
    var sample = Sample()
    sample.nodes.removeLast()
    var policy = shipped.makePolicy()
    let (steps, pool) = (policy.decide(sample.observation).steps, Sample.placement(2, .onDemand))
    #expect(steps == [.replaceVoter(NodeID(2), at: pool)] || steps == [.addVoter(group: Sample.shard, at: pool)])
  }

  @Test("A pool that takes no voters takes learners, which cannot be promoted")
  func spotLearners() {
    var sample = Sample()
    for (index, offer) in sample.offers.enumerated() {
      sample.offers[index].takesVoters = offer.placement.market != .spot
    }
    let actions = [
      Action.addLearner(group: Sample.shard, at: Sample.placement(1)), .promote(sample.add(.learner, at: 1)),
    ]
    let decisions = ActionRules().decide(actions.map { ProposedAction($0, because: "") }, in: sample.observation)
    #expect(decisions.map(\.verdict) == [.allowed, .skipped(.notForVoters)])
  }
}
