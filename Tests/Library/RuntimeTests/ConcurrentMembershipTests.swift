import Raft
import RaftExperiment
import RaftWire
import Testing

@testable import RaftKeyValueNode
@testable import RaftRuntime

/// Uncoordinated membership changes by several administrators.
@Suite(.serialized) struct ConcurrentMembershipTests {
  @Test func theLeaderRejectsAChangeForAnotherConfiguration() async throws {
    let group = try await TestGroup.voters(3)
    let seen = Configuration(voters: [NodeID(1), NodeID(2), NodeID(3)])
    let current = try await group.administered(by: NodeID(1)).remove(NodeID(3)).configuration
    let change = ConfigurationChange([.remove(NodeID(2))])
    #expect(try await group.ask(.change(change, expecting: seen), of: group.leader()) == .refused(.busy))
    try await eventually("the change is rejected in the expected configuration too") {
      let answer = try await group.ask(.change(change, expecting: current), of: group.leader())
      return if case .proposed = answer { true } else { false }
    }
    await group.stopAll()
  }

  @Test func oneSpareReplacesOnlyOneVoter() async throws {
    let group = try await TestGroup.voters(3)
    let spare = KnownNode(node: NodeID(4), address: try await group.start(NodeID(4), .voter, creates: true).address)
    // Neither command can finish before the spare is back.
    await group.stop(NodeID(4))
    let commands = try [NodeID(2), NodeID(3)].map { old in
      let administered = try group.administered(by: NodeID(1))
      return Task { try await administered.replace(old, with: spare) }
    }
    try await eventually("the spare is not added") {
      try await group.status(of: NodeID(1)).configuration?.learners == [NodeID(4)]
    }
    try await group.start(NodeID(4), .voter)
    var successes = 0
    for command in commands { if case .success = await command.result { successes += 1 } }
    let voters = try #require(await group.administered(by: NodeID(1)).roster().configuration).voters
    #expect(successes == 1 && voters.count == 3 && voters.contains(NodeID(4)))
    await group.stopAll()
  }

  @Test func onlyOneOfTwoRemovalsTakesEffect() async throws {
    let group = try await TestGroup.voters(3)
    let commands = try [NodeID(2), NodeID(3)].map { node in
      let administered = try group.administered(by: NodeID(1))
      return Task { try await administered.remove(node, minimumVoters: 2) }
    }
    var problems: [GroupProblem?] = []
    for command in commands {
      if case .failure(let error) = await command.result { problems.append(error as? GroupProblem) }
    }
    let voters = try #require(await group.administered(by: NodeID(1)).roster().configuration).voters
    try #require(voters.count == 2)
    #expect(problems == [.membership(.tooFewVoters(voters[1], left: 1, intended: 2))])
    await group.stopAll()
  }

  @Test func aRollbackRemovesNoVoter() async throws {
    let group = try await TestGroup.voters(3)
    await #expect(throws: GroupProblem.membership(.tooFewVoters(NodeID(3), left: 2, intended: 3))) {
      try await group.administered(by: NodeID(1)).reach(.remove(NodeID(3)), floor: .allVoters)
    }
    await group.stopAll()
  }
}
