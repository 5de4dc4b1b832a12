import Raft
import RaftBase
import RaftExperiment
import RaftRecomputation
import RaftTraces
import RaftVerification
import Testing

@testable import RaftExperimentEngine
@testable import RaftSimulatedWorld

/// Multi-Raft with several replicas on each machine.
@Suite struct SharedMachineTests {
  private static let text = """
    name: shared
    duration: 12s
    warmup: 4s
    system: multi-raft
    sites: [us-east-1]
    zones: 3
    group: {count: 6, voters: {us-east-1: 3}, machines: {us-east-1: 3}}
    workload: [{mix: ycsb-a, rate: 200/s, value: 64B, keys: {distribution: uniform, count: 6000}}]
    costs: {on_demand: 0.6}
    """

  private func load(_ overrides: [String]) throws -> LoadedSpec {
    try SpecLoader.parse(Self.text, overrides: overrides)
  }

  private func run(_ overrides: [String], in scratch: borrowing Scratch) throws -> RunOutcome {
    let outcome = try ExperimentRun(load(overrides).spec, directory: scratch.path + "/run").run()
    #expect(outcome.report.verdict == .pass)
    let check = DerivedFilesCheck(directory: outcome.directory, manifest: try Manifest(directory: outcome.directory))
    for item in check.run().items { #expect(item.finding == .follows, "\(item.file)") }
    return outcome
  }

  @Test(arguments: 1...3, 1...3) func replicasAndLeadersAreSpread(voters: Int, zones: Int) throws {
    var spec = try load(["zones=\(zones)", "group.voters={us-east-1: \(voters)}"]).spec
    for groups in 1...12 {
      for count in voters...voters * groups {
        (spec.group.count, spec.group.machines) = (groups, [SiteCount(site: "us-east-1", count: count)])
        let layout = try #require(MachineLayout(spec))
        let held = layout.machines.map(\.replicas.count).sorted()
        let led = layout.machines.map { $0.replicas.count(where: layout.leaders.contains) }.sorted()
        #expect(held.count == count && held[0] > 0 && led[count - 1] - led[0] <= 1)
        if count % zones == 0 { #expect(held[count - 1] - held[0] <= 1) }
        for group in 0..<groups {
          let machines = layout.machines.filter { $0.replicas.contains { $0.slot / voters == group } }
          #expect(machines.count == voters && Set(machines.map(\.zone)).count == min(voters, zones))
          #expect(layout.leaders[group].slot / voters == group)
        }
      }
    }
  }

  /// Three NICs of 1 MB/s send 10 kB replies, with 4 % of TCP headers; three CPUs execute a read in 10 ms; and every disk of
  /// 1 MB/s stores every write of 10 kB.
  @Test(arguments: [
    ("egress: 8Mbps", "read", 288.0), ("cpu_per_operation: 10ms", "read", 300),
    ("disk_throughput: 8Mbps", "update", 100),
  ])
  func replicasShareTheCapacity(resource: String, kind: String, capacity: Double) throws {
    let scratch = try Scratch()
    let outcome = try run(
      [
        "resources={preset: ideal, \(resource)}", "group.max_queueing=none", "clients.max_queueing=none",
        "group.read_confirmation={lease: 500ppm}",
        "workload=[{mix: {\(kind): 1}, clients: \(Int(capacity / 5)), value: 10000B, keys: {distribution: uniform, count: 6000}}]",
      ], in: scratch)
    let rate = Double(try rows(LatencyRow.self, outcome).count) / 12
    #expect((0.88...1.03).contains(rate / capacity))
  }

  @Test func aMachineIsBilledOnceWithADiskForItsReplicas() throws {
    let scratch = try Scratch()
    // 6,000 values of 1,000 KiB are 5.7 GiB. The two machines of zone a hold half each, the others all.
    let settings = [
      "group.machines={us-east-1: 4}", "workload[0].value=1000KiB", "workload[0].rate=1/s", "resources=m5.large",
    ]
    let bill = try rows(CostRow.self, run(settings, in: scratch))
    // The minimum of a minute at 0.60 USD/h is a cent.
    #expect(bill.filter { $0.kind == .instance }.map(\.cost) == Array(repeating: 10_000_000, count: 4))
    #expect(bill.filter { $0.kind == .disk }.map(\.detail) == ["10GiB", "18GiB", "18GiB", "10GiB"])
    let error = #expect(throws: SpecError.self) { try load(settings + ["resources=c5.large"]) }
    #expect(error?.problems.first?.message.contains("shared machine's state of about 5860MiB") == true)
  }

  @Test(arguments: [
    "crash: us-east-1.4, restart_after: 4s", "pause: us-east-1.4, for: 4s", "crash: us-east-1b, restart_after: 4s",
  ])
  func aFaultHitsTheMachineAndItsLeadersReturn(fault: String) throws {
    let scratch = try Scratch()
    let outcome = try run(["faults=[{at: 2s, \(fault)}]", "record.checks=every-step"], in: scratch)
    #expect(try rows(FaultRow.self, outcome).map(\.resolved) == [1, 4, 7, 10, 13, 16].map { "us-east-1.\($0)" })
    let leaders = Dictionary(grouping: try rows(ElectionRow.self, outcome), by: \.group).values.map {
      $0.map(\.newLeader)
    }
    #expect(leaders.count { $0.count > 1 } == 2 && leaders.allSatisfy { $0.first == $0.last })
  }

  @Test func aRevocationEndsAllReplicasAfterLeadershipTransfers() throws {
    let scratch = try Scratch()
    let outcome = try run(["faults=[{at: 2s, revoke: us-east-1.4, notice: 2s}]"], in: scratch)
    #expect(try rows(RevocationRow.self, outcome).map(\.node) == ["us-east-1.1"])
    #expect(try rows(ElectionRow.self, outcome).dropFirst(6).map(\.trigger) == [.transfer, .transfer])
    #expect(Set(try rows(TrafficRow.self, outcome).filter { $0.start > .zero + .seconds(5) }.map(\.node)).count == 12)
  }

  @Test(arguments: [
    ["group.read_leases={drift: 500ppm}", "clients.read_from=nearest"], ["group.relay.followers=true"],
    ["sampling=auto", "duration=20min"],
  ])
  func allGroupsAreLedFromOneSite(settings: [String]) throws {
    let scratch = try Scratch()
    let group =
      "group={count: 4, leader: us-west-2, voters: {us-east-1: 2, us-west-2: 1}, machines: {us-east-1: 2, us-west-2: 2}}"
    let outcome = try run(["sites=[us-east-1, us-west-2]", group] + settings, in: scratch)
    // With leases no member votes right after the start, so the first leader may be elsewhere.
    let elections = Dictionary(grouping: try rows(ElectionRow.self, outcome), by: \.group)
    #expect(elections.values.map(\.last?.newSite) == Array(repeating: "us-west-2", count: 4))
  }

  @Test(arguments: [
    "system=raft", "world=local", "policy.name=multi-raft", "group.market=spot", "budget.total=9",
    "group.machines={us-east-1: 2}", "group.machines={us-east-1: 19}", "group.machines={mars: 3}",
  ])
  func whatCannotWorkIsRejected(setting: String) {
    let refusal = #expect(throws: SpecError.self) { try load([setting]) }
    #expect(refusal?.problems.contains { $0.description.contains("group.machines") } == true)
  }
}
