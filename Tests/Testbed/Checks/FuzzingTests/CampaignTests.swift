import Raft
import RaftStorage
import RaftStorageModel
import TestSupport
import Testing

@testable import RaftFuzzing
@testable import RaftSimulation

@Suite("Campaigns")
struct CampaignTests {
  @Test("A campaign's result does not depend on the number of threads")
  func threads() throws {
    let one = FuzzCampaign(seeds: 20...45, profile: .elections, jobs: 1).run()
    let two = FuzzCampaign(seeds: 20...45, profile: .elections, jobs: 2).run()
    #expect(one.seeds == 26 && two.seeds == 26)
    #expect(one.fingerprint == two.fingerprint && one.events == two.events && one.virtual == two.virtual)
    #expect(one.coverage == two.coverage)
  }

  @Test("A campaign ends on request, and at the largest seed")
  func ends() throws {
    let stopped = FuzzCampaign(seeds: 1...1_000_000, profile: .standard).run(shouldStop: { $0.seeds >= 16 })
    #expect(stopped.seeds == 16)
    let last = FuzzCampaign(seeds: (.max - 2)...(.max), profile: .elections).run()
    #expect(last.seeds == 3)
  }

  @Test("A campaign stops at its failure limit, and lists the failures in order")
  func failures() throws {
    let variant = try #require(FuzzMutant.named("votes-always-granted"))
    var campaign = FuzzCampaign(seeds: 1...10_000, profile: .core, variant: variant, jobs: 2)
    campaign.mostFailures = 5
    let report = campaign.run()
    #expect(report.failureCount >= 5 && report.seeds < 200)
    #expect(report.failures.map(\.seed) == report.failures.map(\.seed).sorted())
  }

  /// From 10,000 seeds on, `eraft fuzz` fails if one is missing.
  @Test(
    "A profile reaches all of its coverage items",
    arguments: TestEffort.choose(short: ["elections", "read-leases"], full: FuzzProfile.selectable.map(\.name)))
  func reachable(_ name: String) throws {
    let profile = try #require(FuzzProfile.named(name))
    var report = FuzzReport(profile: profile, variant: nil)
    while report.seeds < 10_000, !report.unreached.isEmpty {
      report.add(FuzzCampaign.runSeed(UInt64(report.seeds + 1), profile, nil))
    }
    #expect(report.unreached == [])
  }

  @Test("Coverage items that a profile cannot reach are not reported as unreached")
  func coverage() throws {
    let report = FuzzCampaign(seeds: 1...2, profile: .reads).run()
    #expect(!report.unreached.contains(.damageRefused))
    #expect(report.coverage.missing.contains(.damageRefused))
    let names = Coverage.Item.allCases.map(\.name)
    #expect(Set(names).count == names.count)
    #expect(Coverage.Item.snapshotsInstalled.name == "snapshots-installed")
  }
}

#if Mutants
  @Suite("Mutants")
  struct VariantTests {
    /// Mutants that a few seeds catch; `eraft fuzz --mutants` catches the others in a release build.
    static let quick = [
      "votes-always-granted", "vote-ignores-log", "vote-not-persisted", "acknowledged-before-durable",
      "acknowledges-local-last", "commits-on-half", "applies-uncommitted", "reads-without-index", "duplicate-executed",
      "answers-overwritten", "joint-never-left", "checksums-ignored", "wiped-node-returns",
      "storage-acknowledges-before-sync", "storage-skips-directory-sync",
      "storage-deletes-segment-before-snapshot-is-durable", "storage-checksums-ignored",
    ]

    @Test("The checkers catch a mutant within a few seeds", arguments: quick)
    func caught(_ name: String) throws {
      let variant = try #require(FuzzMutant.named(name))
      var trials = MutantTrials(variants: [variant])
      trials.starts = 1
      // The rarest is caught by about one seed in sixteen.
      trials.mostSeeds = 100
      let result = trials.run()
      #expect(result.isGood)
      #expect(result.trials[0].caughtBy.count == 1)
      #expect(result.correct.map(\.seeds) == [result.trials[0].starts[0].seeds])
    }

    @Test("Every mutant of the core is listed, with a unique name and summary")
    func list() {
      let defects = FuzzMutant.all.compactMap { variant -> StorageDefect? in
        if case .files(let defect) = variant.place { defect } else { nil }
      }
      #expect(defects.count == StorageDefect.allCases.count && Set(defects) == Set(StorageDefect.allCases))
      #expect(FuzzMutant.core.map(\.name) == Mutant.allCases.map(\.rawValue))
      #expect(Set(FuzzMutant.all.map(\.name)).count == FuzzMutant.all.count)
      #expect(Set(FuzzMutant.all.map(\.summary)).count == FuzzMutant.all.count)
    }

    @Test("A mutant that is not caught is reported as escaped")
    func escape() throws {
      // Few plans use lease reads, and none of these does.
      let variant = try #require(FuzzMutant.named("lease-during-transfer"))
      var trials = MutantTrials(variants: [variant])
      trials.starts = 1
      trials.mostSeeds = 2
      let result = trials.run()
      #expect(!result.isGood && !result.trials[0].isCaught)
    }

    @Test("A failing plan is minimised and still breaks the same property")
    func minimised() throws {
      let variant = try #require(FuzzMutant.named("vote-not-persisted"))
      let report = FuzzCampaign(seeds: 1...40, profile: .core, variant: variant).run()
      // The restarts after the faults can reveal it too, but only after several membership changes.
      let early = try report.failures.filter { try $0.failure!.at < FuzzPlan.draw(seed: $0.seed, profile: .core).calm }
      let first = try #require(early.first)
      var minimiser = Minimiser(variant: variant)
      let result = try #require(try minimiser.minimise(seed: first.seed, profile: .core))
      #expect(result.outcome.failure?.property == first.failure?.property)
      // A vote is forgotten in one crash.
      #expect(result.faults.count <= 2 && result.faults.count < result.drawnFaults)
      #expect(result.outcome.timeline?.lines.isEmpty == false)
    }

    @Test("Minimising drops irrelevant fleet machines and keeps the one that the failure needs")
    func minimisedFleet() throws {
      let variant = try #require(FuzzMutant.named("relay-acknowledges"))
      // A seed whose failure needs one initial secretary, among other machines that it does not need.
      let seed = try #require(
        try (1...200 as ClosedRange<UInt64>).first { seed in
          let plan = try FuzzPlan.draw(seed: seed, profile: .elastic)
          return plan.fleet.count >= 3 && !plan.faults.contains { $0.kind == .hire }
            && FuzzCampaign.runSeed(seed, .elastic, variant).failure != nil
        })
      var minimiser = Minimiser(variant: variant)
      let result = try #require(try minimiser.minimise(seed: seed, profile: .elastic))
      #expect(result.outcome.failure?.property == FuzzCampaign.runSeed(seed, .elastic, variant).failure?.property)
      #expect(result.drawnFleet >= 3 && result.fleet == 1)
      #expect(result.simplifications.contains("1 of \(result.drawnFleet) secretaries and observers"))
    }
  }
#endif
