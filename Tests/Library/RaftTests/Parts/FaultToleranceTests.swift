import Testing

@testable import Raft

@Suite struct FaultToleranceTests {
  private static let nodes = (0..<5).map { NodeID($0) }
  private let configuration = Configuration(voters: Self.nodes)
  private var monitor = VoterMonitor(settings: Settings(), at: .zero)
  private var now = Instant.zero
  private var term = Term(1)

  private var figure: FaultTolerance { monitor.tolerance(of: configuration) { _ in .effective } }

  /// Four views a second of a log that grows by one entry in each. `match` gives a voter's index, or nil if it is silent.
  private mutating func observe(seconds: Double, match: (_ node: Int, _ end: Int) -> Int? = { $1 }) {
    for _ in 0..<Int(seconds * 4) {
      now = now + .milliseconds(250)
      let end = Int(now.seconds * 4) + 100
      let members = Self.nodes.map { node in
        let index = match(node.slot, end)
        return GroupView.Member(node: node, match: LogIndex(UInt64(index ?? 0)), isActive: index != nil)
      }
      let view = GroupView(
        leader: NodeID(0), term: term, configuration: configuration, lastIndex: LogIndex(UInt64(end)), members: members)
      monitor.record(view, at: now)
    }
  }

  @Test mutating func aVoterThatRepliesWithoutStoringDoesNotCount() {
    observe(seconds: 1.5) { $0 == 4 ? 100 : $1 }
    #expect(figure.failures == 2)
    observe(seconds: 1.5) { $0 == 4 ? 100 : $1 }
    #expect(figure.failures == 1 && figure.ineffective == [NodeID(4)])
    observe(seconds: 0.25)
    #expect(figure.failures == 2)
  }

  @Test(arguments: [(4, 2), (16, 1)]) mutating func aSteadyLagCountsOnlyWithinTheAllowance(views: Int, expected: Int) {
    observe(seconds: 3) { $0 == 4 ? $1 - views : $1 }
    for _ in 0..<60 {
      observe(seconds: 0.25) { $0 == 4 ? $1 - views : $1 }
      #expect(figure.failures == expected)
    }
  }

  @Test mutating func aNewLeaderBlamesNobodyBeforeItCouldHaveHeard() {
    observe(seconds: 3)
    term = Term(2)
    observe(seconds: 0.5) { $0 > 2 ? nil : $1 }
    #expect(figure.failures == 2)
    observe(seconds: 1) { $0 > 2 ? nil : $1 }
    #expect(figure.failures == 0)
  }

  @Test mutating func verdictsOutlastAnElectionButNotALostQuorum() {
    observe(seconds: 3)
    observe(seconds: 4) { $0 > 0 ? nil : $1 }
    #expect(figure.failures == 2)
    observe(seconds: 3) { $0 > 0 ? nil : $1 }
    #expect(figure.failures == nil && figure.ineffective == Self.nodes)
    #expect(
      monitor.tolerance(of: configuration) { $0.slot < 2 ? .effective : .absent }.ineffective == Array(Self.nodes[2...])
    )
  }

  @Test mutating func aRestartedVoterCountsOnceItHasCaughtUp() {
    observe(seconds: 3)
    monitor.recordAbsence(of: NodeID(4))
    observe(seconds: 1) { $0 == 4 ? 100 : $1 }
    #expect(figure.failures == 1)
    observe(seconds: 0.25)
    #expect(figure.failures == 2)
  }

  @Test(arguments: [(true, 0), (false, nil)] as [(Bool, Int?)])
  mutating func aQuorumOfSlowVotersStillCommits(advances: Bool, expected: Int?) {
    observe(seconds: 1)
    observe(seconds: 6) { $0 < 2 ? $1 : advances ? 104 + ($1 - 104) / 4 : 104 }
    #expect(figure.failures == expected)
  }

  @Test(arguments: [(1, 2), (3, 1), (4, 0), (5, nil)] as [(Int, Int?)])
  func aVoterThatCanLeadMustRemain(fullDisks: Int, expected: Int?) {
    #expect(FaultTolerance(configuration) { $0.slot < fullDisks ? .followerOnly : .effective }.failures == expected)
  }

  @Test func theWeakerHalfOfAJointConfigurationDecides() throws {
    let joint = try Configuration(voters: Array(Self.nodes[..<3]), learners: [NodeID(3)])
      .applying(ConfigurationChange([.addVoter(NodeID(3)), .remove(NodeID(2))]))
    try #require(joint.isJoint)
    #expect(FaultTolerance(joint) { _ in .effective }.failures == 1)
    #expect(FaultTolerance(joint) { $0 == NodeID(2) ? .absent : .effective }.failures == 0)
    #expect(FaultTolerance(joint) { [0, 3].contains($0.slot) ? .effective : .absent }.failures == nil)
  }
}
