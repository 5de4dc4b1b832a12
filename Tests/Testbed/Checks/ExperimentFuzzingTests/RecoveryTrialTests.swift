import RaftExperiment
import Testing

@testable import RaftExperimentFuzzing

@Suite struct RecoveryTrialTests {
  @Test func scenariosAreValid() throws {
    for scenario in (1...200).map(RecoveryScenario.init) {
      for draft in [scenario.elastic(scale: 1), scenario.plain] { _ = try SpecLoader.parse(draft.yaml) }
    }
  }

  @Test(arguments: [("[1s, 2s]", true), ("[18s, 19s]", false)])
  func aSlowRecoveryFails(timeout: String, recovers: Bool) {
    let draft = RecoveryScenario(seed: 5).plain.applying(["group.election_timeout": timeout])
    switch RecoveryTrial.measure(draft, .leaderCrash).outcome {
    case .recovered(let seconds): #expect(recovers && seconds >= 1)
    case .failed(let reason): #expect(!recovers && reason.hasPrefix("latency is high"))
    case .lacksCapacity: Issue.record("the group has spare capacity")
    }
  }
}
