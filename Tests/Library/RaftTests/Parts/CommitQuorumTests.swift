import Testing

@testable import Raft

@Suite("A commit quorum other than a majority") struct CommitQuorumTests {
  private static let two = CommitQuorum(voters: 2)!

  @Test func electionQuorumsMeetAllOthers() {
    for count in 1...12 {
      for quorum in (2...13).compactMap({ CommitQuorum(voters: $0) }) + [.majority] {
        let (commit, election) = (quorum.size(.commit, of: count), quorum.size(.election, of: count))
        #expect(commit + election > count && 2 * election > count && max(commit, election) <= count)
      }
    }
    #expect(Self.two.size(.election, of: 5) == 4 && CommitQuorum(voters: 1) == nil && CommitQuorum("0") == nil)
  }

  @Test func twoOfFiveCommitAndFourElect() throws {
    var group = TestGroup(voters: 5, commitQuorum: Self.two)
    group.elect(0)
    for slot in 2..<5 { group.crash(slot) }
    let position = try group.propose(0, [1])
    group.run(for: .seconds(10))
    #expect(group.leaders == [0] && group[0].commitIndex == position.index)
    group.crash(0)
    for slot in 2..<4 { group.restart(slot) }
    group.run(for: .seconds(10))
    #expect(group.leaders.isEmpty)
    group.restart(4)
    group.run(for: .seconds(10))
    #expect(group.leaders == [1] && group.commands(4) == [[1]] && group.violations.isEmpty)
  }

  @Test func everyChangeOfVotersOrOfTheQuorumIsJoint() throws {
    let plain = Configuration(voters: (0..<5).map(n))
    var change = ConfigurationChange([])
    change.commitQuorum = Self.two
    let joint = try plain.applying(change)
    #expect(joint.isJoint && joint.outgoingCommitQuorum == .majority && joint.leavesAutomatically)
    let flexible = try joint.applying(.leaveJoint)
    #expect(flexible == Configuration(voters: plain.voters, witnesses: [], commitQuorum: Self.two))
    #expect(try flexible.applying(ConfigurationChange([.addVoter(n(5))])).isJoint)
    #expect(try !flexible.applying(ConfigurationChange([.addLearner(n(5))])).isJoint)
  }

  @Test func theToleranceFollowsTheElectionQuorum() {
    let group = Configuration(voters: (0..<5).map(n), witnesses: [], commitQuorum: Self.two)
    func figures(leader: Int) -> [Int?] {
      (0...4).map { down in FaultTolerance(group, leader: n(leader)) { $0.slot < down ? .absent : .effective }.failures
      }
    }
    #expect(figures(leader: 4) == [1, 0, 0, 0, nil])
    #expect(figures(leader: 0) == [1, 0, nil, nil, nil])
  }
}
