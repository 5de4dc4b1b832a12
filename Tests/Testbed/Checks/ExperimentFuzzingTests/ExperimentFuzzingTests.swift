import RaftExperiment
import TestSupport
import Testing

@testable import RaftExperimentFuzzing

@Suite struct ExperimentFuzzingTests {
  @Test func aDraftIsNestedYAML() {
    let draft: SpecDraft = ["a.b": "1", "list[0].x": "2", "a.c.d": "[3]", "list[2]": "{y: 4}", "list[0].z": "5"]
    #expect(draft.yaml == "a: {b: 1, c: {d: [3]}}\nlist: [{x: 2, z: 5}, {y: 4}]\n")
    #expect(draft.applying(["a": "none", "list[0].x": "6"]).yaml == "a: none\nlist: [{x: 6, z: 5}, {y: 4}]\n")
    #expect(draft.applying(["a": "none", "list": "[]"]).options == "--set 'a=none' --set 'list=[]'")
  }

  /// The cheapest secretary is at the leader's site, where it saves the fewest copies.
  @Test(arguments: ["budget", "predictive"])
  func aSecretaryThatSufficesIsNotJoinedByACheaperOne(policy: String) {
    let draft: SpecDraft = [
      "name": "settling", "seed": "132", "duration": "10s", "warmup": "5s", "system": "geo-raft",
      "sites": "[eu-west-1, ap-northeast-1, us-east-2]", "group.voters.eu-west-1": "1", "policy.name": policy,
      "policy.epoch": "5s", "workload[0].rate": "5/s",
    ]
    #expect(ExperimentProperty.settling.result(of: Trial(draft, mutant: nil)) == .success(true))
  }

  @Test func specsAreValidAndVaried() throws {
    let drafts = (1...200).map { SpecGenerator.draft(seed: $0) }
    for draft in drafts { _ = try SpecLoader.parse(draft.yaml) }
    let counts = ["system", "policy.name", "clients.read_from", "resources"].map { key in
      Set(drafts.compactMap { $0[key] }).count
    }
    #expect(counts == [4, 13, 4, 5])
    #expect(drafts[6] == SpecGenerator.draft(seed: 7))
  }

  @Test func aFailureShrinksToASmallSpecThatFailsOnlyWithTheBug() throws {
    let report = ExperimentCampaign(seeds: 1...50, mutant: .hiddenSessionCap).run(shouldStop: { !$0.failures.isEmpty })
    var failure = try #require(report.failures.first)
    let before = failure.draft.settings.count
    failure.shrink()
    #expect(failure.draft.settings.count < before)
    _ = try SpecLoader.parse(failure.yaml)
    #expect(failure.property.result(of: Trial(failure.draft, mutant: .hiddenSessionCap)) == .failure(failure.violation))
    #expect(failure.property.result(of: Trial(failure.draft, mutant: nil)) == .success(true))
  }

  @Test func theNumberOfThreadsChangesNothing() {
    let seeds: ClosedRange<UInt64> = TestEffort.choose(short: 2...4, full: 1...4)
    let (one, two) = (ExperimentCampaign(seeds: seeds).run(), ExperimentCampaign(seeds: seeds, jobs: 2).run())
    #expect(one.seeds == seeds.count && one.failures.isEmpty && one.held == two.held && one.runs == two.runs)
  }

  @Test(
    arguments: TestEffort.sample(
      [
        (10_649, .noHarm), (11_341, .noHarm), (11_417, .noHarm), (11_682, .noSilentSetting), (11_946, .noHarm),
        (20_147, .noSilentSetting),
      ] as [(UInt64, ExperimentProperty)], every: 3))
  func seedsThatOnceFailed(seed: UInt64, property: ExperimentProperty) throws {
    // They failed without these options.
    let options = ["group.read_leases", "fleet.read_index", "group.relay.followers"]
    let draft = SpecDraft(
      SpecGenerator.draft(seed: seed, withOperations: false).settings.filter { !options.contains($0.key) })
    _ = try property.result(of: Trial(draft, mutant: nil)).get()
  }

  @Test(arguments: 1...40 as ClosedRange<UInt64>) func aVoluntaryStepDoesNoHarm(seed: UInt64) {
    let trial = Trial(SpecGenerator.draft(seed: seed), mutant: nil)
    #expect(ExperimentProperty.harmlessSteps.result(of: trial) == .success(true))
  }

  @Test(arguments: 1...8 as ClosedRange<UInt64>) func goodputReturns(seed: UInt64) {
    let trial = Trial(SpecGenerator.draft(seed: seed), mutant: nil)
    #expect(ExperimentProperty.goodputReturns.result(of: trial) == .success(true))
  }
}
