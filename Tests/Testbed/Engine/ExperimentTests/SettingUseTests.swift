import Foundation
import RaftWorkload
import Testing

@testable import RaftExperiment

/// `IgnoredSettingRunTests` compares the rules with runs.
@Suite struct SettingUseTests {
  @Test(arguments: [
    ("workload=[{rate: 1/s, think: 1s}, {from: 1s}]", ["workload[0].think"]),
    ("workload=[{rate: 1/s, think: 1s, diurnal: {}}]", ["workload[0].think"]),
    ("workload=[{rate: 1/s, think: 1s}, {from: 1s, clients: 1}]", []),
    ("workload=[{clients: 1, think: 1s}, {from: 1s, rate: 1/s}]", []),
    ("workload=[{rate: 1/s, think: 1s}, {from: 1s, clients: 1, think: 2s}]", ["workload[0].think"]),
    ("workload=[{rate: 1/s, mix: ycsb-c, value: 1KiB}, {from: 1s, value: 2KiB}]", ["workload[1].value"]),
    ("faults=[{at: 1s, link: {duplication: 1%}}]", ["faults[0].link.duplication"]),
    ("links={routes: [{hold: 1s, weight: 2}]}", ["links.routes[0].hold", "links.routes[0].weight"]),
    ("hosts=[{address: a, site: us-east-1}]", ["hosts"]),
    ("instance_types=[{name: a, on_demand: 1, spot: 1}]", ["instance_types[0]"]),
  ])
  func warningsNameTheKeyAndSurviveTheStoredSpec(setting: String, keys: [String]) throws {
    let loaded = try SpecLoader.parse(Samples.minimal, overrides: [setting])
    #expect(loaded.warnings.map(\.key) == keys && loaded.spec.worldLimitations == [])
    #expect(try SpecLoader.parse(loaded.spec.canonicalYAML).spec == loaded.spec)
  }

  @Test(arguments: ["ordered", "unordered"]) func clientsDistrustRejectionsOnlyIfMessagesAreDuplicated(ordering: String)
    throws
  {
    let spec = try SpecLoader.parse(Samples.minimal(with: "links: {duplication: 1%, ordering: \(ordering)}")).spec
    #expect(spec.clients.trustsRefusals == (ordering == "ordered"))
  }

  @Test func aSweepWarnsOnlyAboutKeysThatNoRunUses() throws {
    let keys = "links: {duplication: 1%}\nspot: {boot: 1s}\nsweep: {links.ordering: [ordered, unordered]}"
    #expect(try SpecLoader.parseSweep(Samples.minimal(with: keys))?.warnings.map(\.key) == ["spot.boot"])
  }

  /// `SweepTests` covers the sweeps in `iwqos19`.
  private static let bundled = FileManager.default.enumerator(atPath: Samples.experiments.path)!
    .compactMap { $0 as? String }.filter { $0.hasSuffix(".yaml") && !$0.hasPrefix("iwqos19/") }.sorted()

  @Test(arguments: bundled) func bundledSpecsUseAllTheirKeys(name: String) throws {
    let path = "\(Samples.experiments.path)/\(name)"
    let warnings = try SpecLoader.loadSweep(path: path)?.warnings ?? SpecLoader.load(path: path).warnings
    #expect(warnings.filter { $0.message.hasPrefix("has no effect") } == [])
  }
}
