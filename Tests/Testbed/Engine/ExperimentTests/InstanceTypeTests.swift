import RaftBase
import RaftCloud
import RaftNetworkModel
import Testing

@testable import RaftExperiment

@Suite struct InstanceTypeTests {
  private static let spec = Samples.minimal(with: "system: geo-raft")
  private static let big =
    "instance_types=[{name: big, on_demand: {us-east-1: 0.4, us-west-2: 0.5}, spot: 0.1, memory: 64GiB, egress: 5Gbps}]"
  private static let observer = "fleet.observers={us-east-1: 1}"

  private func load(_ overrides: [String]) throws -> LoadedSpec {
    let loaded = try SpecLoader.parse(Self.spec, overrides: overrides)
    #expect(try SpecLoader.parse(loaded.spec.canonicalYAML).spec == loaded.spec)
    return loaded
  }

  @Test(arguments: [("m5.large", 96_000, 31_180), ("big", 400_000, 100_000)])
  func aPresetWithOverridesKeepsItsPrices(preset: String, onDemand: Int64, spot: Int64) throws {
    let spec = try load([Self.big, "resources={preset: \(preset), egress: 8Mbps}"]).spec
    let pool = try #require(spec.pools.first { $0.id.type == spec.memberType })
    #expect(spec.onDemandPrice(of: spec.memberType, at: "us-east-1") == .microUSD(onDemand))
    #expect(spec.typicalSpotQuote(of: pool)?.rate == .microUSD(spot))
    #expect(
      [spec.memberType, "c5.large", "big"].map { spec.machine(of: $0).egress?.bitsPerSecond } == [
        8_000_000, 8_000_000, 5_000_000_000,
      ])
  }

  @Test func aDefinedTypeInheritsFromItsPresetAndLeavesOtherTypesAlone() throws {
    let spec = try load(["instance_types=[{name: small, preset: t3.micro, on_demand: 1}]", "resources=small"]).spec
    #expect(spec.resources.egress == MachinePresets.t3Micro.model.egress && spec.memoryBytes(of: "small") == 1 << 30)
    #expect(spec.machine(of: "c5.large") == MachinePresets.c5Large.model)
  }

  @Test func aMissingSpotPriceIsEstimatedWithAWarning() throws {
    let loaded = try load(["instance_types=[{name: a, on_demand: 1}]", "fleet.instance=a", Self.observer])
    #expect(loaded.warnings.map(\.key) == ["instance_types[0].spot"])
    #expect(
      loaded.spec.typicalSpotQuote(of: loaded.spec.pools[0])
        == PriceQuote(rate: .microUSD(PriceEstimates.spotPercent * 10_000), source: .estimate))
  }

  private static let mistakes: [([String], String)] = [
    (["resources={preset: ideal, egress: 8Mbps}"], "resources: found a machine without a price (ideal)"),
    (["resources=m5.xlarge"], "resources: found a machine without a price (m5.xlarge)"),
    ([big, "resources=bigg"], "did you mean big?"),
    ([big, "spot.pools=[{instance: bigg}]"], "spot.pools[0].instance: found bigg, expected one of"),
    (["instance_types=[{name: a}]", "resources=a"], "instance_types[0].on_demand: found nothing"),
    (
      ["instance_types=[{name: a, on_demand: {us-east-1: 1}}]", "resources=a"],
      "on_demand: found no price for us-west-2"
    ),
    (["instance_types=[{name: a, on_demand: 1}, {name: a, on_demand: 2}]"], "[1].name: found a a second time"),
    (["instance_types=[{name: m5.large, on_demand: 1}]"], "expected a name that is not built in"),
    (["instance_types=[{name: custom, on_demand: 1}]"], "expected a name that is not built in"),
    (["instance_types=[{name: 'a,b', on_demand: 1}]"], "expected a name of at most 64"),
  ]

  @Test(arguments: mistakes) func aMistakeIsOneError(overrides: [String], message: String) {
    let problems = Samples.problems(Self.spec, set: overrides)
    #expect(problems.count == 1 && problems[0].contains(message), "\(problems)")
  }

  /// Changes to a spec with 1.9 GiB of state, and the keys that are rejected.
  private static let states: [([String], [String])] = [
    ([], []),
    (["resources=t3.micro"], ["resources"]),
    (["resources={preset: t3.micro, egress: 1Gbps}"], ["resources"]),
    (["resources=t3.micro", "workload[0].keys.count=100000"], []),
    (["resources=t3.micro", "system=multi-raft", "group.count=2"], []),
    (["resources=t3.micro", "workload[0].mix={increment: 1, read: 1}"], []),
    (["workload[0].mix={insert: 1}", "duration=2h"], ["resources"]),
    (["workload[0].mix={update: 1}", "duration=2h"], []),
    (["fleet.instance=t3.micro", observer], ["fleet.instance"]),
    (["fleet.instance=t3.micro", "fleet.secretaries={us-east-1: 1}"], []),
    (["spot.pools=[{instance: t3.micro}]", "policy={name: reactive, epoch: 5s}"], []),
    ([big, "resources=big", "workload[0].keys.count=5000000"], []),
    ([big, "resources=big", "workload[0].keys.count=7000000"], ["resources"]),
  ]

  @Test(arguments: states) func aStateBeyondTheMemoryIsRejected(overrides: [String], keys: [String]) throws {
    var problems: [SpecProblem] = []
    do {
      _ = try load(["workload[0].value=10KiB", "workload[0].keys.count=200000"] + overrides)
    } catch let error as SpecError {
      problems = error.problems
    }
    #expect(problems.map(\.key) == keys)
    #expect(problems.allSatisfy { $0.message.contains("memory") })
  }
}
