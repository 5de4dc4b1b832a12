import Raft
import RaftNodeHarness
import Testing

@testable import RaftProcessWorlds

@Suite struct AdaptedGroupTests {
  private static let hosts = ["a": NodeID(0), "b": NodeID(1), "c": NodeID(2)]
  private var group = AdaptedGroup(Configuration(voters: [NodeID(0), NodeID(1)]), timeout: .seconds(1))

  @discardableResult
  private mutating func say(
    _ host: String, _ role: String, term: Int, index: Int = 9, learners: [String] = [], at now: Instant = .zero
  ) throws
    -> [NodeReport]
  {
    let line =
      #"{"role": "\#(role)", "term": \#(term), "index": \#(index), "voters": ["b", "a"], "learners": \#(learners)}"#
    return group.record(
      try MemberStatus(AdapterMessage(line), hosts: Self.hosts, after: nil, at: now), of: Self.hosts[host]!)
  }

  @Test mutating func aNewLeaderWithAnOldConfigurationUndoesNothing() throws {
    group.recordProposal(.addLearner(NodeID(2)), at: .zero)
    try say("a", "leader", term: 1)
    #expect(group.configuration.learners.isEmpty)
    try say("a", "leader", term: 1, learners: ["c"])
    try say("b", "leader", term: 2)
    let reports = try say("b", "leader", term: 2, learners: ["c"])
    #expect(group.configuration.learners == [NodeID(2)])
    #expect(reports == [.configuration(group.configuration, index: LogIndex(9), at: .zero)])
  }

  @Test mutating func aMemberIsActiveOnlyWhileItFollowsInTheLeadersTerm() throws {
    try say("a", "leader", term: 2)
    var seen: [Bool?] = []
    for (role, term, second) in [("follower", 1, 0), ("candidate", 2, 0), ("follower", 2, 0), ("follower", 2, 2)] {
      try say("b", role, term: term)
      seen.append(group.view(from: NodeID(0), at: .zero + .seconds(Int64(second))) { _ in true }?.members[1].isActive)
    }
    #expect(seen == [false, false, true, false])
  }

  @Test mutating func aFollowerThatStaysBehindIsInactive() throws {
    var seen: [Bool?] = []
    for (step, (leaders, own)) in [(9, 9), (9, 9), (20, 9), (30, 10)].enumerated() {
      let now = Instant.zero + .seconds(Int64(2 * step))
      try say("a", "leader", term: 2, index: leaders, at: now)
      try say("b", "follower", term: 2, index: own, at: now)
      seen.append(group.view(from: NodeID(0), at: now) { _ in true }?.members[1].isActive)
    }
    #expect(seen == [true, true, false, true])
  }

  @Test mutating func aRemovalWithoutEffectDoesNotExcuseALaterExit() {
    group.recordProposal(.remove(NodeID(1)), at: .zero)
    let isExcused = [1, 60].map { group.isLeaving(NodeID(1), at: .zero + .seconds($0)) }
    #expect(isExcused == [true, false])
  }

  @Test mutating func aMemberCatchesUpOnceAndAMissedCandidacyCounts() throws {
    let elected = try say("a", "leader", term: 2)
    #expect(elected.first == .campaign(.election, term: Term(2), at: .zero))
    let caughtUp = try [3, 9, 10].map {
      try say("b", "follower", term: 2, index: $0).contains(.caughtUp(bytesReceived: 0, at: .zero))
    }
    #expect(caughtUp == [false, true, false])
  }

  @Test(arguments: [
    #"{"role": "boss"}"#, #"{"role": "leader", "term": -1, "index": 0}"#, #"{"role": "waiting", "voters": ["d"]}"#,
    "[]",
  ])
  func aMalformedStatusIsAFault(line: String) {
    #expect(throws: AdapterFault.self) {
      try MemberStatus(AdapterMessage(line), hosts: Self.hosts, after: nil, at: .zero)
    }
  }
}
