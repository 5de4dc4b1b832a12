import Raft
import RaftBase
import Testing

@testable import RaftPolicies

/// Autopilot and follow-the-workload, with the numbers of their tests and defaults.
struct VoterSourceTests {
  private let consul = #""last_contact_seconds":0.2,"max_trailing_logs":250,"server_stabilization_seconds":10"#
  private let voter = NodeID(2)

  @Test(
    "A voter may lag by 250 entries and those in flight",
    arguments: [(250, 0.0, false), (251, 0, true), (700, 10_000, false)])
  func lagLimit(lag: Int, writes: Double, isReplaced: Bool) throws {
    var run = try TimedPolicy(.autopilot, every: 10, consul)
    run.sample.writes[0] = writes
    run.setLag(lag, of: voter)
    #expect(run.decisionsUntilAction() == (isReplaced ? 2 : nil))
  }

  @Test("Nothing is replaced for the lag of a majority, or in overload", arguments: [false, true])
  func commonCause(isOverloaded: Bool) throws {
    var run = try TimedPolicy(.autopilot, every: 10, consul)
    run.setLag(900, of: voter)
    if isOverloaded { run.sample.busy(1) { $0.id == NodeID(0) } } else { run.setLag(900, of: NodeID(1)) }
    #expect(run.decisionsUntilAction() == nil)
  }

  @Test("A successor votes after 10 s of health, before the old voter is removed", arguments: [false, true])
  func stabilization(successorCrashes: Bool) throws {
    var run = try TimedPolicy(.autopilot, every: 10, consul)
    run.sample.nodes.removeLast()
    let launch = try #require(run.decide().first)
    #expect(launch.action == .addLearner(group: Sample.shard, at: Sample.placement(2, .onDemand)))
    let successor = run.sample.add(.learner, at: 2, .onDemand)
    run.sample.change(successor) { $0.reason = launch.reason }
    for lag in [0, 251, 0] {
      run.setLag(lag, of: successor)
      #expect(run.decide().isEmpty)
    }
    if successorCrashes {
      run.sample.change(successor) { $0.state = .down }
      #expect(run.decide().steps == [.removeLearner(successor), launch.action])
    } else {
      #expect(run.decide().steps == [.promote(successor)])
      run.sample.voters.append(successor)
      #expect(run.decide().steps == [.removeVoter(voter)])
    }
  }

  @Test("A stable standby replaces a lost leader")
  func standby() throws {
    var run = try TimedPolicy(.autopilot, every: 10, consul)
    let standby = run.sample.add(.learner, at: 1, .onDemand)
    run.sample.change(standby) { $0.reason = VoterKeeper.standbyTag }
    run.setLag(0, of: standby)
    #expect(run.decide().isEmpty)
    run.sample.nodes.removeFirst()
    run.sample.leader = nil
    #expect(run.decide().steps == [.promote(standby)])
  }

  @Test("The nodes of a crashed zone are replaced in another")
  func crashedZone() throws {
    func pool(_ zone: String, _ market: Purchase) -> Placement {
      Placement(site: Sample.sites[2], zone: zone, instance: Sample.instance, market: market)
    }
    var run = try TimedPolicy(.autopilot, every: 10, #""unhealthy":"avoid","minimum":1"#)
    run.sample.offers = ["a", "b"].map { Offer(placement: pool($0, .onDemand), price: .microUSD(100_000)) }
    let observer = run.sample.add(.observer, at: 2, .onDemand)
    for node in [voter, observer] { run.sample.change(node) { ($0.placement.zone, $0.state) = ("a", .down) } }
    run.sample.change(voter) { $0.health = MemberHealth(isHealthy: false, lag: 9, lastContact: .seconds(5)) }
    let other = pool("b", .onDemand)
    #expect(
      run.decide().steps == [
        .dismiss(observer), .replaceVoter(voter, at: other), .hire(.observer, group: Sample.shard, at: other),
      ])
  }

  @Test("Leadership never moves to a lagging voter", arguments: [TunablePolicy.targetTracking, .followWorkload])
  func laggingHeir(policy: TunablePolicy) throws {
    var run = try TimedPolicy(policy, every: 10, #""unhealthy":"avoid""#)
    #expect(run.decide().isEmpty)
    (run.sample.leader, run.sample.writes) = (voter, [300, 0, 0])
    run.setLag(450, of: NodeID(0))
    #expect(run.decisionsUntilAction() == nil)
    run.setLag(20, of: NodeID(0))
    #expect(run.decide().steps == [.transferLeadership(group: Sample.shard, to: NodeID(0))])
  }

  @Test("CockroachDB's scores, from allocator_test.go")
  func scores() {
    let cases: [(ratio: Double, seconds: Double, expected: Double)] = [
      (1, 0.05, -10), (10_000, 0, -10), (10, 0.001, 3), (1_000, 0.001, 31), (10, 0.01, 37), (100, 0.01, 85),
      (10_000, 0.01, 181),
    ]
    for (ratio, seconds, expected) in cases {
      // That version of the test counts whole leases of two stores with 100 each, at a threshold of 0.05.
      let score = WorkloadFollower.score(ratio: ratio, roundTrip: TimeSpan(seconds: seconds))
      #expect(abs(200 * (score - 0.05) - expected) < 1)
    }
  }

  @Test(
    "At 50 ms, leadership follows 1.8 times the requests after 30 s",
    arguments: [
      (179.0, "", false), (180, "", true), (180, #""requests":"writes""#, false), (140, #""aggressiveness":2"#, true),
    ])
  func threshold(reads: Double, parameters: String, moves: Bool) throws {
    var run = try TimedPolicy(.followWorkload, every: 10, parameters)
    run.sample.reads = [100, 0, reads]
    #expect(run.decisionsUntilAction() == (moves ? 4 : nil))
    run.sample.leader = voter
    #expect(run.decisionsUntilAction() == nil)
  }

  @Test("Old requests decay, and a new leader forgets them", arguments: [(false, 85), (true, 4)])
  func decay(isNewLeader: Bool, decisions: Int) throws {
    var run = try TimedPolicy(.followWorkload, every: 10)
    run.sample.writes = [100, 0, 0]
    for _ in 0...180 { #expect(run.decide().isEmpty) }
    run.sample.writes = [0, 0, 100]
    if isNewLeader { run.sample.leader = NodeID(1) }
    // In the third window, 0.64 + 0.8 + 25 / 30 first exceeds 1.796 × (0.512 + 0.410 + 0.328).
    #expect(run.decisionsUntilAction() == decisions)
  }
}
