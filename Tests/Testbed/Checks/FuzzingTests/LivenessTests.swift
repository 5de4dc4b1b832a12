import Testing

@testable import RaftFuzzing

@Suite struct LivenessTests {
  /// The profile in which these seeds have their plans.
  private static let withoutPriorities = {
    var profile = FuzzProfile.standard
    profile.features.remove(.priorities)
    return profile
  }()

  @Test func aNodeThatALaterLeaderAddsAgainIsRestarted() throws {
    let outcome = try FuzzRun.make(FuzzPlan.draw(seed: 991_671, profile: .readLeases)).execute()
    #expect(outcome.failure == nil)
  }

  @Test func noVoterIsRemovedWhileTheQuorumWouldNeedOneThatHasJustStalled() throws {
    #expect(try FuzzRun.make(FuzzPlan.draw(seed: 89_063, profile: Self.withoutPriorities)).execute().failure == nil)
  }

  @Test func aStalledLeaderLetsItsSuccessorCatchUp() throws {
    let outcome = try FuzzRun.make(FuzzPlan.draw(seed: 98_021_639, profile: Self.withoutPriorities)).execute()
    #expect(outcome.failure == nil && outcome.coverage.count(of: .storageHandovers) > 1)
  }

  @Test func witnessesBehindAFailedBranchOfARelayTreeAreReached() throws {
    #expect(try FuzzRun.make(FuzzPlan.draw(seed: 7_004_969, profile: .standard)).execute().failure == nil)
  }

  @Test func aDeposedLeaderIsNotTerminatedIfTheNewestConfigurationNeedsIt() throws {
    #expect(try FuzzRun.make(FuzzPlan.draw(seed: 30_012_710, profile: .standard)).execute().failure == nil)
  }

  @Test func aVoterBehindAStalledBranchThatCannotReachItIsServed() throws {
    #expect(try FuzzRun.make(FuzzPlan.draw(seed: 30_032_846, profile: .standard)).execute().failure == nil)
  }

  @Test func keysAreMovedByABusyLeaderAmongDeadServers() throws {
    #expect(try FuzzRun.make(FuzzPlan.draw(seed: 30_036_150, profile: .standard)).execute().failure == nil)
  }

  @Test func aMemberThatOnlyADeposedLeaderLacksIsNotSwitchedOff() throws {
    #expect(try FuzzRun.make(FuzzPlan.draw(seed: 40_047_077, profile: .standard)).execute().failure == nil)
  }

  @Test func aDeposedLeaderDoesNotCountAsACopyOfEveryWrite() throws {
    #expect(try FuzzRun.make(FuzzPlan.draw(seed: 58_391, profile: .standard)).execute().failure == nil)
  }

  @Test("Keys are moved although servers are dead, stalled or name a dead leader", arguments: [54_041, 59_801])
  func keyMove(seed: UInt64) throws {
    let outcome = try FuzzRun.make(FuzzPlan.draw(seed: seed, profile: Self.withoutPriorities)).execute()
    #expect(outcome.failure == nil && outcome.coverage.count(of: .keysMoved) > 0)
  }
}
