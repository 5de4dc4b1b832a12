import Raft
import Testing

@Suite("Concurrent membership procedures") struct VoterFloorTests {
  private static let start = Configuration(voters: [n(1), n(2), n(3)], learners: [n(4)])
  /// Goals, and the voters that each leaves when it runs alone.
  private static let goals: [(goal: MembershipGoal, voters: Int)] = [
    (.remove(n(2)), 2), (.remove(n(3)), 2), (.remove(n(4)), 3), (.demote(n(2)), 2), (.demote(n(3)), 2),
    (.demote(n(4)), 3),
    (.replace(n(2), with: n(4)), 3), (.replace(n(3), with: n(4)), 3), (.replace(n(2), with: n(5)), 3),
    (.replace(n(3), with: n(5)), 3),
    (.promote(n(4)), 4), (.addVoter(n(5)), 4), (.addLearner(n(5)), 3),
  ]

  private func view(_ configuration: Configuration) -> GroupView {
    let members = configuration.members.map { GroupView.Member(node: $0, match: .zero, isActive: true) }
    var view = GroupView(leader: n(1), term: Term(1), configuration: configuration, lastIndex: .zero, members: members)
    for node in configuration.members {
      view.reports[node] = GroupView.Report(configuration: configuration, appliedIndex: .zero, isFitToLead: true)
    }
    return view
  }

  /// The configurations after every interleaving of four steps of two procedures that both saw `start`.
  private func outcomes(_ goals: MembershipGoal..., floor: VoterFloor) throws -> [Configuration] {
    try (0..<16).map { schedule in
      var configuration = Self.start
      var procedures = goals.map {
        MembershipProcedure($0, settings: Settings(), timeout: nil, floor: floor, at: .zero)
      }
      for index in 0...1 { _ = procedures[index].nextStep(view(configuration), at: .zero) }
      for turn in 0..<4 {
        let step = procedures[schedule >> turn & 1].nextStep(view(configuration), at: .zero)
        guard case .propose(let change) = step else { continue }
        configuration = try configuration.applying(change)
        if configuration.isJoint { configuration = try configuration.applying(.leaveJoint) }
      }
      return configuration
    }
  }

  @Test("No pair of goals leaves fewer voters than either intended")
  func pairs() throws {
    for first in Self.goals {
      #expect(first.goal.intendedVoterCount(from: Self.start) == first.voters)
      for second in Self.goals {
        let fewest = try outcomes(first.goal, second.goal, floor: .intended).map(\.voters.count).min()
        #expect(try #require(fewest) >= min(first.voters, second.voters), "\(first.goal) and \(second.goal)")
      }
    }
  }

  @Test("Independent replacements both succeed, and without a floor removals add up")
  func compatible() throws {
    #expect(
      try outcomes(.replace(n(2), with: n(4)), .replace(n(3), with: n(5)), floor: .intended).contains {
        $0.voters == [n(1), n(4), n(5)]
      })
    #expect(try outcomes(.remove(n(2)), .remove(n(3)), floor: .unchecked).contains { $0.voters == [n(1)] })
  }

  @Test(arguments: [(4, 3), (3, 3), (2, 1)])
  func anInterruptedReplacementIsFinishedIfThatCostsNoTolerance(voters: Int, intended: Int) {
    let configuration = Configuration(voters: (0..<voters).map(n))
    #expect(MembershipGoal.replace(n(0), with: n(1)).intendedVoterCount(from: configuration) == intended)
  }
}
