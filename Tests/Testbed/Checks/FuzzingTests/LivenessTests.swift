import RaftFuzzing
import Testing

@Suite struct FormerMemberTests {
  @Test func aNodeThatALaterLeaderAddsAgainIsRestarted() throws {
    let outcome = try FuzzRun.make(FuzzPlan.draw(seed: 991_671, profile: .readLeases)).execute()
    #expect(outcome.failure == nil)
  }
}
