import Raft
import RaftBase
import RaftPolicies
import Testing

/// What all sizing policies have in common, since they share one demand model.
struct ReadDemandTests {
  static let sizing = ShippedPolicy.all.filter { !["static", "follow-load", "multi-raft"].contains($0.name) }

  /// The change in observers or learners at each of four epochs with the same measurements.
  private func changes(
    _ shipped: ShippedPolicy, _ sample: Sample, members: Bool = true, observers: Bool = true,
    adjust: (inout Observation) -> Void = { _ in }
  ) -> [Int] {
    var policy = sample.system == .raft ? LearnerAdapter(shipped.makePolicy()) : shipped.makePolicy()
    var sample = sample
    return (0..<4).map { epoch in
      sample.epoch = epoch
      var observation = sample.observation
      (observation.membersServeReads, observation.observersServeReads) = (members, observers)
      adjust(&observation)
      return policy.decide(observation).steps.reduce(0) { sum, action in
        switch action {
        case .hire(.observer, _, _), .addLearner: sum + 1
        case .dismiss, .removeLearner: sum - 1
        default: sum
        }
      }
    }
  }

  private func serve(_ reads: Double, at ratio: Double, by node: NodeID, in sample: inout Sample) {
    sample.change(node) { ($0.readsPerSecond, $0.egressBusyRatio) = (reads, ratio) }
  }

  @Test("Voters that get no reads are not capacity", arguments: sizing)
  func idleVoters(policy: ShippedPolicy) {
    var sample = Sample(voters: [0, 0, 0])
    sample.reads = [1_000, 0, 0]
    serve(1_000, at: 1, by: sample.add(.observer, at: 0), in: &sample)
    #expect(changes(policy, sample, members: false).allSatisfy { $0 > 0 })
  }

  @Test("A leader that is overloaded by remote reads gets only replicas that clients would use", arguments: sizing)
  func remoteReads(policy: ShippedPolicy) {
    var sample = Sample()
    sample.reads = [0, 450, 450]
    serve(900, at: 0.9, by: NodeID(0), in: &sample)
    #expect(changes(policy, sample, members: false)[0] >= 2)
    #expect(changes(policy, sample, members: false, observers: false) == [0, 0, 0, 0])
    sample.system = .raft
    #expect(changes(policy, sample, members: false) == [0, 0, 0, 0])
  }

  @Test("A server that is busy with small batches needs no help", arguments: sizing, [true, false])
  func batching(policy: ShippedPolicy, members: Bool) {
    var sample = Sample()
    sample.reads = [20_000, 0, 0]
    sample.change(NodeID(0)) { ($0.readsPerSecond, $0.cpuBusyRatio) = (20_000, 0.96) }
    #expect(changes(policy, sample, members: members)[0] > 0)
    sample.change(NodeID(0)) { $0.cpuSlackRatio = 0.92 }
    #expect(changes(policy, sample, members: members) == [0, 0, 0, 0])
  }

  @Test("A leader that is saturated by writes gets no replica to feed", arguments: sizing, [true, false])
  func writes(policy: ShippedPolicy, members: Bool) {
    var sample = Sample()
    (sample.reads, sample.writes) = ([200, 0, 0], [400, 0, 0])
    serve(200, at: 1, by: NodeID(0), in: &sample)
    #expect(changes(policy, sample, members: members) == [0, 0, 0, 0])
  }

  @Test(
    "A busy leader limits the learners, unless followers relay and can afford four copies",
    arguments: [(true, 0.1, 1), (true, 0.8, 0), (false, 0.1, 0)])
  func relays(followersRelay: Bool, leaderEgress: Double, hires: Int) {
    var sample = Sample()
    (sample.system, sample.reads, sample.writes) = (.raft, [0, 900, 0], [400, 0, 0])
    sample.change(NodeID(0)) { ($0.cpuBusyRatio, $0.egressBusyRatio) = (0.8, leaderEgress) }
    serve(900, at: 0.9, by: NodeID(1), in: &sample)
    var observation = sample.observation
    observation.membersServeReads = true
    var policy = LearnerAdapter(ReactivePolicy(), followersRelay: followersRelay)
    #expect(policy.decide(observation).count == hires)
  }

  @Test("A follower that is busy feeding others does not make reads look expensive elsewhere", arguments: sizing)
  func feeding(policy: ShippedPolicy) {
    var sample = Sample()
    sample.reads = [0, 1, 4]
    serve(1, at: 0.25, by: NodeID(1), in: &sample)
    serve(4, at: 0.03, by: NodeID(2), in: &sample)
    #expect(changes(policy, sample) == [0, 0, 0, 0])
  }

  @Test("The only replica of a site stays, unless the leader is there", arguments: sizing, [0, 1])
  func lastObserver(policy: ShippedPolicy, site: Int) {
    var sample = Sample()
    sample.reads[site] = 100
    serve(100, at: 0.1, by: sample.add(.observer, at: site), in: &sample)
    #expect(changes(policy, sample, members: false).contains(-1) == (site == 0))
  }

