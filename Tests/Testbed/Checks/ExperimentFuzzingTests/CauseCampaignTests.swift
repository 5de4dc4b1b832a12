import Testing

@testable import RaftExperimentFuzzing

@Suite struct CauseCampaignTests {
  @Test func plantedCausesAreNamedAmongDecoys() {
    let campaign = CauseCampaign.run(seeds: 1...6, jobs: 1)
    #expect(campaign.holds, "\(campaign.trials.map(\.verdict))")
    #expect(campaign.trials.contains { $0.decoys.kept > 1 })
  }

  @Test func missesAndSkippedSeedsAreLimited() {
    var trial = CauseTrial(seed: 1)
    func trials(_ count: Int, _ verdict: CauseTrial.Verdict) -> [CauseTrial] {
      trial.verdict = verdict
      return Array(repeating: trial, count: count)
    }
    #expect(CauseCampaign(trials: trials(95, .named) + trials(5, .missed(""))).holds)
    #expect(!CauseCampaign(trials: trials(94, .named) + trials(6, .missed("")) + trials(50, .noEffect)).holds)
    #expect(!CauseCampaign(trials: trials(10, .named) + trials(11, .noEffect)).holds)
  }
}
