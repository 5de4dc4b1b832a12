import RaftFuzzing
import Testing

@Suite struct LivenessTests {
  @Test func aNodeThatALaterLeaderAddsAgainIsRestarted() throws {
    let outcome = try FuzzRun.make(FuzzPlan.draw(seed: 991_671, profile: .readLeases)).execute()
    #expect(outcome.failure == nil)
  }

  @Test func noVoterIsRemovedWhileTheQuorumWouldNeedOneThatHasJustStalled() throws {
    #expect(try FuzzRun.make(FuzzPlan.draw(seed: 89_063, profile: .standard)).execute().failure == nil)
  }

  @Test func aStalledLeaderLetsItsSuccessorCatchUp() throws {
    let outcome = try FuzzRun.make(FuzzPlan.draw(seed: 98_021_639, profile: .standard)).execute()
    #expect(outcome.failure == nil && outcome.coverage.count(of: .storageHandovers) > 1)
  }

  @Test("Keys are moved although servers are dead, stalled or name a dead leader", arguments: [54_041, 59_801])
  func keyMove(seed: UInt64) throws {
    let outcome = try FuzzRun.make(FuzzPlan.draw(seed: seed, profile: .standard)).execute()
    #expect(outcome.failure == nil && outcome.coverage.count(of: .keysMoved) > 0)
  }
}
