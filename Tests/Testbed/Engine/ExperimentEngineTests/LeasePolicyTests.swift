import Raft
import RaftBase
import RaftPolicies
import Testing

/// The quorum is at us-east-1 and us-west-2, and eu-central-1 is further from the leader.
@Suite struct LeasePolicyTests {
  private static let (west, europe) = (SiteID(1), SiteID(2))

  /// The observations at the ends of five epochs, with the actions of each.
  private func run(_ actions: [Int: [Action]], _ overrides: String...) throws -> [Observation] {
    let policy = RecordingPolicy { $0.trigger == nil ? actions[$0.epoch] ?? [] : [] }
    let base = [
      "duration=330s", "policy.epoch=60s", "group.read_leases={drift: 200ppm, sites: []}", "workload[0].rate=200/s",
    ]
    _ = try policy.run("clients: {read_from: nearest}\nspot: {start_up: 1s, boot: 1s}", base + overrides, in: Scratch())
    return policy.seen.filter { $0.trigger == nil }
  }

  @Test(arguments: ["sampling=none", "sampling=auto"])
  func theObservedRoundTripPredictsTheLatencyOfWrites(sampling: String) throws {
    let sites: [Set<SiteID>] = [[], [Self.west], [Self.west, Self.europe], []]
    let seen = try run(
      Dictionary(uniqueKeysWithValues: (0..<3).map { ($0, [.setLeaseSites(sites[$0 + 1])]) }), sampling)
    for (epoch, holders) in sites.enumerated() {
      let observation = seen[epoch]
      #expect(observation.leaseSites == holders && Set(observation.groups[0].leaseHolders.values) == holders)
      for site in [Self.west, Self.europe] {
        #expect(try (#require(observation.sites[site.slot].reads.median) < .milliseconds(3)) == holders.contains(site))
      }
      let (quorum, commit) = try #require(observation.commitRoundTrips(of: observation.groups[0]))
      #expect((commit > quorum + .milliseconds(10)) == holders.contains(Self.europe))
      #expect(try abs((#require(observation.sites[0].writes.median) - commit).milliseconds) < 4)
    }
  }

  @Test func newAndRestartedNodesFollowTheLastAction() throws {
    let hires: [Action] = [1, 2].map { .hire(.observer, group: .first, at: RecordingPolicy.pool(.onDemand, site: $0)) }
    let seen = try run(
      [0: [.setLeaseSites([Self.europe])] + hires], "group.read_leases.sites=[us-west-2]",
      "faults=[{at: 55s, crash: eu-central-1.0, restart_after: 10s}]")
    #expect(Array(seen[2].groups[0].leaseHolders.values) == [Self.europe, Self.europe])
  }

  @Test(arguments: [("seed=1", "unchanged"), ("group.read_leases=none", "no-read-leases")])
  func anActionWithoutEffectReportsWhy(override: String, refusal: String) throws {
    let seen = try run([0: [.setLeaseSites([])]], override, "duration=130s")
    #expect(seen[1].outcomes.map(\.refusal) == [refusal])
  }

  @Test func aLostHolderCountsWhileWritesWaitForIt() throws {
    let seen = try run(
      [:], "group.read_leases.sites=[eu-central-1]", "faults=[{at: 59800ms, revoke: eu-central-1.0}]", "duration=130s")
    #expect(seen.prefix(2).map { Array($0.groups[0].leaseHolders.values) } == [[Self.europe], []])
  }

  @Test func roundTripsFollowLinkFaults() throws {
    let seen = try run([:], "faults=[{at: 90s, link: {delay_factor: 2}}]", "duration=130s")
    #expect(try #require(seen[0].sites[0].roundTrips[Self.europe]) * 2 == seen[1].sites[0].roundTrips[Self.europe])
  }
}
