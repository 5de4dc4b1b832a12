import Raft
import RaftBase
import RaftNetworkModel
import Testing

@testable import RaftFuzzing
@testable import RaftSimulation

@Suite("Plans")
struct PlanTests {
  @Test("The same seed gives the same plan, and the next seed a different one")
  func repeatable() throws {
    for profile in FuzzProfile.all {
      let (first, again) = (
        try FuzzPlan.draw(seed: 7, profile: profile), try FuzzPlan.draw(seed: 7, profile: profile)
      )
      #expect(first.faults == again.faults && first.calm == again.calm)
      #expect(first.setup.raft == again.setup.raft && first.setup.server == again.setup.server)
      let other = try FuzzPlan.draw(seed: 8, profile: profile)
      #expect(first.faults != other.faults)
    }
  }

  @Test("Plans are valid, and vary in every parameter that a seed decides")
  func spread() throws {
    var voters: Set<Int> = []
    var kinds: Set<FaultKind> = []
    var settings: Set<Settings> = []
    var orderings: Set<Ordering> = []
    for seed in 1...2_000 as ClosedRange<UInt64> {
      let plan = try FuzzPlan.draw(seed: seed, profile: .standard)
      voters.insert(plan.setup.configuration.voters.count)
      kinds.formUnion(plan.faults.map(\.kind))
      settings.insert(plan.setup.raft)
      orderings.insert(plan.setup.links[SiteID(0), SiteID(1)].ordering)
      #expect(plan.faults.allSatisfy { $0.at >= .zero && $0.at <= plan.calm })
      #expect(plan.faults.map(\.number) == Array(0..<plan.faults.count))
      #expect(plan.faults.contains { $0.kind.isAlwaysPossible })
      if case .lease(let drift) = plan.setup.raft.readConfirmation {
        // No two clocks may be further apart than leases allow.
        #expect(plan.clockError * 2 <= Int64(drift))
        #expect(plan.setup.raft.checksQuorum)
      }
    }
    #expect(voters == Set(1...9))
    #expect(kinds == Set(FaultKind.allCases))
    #expect(settings.count > 1_900)
    #expect(orderings == Set(Ordering.allCases))
  }

  @Test("The default profile draws every combination of features")
  func combinations() throws {
    // The rarest combinations come up once in many thousands of seeds, so only seeds with a new set of features are drawn in full.
    var seen: [Set<FuzzFeature>: Int] = [:]
    let seeds = (1...600_000 as ClosedRange<UInt64>).filter { seed in
      let features = FuzzProfile.standard.drawingFeatures(seed: seed).features
      seen[features, default: 0] += 1
      return seen[features]! <= 200
    }
    let drawn = try seeds.map { seed in
      let plan = try FuzzPlan.draw(seed: seed, profile: .standard)
      let (raft, kinds) = (plan.setup.raft, plan.faults.map(\.kind))
      return [
        !plan.fleet.isEmpty, raft.followersRelay, raft.readLeases != nil, plan.setup.storage != nil,
        kinds.contains(.addGroup), kinds.contains(.manage), kinds.contains(.prioritize), plan.addsWitnesses,
        plan.changesCommitQuorum,
      ]
    }
    // Several groups never have the last two. That rules out three in eight combinations.
    #expect(Set(drawn).count == (1 << FuzzFeature.allCases.count) * 5 / 8)
  }

  @Test("A profile draws only its own kinds of fault", arguments: FuzzProfile.all.map(\.name))
  func profiles(_ name: String) throws {
    let profile = try #require(FuzzProfile.named(name))
    // A crash is the fallback when no fault that is always applicable was drawn.
    let allowed = Set(profile.weights.map(\.kind)).union([.crash])
    for seed in 1...300 as ClosedRange<UInt64> {
      let plan = try FuzzPlan.draw(seed: seed, profile: profile)
      #expect(allowed.isSuperset(of: plan.faults.map(\.kind)))
      #expect(plan.setup.configuration.voters.count <= profile.mostVoters)
      if profile != .standard { #expect((plan.setup.storage != nil) == (profile == .storage)) }
    }
  }
}
