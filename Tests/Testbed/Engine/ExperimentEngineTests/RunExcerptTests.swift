import Raft
import RaftExperiment
import RaftTraces
import RaftWorkload
import Testing

@testable import RaftExperimentEngine
@testable import RaftSimulatedWorld

@Suite struct RunExcerptTests {
  private static let text = """
    name: long
    duration: 2h
    sampling: auto
    sites: [us-east-1, us-west-2]
    group: {voters: {us-east-1: 3}, leader: us-east-1}
    workload: [{trace: [[0s, 5/s], [30min, 200/s], [3610s, 50/s]], keys: {count: 10}}]
    faults:
      - {at: 5min, add: us-west-2, as: voter}
      - {at: 10min, transfer: us-west-2.0}
      - {at: 20min, pause: us-east-1.1, for: 5min}
      - {at: 3615s, crash: us-east-1.2}
    """

  private func excerpt(from second: Int64, in scratch: String) throws -> ExperimentSpec {
    try RunExcerpt.spec(
      of: .seconds(second) ..< .seconds(second + 20), in: SpecLoader.parse(Self.text).spec, scratch: scratch + "/past")
  }

  @Test func itHasTheNodesTheLoadAndTheFaultsOfItsTime() throws {
    let scratch = try Scratch()
    let spec = try excerpt(from: 3_600, in: scratch.path)
    #expect(
      spec.group.voters.map(\.count) == [3, 1] && spec.group.leader == "us-west-2" && spec.warmup == .seconds(10))
    let outcome = try ExperimentRun(spec, directory: scratch.path + "/run").run()
    let starts = try rows(LatencyRow.self, outcome).map(\.intended.seconds)
    #expect(abs(starts.count { (10..<20).contains($0) } - 2_000) < 180 && abs(starts.count { $0 >= 20 } - 500) < 90)
    #expect(try rows(FaultRow.self, outcome).map(\.at.seconds) == [25])
  }

  @Test(arguments: ["15s", "10min"]) func aFleetsPolicyStartsWithAFullEpochOfLoad(epoch: String) throws {
    let whole = try SpecLoader.parse(
      Self.text, overrides: ["system=geo-raft", "policy={name: static, epoch: \(epoch)}"]
    ).spec
    let spec = try SpecLoader.parse(StoredSpec(whole.excerpt(.seconds(3_600) ..< .seconds(3_610))).yaml).spec
    let times = [spec.workload[0].load.start, spec.warmup, spec.policy.from].map { $0?.seconds }
    #expect(times == (epoch == "15s" ? [0, 15, 15] : [0, 10, nil]))
  }

  @Test func intervalsDrawDifferentEvents() throws {
    let whole = try SpecLoader.parse(Self.text).spec
    let seeds = [0, 100, 200].map { (start: Int64) in whole.excerpt(.seconds(start) ..< .seconds(300)).seed }
    #expect(seeds[0] == whole.seed && Set(seeds).count == 3)
  }

  @Test func anObserverWithANoticeAndItsSuccessorAreOneNode() throws {
    let scratch = try Scratch()
    let keys = [
      "system=geo-raft", "fleet.observers={us-west-2: 1}", "policy={name: static, epoch: 10s}",
      "faults=[{at: 2min, revoke: observer, notice: 10min}]",
    ]
    let whole = try SpecLoader.parse(Self.text, overrides: keys).spec
    let spec = try RunExcerpt.spec(of: .seconds(600) ..< .seconds(620), in: whole, scratch: scratch.path + "/past")
    #expect(spec.fleet.observers.map(\.count) == [1])
  }

  @Test(arguments: [1_320, 5_000, 7_190] as [Int64]) func itStartsInNoFaultAndEndsWithinTheRun(second: Int64) throws {
    let scratch = try Scratch()
    let path = scratch.path
    #expect(throws: RunError.self) { try excerpt(from: second, in: path) }
  }
}
