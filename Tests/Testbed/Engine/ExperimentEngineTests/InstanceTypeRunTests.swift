import RaftExperiment
import RaftExperimentEngine
import RaftRecomputation
import RaftSimulatedWorld
import RaftTraces
import Testing

@Suite struct InstanceTypeRunTests {
  private static let spec = """
    name: types
    duration: 6s
    system: geo-raft
    sites: [us-east-1]
    group: {voters: {us-east-1: 3}, leader: us-east-1}
    instance_types:
      - {name: big, on_demand: 0.6}
      - {name: small, on_demand: 0.12, spot: 0.06}
      - {name: cheap, on_demand: 0.03, spot: 0.006}
    resources: big
    fleet: {instance: small, observers: {us-east-1: 1}}
    spot: {start_up: 0s}
    workload: [{rate: 100/s, keys: {count: 10}}]
    """

  private func run(_ overrides: [String], in scratch: borrowing Scratch) throws -> RunOutcome {
    try ExperimentRun(SpecLoader.parse(Self.spec, overrides: overrides).spec, directory: scratch.path + "/run").run()
  }

  @Test func membersTheFleetAndAPolicysChoiceAreBilledAtTheirOwnPrices() throws {
    let scratch = try Scratch()
    let outcome = try run(
      ["spot.pools=[{instance: cheap}]", "policy={name: reactive, epoch: 1s, high: 1ppm, low: 0}"], in: scratch)
    let bill = try rows(CostRow.self, outcome).filter { $0.kind == .instance }
    // The minimum of one minute, in billionths of a dollar.
    #expect(Set(bill.map { "\($0.detail) \($0.cost)" }) == ["big 10000000", "small 1000000", "cheap 100000"])
    let check = DerivedFilesCheck(directory: outcome.directory, manifest: try Manifest(directory: outcome.directory))
    #expect(check.run().items.filter { $0.finding != .follows }.map(\.file) == [])
  }

  @Test func anObserverRunsAtTheSpeedOfItsOwnType() throws {
    let scratch = try Scratch()
    let traffic = try rows(TrafficRow.self, run(["instance_types[1].cpu_per_operation=5ms"], in: scratch))
    let busy = traffic.filter { ($0.cpuBusy?.millionths ?? 0) > 300_000 }
    #expect(!busy.isEmpty && busy.allSatisfy { $0.role == .observer })
  }
}