  @Test("An observer stays if the voter's smaller NIC could not take its reads", arguments: sizing)
  func smallVoter(policy: ShippedPolicy) {
    var sample = Sample()
    sample.reads = [0, 1_000, 0]
    for (index, offer) in sample.offers.enumerated() {
      sample.offers[index].egressBytesPerSecond = offer.placement.market == .spot ? 1e7 : 1e6
    }
    serve(500, at: 0.5, by: NodeID(1), in: &sample)
    serve(500, at: 0.05, by: sample.add(.observer, at: 1), in: &sample)
    #expect(changes(policy, sample).allSatisfy { $0 >= 0 })
  }

  @Test(
    "All sites together get no more replicas than the leader can feed", arguments: sizing, [SystemKind.raft, .geoRaft])
  func feedLimit(policy: ShippedPolicy, system: SystemKind) {
    // A copy of the log takes 14 % of the leader, so six fit.
    var sample = Sample()
    (sample.system, sample.leaderFeedsObservers) = (system, system == .geoRaft)
    (sample.reads, sample.writes) = ([0, 9_000, 9_000], [140, 0, 0])
    serve(0, at: 0.7, by: NodeID(0), in: &sample)
    for site in [1, 1, 2] { sample.add(system == .raft ? .learner : .observer, at: site) }
    for node in sample.nodes.dropFirst() { serve(1_000, at: 1, by: node.id, in: &sample) }
    #expect(changes(policy, sample)[0] == 1)
  }

  @Test("A saturated leader loses observers, even if reads fail and one never catches up", arguments: sizing)
  func shedding(policy: ShippedPolicy) {
    var sample = Sample()
    (sample.reads, sample.writes, sample.leaderFeedsObservers) = ([0, 1_500, 0], [130, 0, 0], true)
    serve(0, at: 1, by: NodeID(0), in: &sample)
    for _ in 0..<8 { serve(100, at: 0.1, by: sample.add(.observer, at: 1), in: &sample) }
    sample.change(sample.add(.observer, at: 1)) { $0.isCatchingUp = true }
    let steps = changes(policy, sample, members: false) { $0.sites[1].reads.okPerSecond = 800 }
    #expect(steps.allSatisfy { $0 <= 0 } && steps.contains { $0 < 0 })
  }

  @Test("Reads that fail at idle replicas cause no scale-out", arguments: sizing)
  func failingElsewhere(policy: ShippedPolicy) {
    var sample = Sample()
    sample.reads = [0, 1_000, 0]
    serve(100, at: 0.2, by: NodeID(1), in: &sample)
    #expect(changes(policy, sample) { $0.sites[1].reads.okPerSecond = 100 } == [0, 0, 0, 0])
  }

  @Test("Small observers that take all of the leader's reads are hired together, or not at all", arguments: sizing)
  func firstObservers(policy: ShippedPolicy) {
    var sample = Sample(voters: [0, 0, 0])
    sample.reads = [900, 0, 0]
    for (index, offer) in sample.offers.enumerated() {
      sample.offers[index].egressBytesPerSecond = offer.placement.market == .spot ? 1e6 : 5e6
    }
    serve(900, at: 0.9, by: NodeID(0), in: &sample)
    #expect(changes(policy, sample, members: false) { $0.groups[0].stateBytes = 1 << 30 }[0] >= 5)
    guard ["budget", "peek", "predictive"].contains(policy.name) else { return }
    sample.budget.perEpoch = Money(microUSD: 320_000)
    #expect(changes(policy, sample, members: false) == [0, 0, 0, 0])
  }

  @Test("An outage is not a drop in load", arguments: sizing, [[], [1], [0, 2]] as [[UInt32]])
  func outage(policy: ShippedPolicy, silent: [UInt32]) {
    var sample = Sample()
    sample.add(.observer, at: 1)
    #expect(changes(policy, sample).contains(-1))
    // No leader, a site that is cut off, or a leader without a quorum.
    sample.leader = silent.isEmpty ? nil : NodeID(silent == [1] ? 0 : 1)
    for node in silent {
      sample.change(NodeID(node)) { $0.health = MemberHealth(isHealthy: true, lag: 0, lastContact: .seconds(1)) }
    }
    #expect(changes(policy, sample).allSatisfy { $0 >= 0 })
  }

  @Test(
    "A leader that is full of reads feeds only learners that relieve it, or that save failing reads", arguments: sizing)
  func readingLeader(policy: ShippedPolicy) {
    var sample = Sample()
    (sample.system, sample.reads, sample.writes) = (.raft, [700, 1_000, 0], [130, 0, 0])
    serve(700, at: 0.96, by: NodeID(0), in: &sample)
    serve(1_000, at: 1, by: NodeID(1), in: &sample)
    #expect(changes(policy, sample)[0] == 1)
    #expect(changes(policy, sample) { $0.sites[1].reads.offeredPerSecond = 1_300 }[0] >= 2)
  }

  @Test("A site needs no replica if the members that share its reads have spare capacity", arguments: sizing)
  func sharedRemoteReads(policy: ShippedPolicy) {
    var sample = Sample(voters: [0, 0, 0])
    sample.reads = [0, 1_200, 0]
    for node in sample.voters { serve(400, at: 0.4, by: node, in: &sample) }
    #expect(changes(policy, sample) == [0, 0, 0, 0])
  }
}
