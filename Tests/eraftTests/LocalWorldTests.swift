import ArgumentParser
import Foundation
import Raft
import RaftBase
import RaftExperiment
import RaftExperimentEngine
import RaftNetns
import RaftSweeps
import RaftTraces
import RaftWorkload
import Testing

@testable import eraft

/// Runs with real processes, started by the `eraft` binary.
@Suite(.serialized) struct LocalWorldTests {
  @Test func threeVotersServeAndAllChecksPass() async throws {
    let run = try RealProgram("duration: 3s")
    #expect(try await run.finish() == 0, "\(run.text)")
    let manifest = try Manifest(directory: run.directory)
    #expect(manifest.world == "local" && manifest.isComplete && manifest.verdict == "pass")
    #expect(try RunDirectory.verify(run.directory).isEmpty)
    let latency = try run.rows(LatencyRow.self)
    #expect(latency.count > 100 && latency.filter { $0.outcome == .ok }.count > 100)
    #expect(Set(latency.map(\.site)) == ["us-east-1", "us-east-2"])
    #expect(try run.rows(ElectionRow.self).count >= 1)
    #expect(Set(try run.rows(TrafficRow.self).map(\.node)).count == 3)
    #expect(try run.leftovers().isEmpty)
  }

  /// Reads have no entries, so the size of their messages does not depend on how the machine's load batches them.
  @Test func simulatedAndRealMessagesHaveTheSameSize() async throws {
    var means: [(sent: Double, received: Double)] = []
    for world in ["simulated", "local"] {
      let run = try RealProgram(
        "duration: 3s", world: world, options: "--set group.leader=us-east-1 --set 'workload[0].mix=ycsb-c'")
      #expect(try await run.finish() == 0, "\(run.text)")
      let rows = try run.rows(TrafficRow.self).filter { $0.role == .leader }.map(\.counters)
      func sum(_ count: (TrafficCounters) -> Int) -> Double { Double(rows.map(count).reduce(0, +)) }
      means.append((sum(\.bytesOut) / sum(\.messagesOut), sum(\.bytesIn) / sum(\.messagesIn)))
    }
    #expect(abs(means[0].sent / means[1].sent - 1) < 0.05, "\(means)")
    #expect(abs(means[0].received / means[1].received - 1) < 0.05, "\(means)")
  }

  @Test func theLeaderAndTheFleetServeFromTimeZero() async throws {
    let run = try RealProgram(
      "duration: 2s\nsystem: geo-raft\nfleet: {observers: {us-east-2: 1}, secretaries: {us-east-1: 1}}",
      options: "--set warmup=0s")
    #expect(try await run.finish() == 0, "\(run.text)")
    #expect(try run.rows(ElectionRow.self).first?.won == .zero)
    #expect(try run.rows(InstanceRow.self).map(\.ready) == [.zero, .zero])
    #expect(try run.rows(OutageRow.self).isEmpty)
    #expect(try CheckCommand.parse([run.directory]).outcome().code == .success)
  }

  @Test func theGroupsOfMultiRaftStartWithLeadersAtTheirHomes() async throws {
    let run = try RealProgram("duration: 1s\nsystem: multi-raft", options: "--set warmup=0s --set group.count=2")
    #expect(try await run.finish() == 0, "\(run.text)")
    let elections = try run.rows(ElectionRow.self).sorted { $0.group < $1.group }
    #expect(elections.map(\.won) == [.zero, .zero])
    #expect(elections.map(\.newSite) == ["us-east-1", "us-east-2"])
  }

  @Test func aColdStartHasItsElectionAndPoliciesSeeTheLastContact() async throws {
    let run = try RealProgram(
      """
      duration: 4s
      start: cold
      faults: [{at: 1500ms, crash: follower}]
      policy: {name: external, epoch: 3500ms, command: [sh, -c, 'while read x; do echo []; done']}
      """, options: "--set group.leader=us-east-1 --set 'group.election_timeout=[7s, 10s]'")
    #expect(try await run.finish() == 0, "\(run.text)")
    #expect(try run.rows(ElectionRow.self).map { $0.won > .zero } == [true])
    // No election timeout has passed.
    let seen = try String(contentsOfFile: "\(run.directory)/observations.jsonl", encoding: .utf8)
    #expect(seen.contains(/"last_contact_seconds":[1-9]/))
  }

  @Test func maintenanceFailsNoOperation() async throws {
    let run = try RealProgram(
      """
      duration: 10s
      zones: 3
      spot: {start_up: 0s}
      faults: [{at: 2s, stop: leader, for: 1s}, {at: 5s, drain: us-east-1a}, {at: 7s, replace: us-east-2.0}]
      """)
    #expect(try await run.finish() == 0, "\(run.text)")
    #expect(try run.rows(FaultRow.self).map(\.outcome) == [.injected, .injected, .injected])
    #expect(try run.rows(LatencyRow.self).allSatisfy { $0.outcome == .ok || $0.intended.seconds < 1 })
    #expect(try run.rows(ElectionRow.self).contains { $0.trigger == .transfer && $0.won.seconds < 3 })
    let tolerance = try run.rows(ToleranceRow.self)
    #expect(tolerance.contains { $0.tolerance == 0 } && tolerance.last?.tolerance == 1)
    #expect(try run.leftovers().isEmpty)
  }

  /// No timeout expires in this run.
  @Test func theSpecsLeaderWinsFirstAndPoliciesSeeMeasurements() async throws {
    let run = try RealProgram(
      "duration: 5s\npolicy: {name: static, epoch: 2s, record: true}\nports: 11900..11999",
      options: "--keep-files --set group.leader=us-east-2 --set 'group.election_timeout=[7s, 10s]' "
        + "--set 'workload[0].mix={insert: 1}'")
    #expect(try await run.finish() == 0, "\(run.text)")
    #expect(try run.rows(ElectionRow.self).map(\.newLeader) == ["us-east-2.0"])
    let seen = try String(contentsOfFile: "\(run.directory)/observations.jsonl", encoding: .utf8)
    #expect(seen.contains(/"disk_sync_ms":\d/) && Set(seen.matches(of: /"state_bytes":[1-9]\d*/).map(\.0)).count > 1)
    #expect(
      try String(contentsOfFile: "\(run.directory)/processes/node-0.yaml", encoding: .utf8).contains("127.0.0.1:119"))
    #expect(try Manifest(directory: run.directory).host.cores == ProcessInfo.processInfo.activeProcessorCount)
  }

  @Test func aSweepRunsRealPointsSeedBySeed() async throws {
    let run = try RealProgram(
      "duration: 1500ms\nsweep: {clients.timeout: [1s, 2s], seed: 1..2}", command: "sweep", options: "--jobs 4")
    #expect(try await run.finish() == 0, "\(run.text)")
    let plan = try SweepPlan(directory: run.directory)
    #expect(plan.realTasks(among: plan.tasks.indices, in: run.directory).map(\.index) == [0, 2, 3, 1])
    let ends = try [0, 2, 3, 1].map { index in
      let path = "\(run.directory)/\(plan.tasks[index].run)"
      #expect(try Manifest(directory: path).world == "local")
      return try #require(
        FileManager.default.attributesOfItem(atPath: "\(path)/manifest.json")[.modificationDate] as? Date)
    }
    #expect(zip(ends, ends.dropFirst()).allSatisfy { $1.timeIntervalSince($0) > 1.5 })
  }

  @Test func aRealTaskThatIsInterruptedWhileItWaitsForAnotherNeverStarts() throws {
    struct Runner: RealRunner {
      var body: @Sendable () -> Void

      func run(_: ExperimentSpec, in _: String, isInterrupted: () -> Bool, progress: (RunProgress) -> Void) throws
        -> RunOutcome
      {
        body()
        throw RunError("it ran")
      }
    }
    let scratch = try Scratch()
    let spec = try scratch.file(
      "spec.yaml",
      """
      {name: tiny, world: local, duration: 9s, sites: [us-east-1], group: {voters: {us-east-1: 3}},
       workload: [{mix: ycsb-a, rate: 9/s}], sweep: {seed: 1..2}}
      """)
    let directory = "\(scratch.path)/plan"
    _ = try ChildProcess.run([RealProgram.path, "sweep", spec, "--plan", directory], leadsGroup: false)
    let plan = try SweepPlan(directory: directory)
    let first = Runner {
      let second = Runner { Issue.record("two real tasks ran concurrently") }
      _ = plan.tasks[1].make(of: plan, in: directory, realRun: second, isInterrupted: { true }, passed: { _ in })
    }
    _ = plan.tasks[0].make(of: plan, in: directory, realRun: first, isInterrupted: { false }, passed: { _ in })
    let results = plan.results(in: directory)
    guard case (.failed(reason: "it ran"), .missing) = (results[0], results[1]) else { throw RunError("\(results)") }
  }

  @Test func anIntervalOfASampledRunHasTheLoadOfItsTime() async throws {
    let run = try RealProgram(
      "duration: 2h\nsampling: auto",
      options:
        "--interval 90min+3s --set 'workload=[{mix: ycsb-c, rate: 10/s}, {from: 1h, mix: write-only, rate: 40/s}]'")
    #expect(try await run.finish() == 0, "\(run.text)")
    #expect(try Manifest(directory: run.directory).world == "local")
    let rows = try run.rows(LatencyRow.self)
    #expect(rows.count > 80 && rows.allSatisfy { $0.operation == .update })
  }

  /// Closed-loop clients saturate a 50 kB/s NIC. A busy machine only lowers the rate, so the bound is not
  /// timing-sensitive.
  @Test(arguments: ["local"] + (NamespaceNetwork.refusal() == nil ? ["netns"] : []))
  func aNodeSendsNoMoreThanItsNICAllows(world: String) async throws {
    let run = try RealProgram(
      "duration: 5s\nresources: {egress: 400kbps, disk_sync: 5ms}", world: world,
      options: "--set 'workload=[{mix: write-only, clients: 4, value: 2KiB, keys: {count: 5}}]'")
    #expect(try await run.finish() == 0, "\(run.text)")
    let manifest = try Manifest(directory: run.directory)
    // The leader sends each write to at least one follower before acknowledging it.
    let written = try run.rows(LatencyRow.self).count { $0.outcome == .ok } * 2_048
    #expect(written > 0 && Double(written) <= manifest.duration.seconds * 50_000, "\(run.text)")
    #expect(
      run.text.contains("warning")
        && manifest.remarks.contains { $0.is(.settingLimited) && $0["key"] == .text("resources") })
    #expect((manifest.congestion != nil) == (world == "netns"))
  }

  @Test func aCrashedLeaderIsReplacedAndComesBack() async throws {
    let run = try RealProgram(
      """
      duration: 12s
      faults:
        - {at: 2s, crash: leader, restart_after: 1s}
        - {at: 4s, partition: [[us-east-2], [us-east-1]], for: 500ms}
        - {at: 5s, pause: follower, for: 300ms}
      """)
    #expect(try await run.finish() == 0, "\(run.text)")
    let faults = try run.rows(FaultRow.self)
    #expect(faults.map(\.fault).sorted() == ["crash", "partition", "pause"])
    #expect(faults.allSatisfy { $0.outcome == .injected && $0.until != nil })
    let elections = try run.rows(ElectionRow.self)
    #expect(elections.contains { $0.trigger == .crash && $0.oldLeader != $0.newLeader })
    let crash = try #require(faults.first { $0.fault == "crash" })
    let traffic = try run.rows(TrafficRow.self).filter { $0.node == crash.resolved }
    #expect(traffic.contains { $0.start >= crash.until! })
    #expect(try run.leftovers().isEmpty)
  }

  @Test func aRevokedSecretaryAndANewVoterComeAndGo() async throws {
    let run = try RealProgram(
      """
      duration: 15s
      system: geo-raft
      costs: none
      fleet: {secretaries: {us-east-2: 1}, observers: {us-east-1: 1}}
      spot: {start_up: 0s, boot: 0s}
      faults:
        - {at: 2s, revoke: secretary, notice: 500ms}
        - {at: 3s, add: us-east-2, as: voter}
        - {at: 3500ms, revoke: observer, notice: 0s}
        - {at: 4s, remove: us-east-1.1}
      """)
    #expect(try await run.finish() == 0, "\(run.text)")
    let revocations = try run.rows(RevocationRow.self)
    #expect(revocations.map(\.node) == ["us-east-2.s0", "us-east-1.o0"])
    #expect(revocations.first?.noticed != nil && revocations.last?.noticed == nil)
    let instances = try run.rows(InstanceRow.self)
    #expect(instances.map(\.role) == [.secretary, .observer, .voter] && instances.allSatisfy(\.hasServed))
    // The initial observer was ready before the run began.
    #expect(instances.dropFirst().map { $0.bytesReceived ?? 0 > 0 } == [false, true])
    let changes = try run.rows(MembershipRow.self).filter { $0.change != .initial }
    #expect(changes.contains { $0.change == .hire && $0.role == .secretary })
    #expect(changes.contains { $0.change == .addVoter && $0.node == "us-east-2.1" })
    #expect(changes.contains { $0.change == .remove && $0.node == "us-east-1.1" })
    #expect(try run.rows(LatencyRow.self).contains { $0.role == .observer })
    #expect(try run.leftovers().isEmpty)
  }

  @Test func aRevocationJustAfterAnEpochCountsInTheNext() async throws {
    let run = try RealProgram(
      """
      duration: 6s
      system: geo-raft
      costs: none
      fleet: {observers: {us-east-1: 1}}
      spot: {start_up: 0s, boot: 0s}
      policy: {name: static, epoch: 5s}
      faults: [{at: 5001ms, revoke: observer, notice: 0s}]
      """)
    #expect(try await run.finish() == 0, "\(run.text)")
    let epochs = try run.rows(EpochRow.self)
    #expect(epochs.map(\.revocations) == [0, 1] && epochs.first?.counts.observers == 1)
  }

  @Test func aPolicyHiresDismissesAddsAndTransfersLeadership() async throws {
    let scratch = try Scratch()
    let policy = try scratch.file(
      "policy.sh",
      """
      # The fourth voter joins when its process is there; what comes after it waits for that.
      n=0
      place='"instance":"c5.large","market":"on-demand"'
      while read -r seen; do
        case "$n $seen" in
          2*'"change_pending":true'*) echo '[]'; continue ;;
          2*'"id":4,'*) ;;
          2*) echo '[]'; continue ;;
        esac
        case $n in
          0) echo '[{"action":"hire","role":"observer","site":"us-east-1",'"$place"',"reason":"a reader"}]' ;;
          1) echo '[{"action":"add-voter","site":"us-east-2",'"$place"',"reason":"a fourth"}]' ;;
          3) echo '[{"action":"dismiss","node":3,"reason":"no reader"},
                    {"action":"transfer-leadership","node":2,"reason":"there"}]' | tr -d '\\n' && echo ;;
          4) echo '[{"action":"transfer-leadership","node":0,"reason":"and back"}]' ;;
          *) echo '[]' ;;
        esac
        n=$((n + 1))
      done
      """)
    let run = try RealProgram(
      """
      duration: 14s
      system: geo-raft
      costs: none
      spot: {start_up: 0s, boot: 0s}
      policy: {name: external, command: [sh, "\(policy)"], epoch: 1s}
      """)
    #expect(try await run.finish() == 0, "\(run.text)")
    let actions = try run.rows(ActionRow.self)
    #expect(
      actions.map(\.action) == ["hire", "add-voter", "dismiss", "transfer-leadership", "transfer-leadership"],
      "\(actions)")
    // The first leader is random, and may already be the transfer's target.
    #expect(actions.allSatisfy { $0.outcome == .done || $0.refusal == "already-leader" }, "\(actions)")
    #expect(actions.last?.outcome == .done || actions.dropLast().last?.outcome == .done)
    let changes = try run.rows(MembershipRow.self).filter { $0.change != .initial }
    #expect(changes.map(\.change) == [.hire, .addLearner, .addVoter, .dismiss], "\(changes)")
    #expect(changes.map(\.node) == ["us-east-1.o0", "us-east-2.1", "us-east-2.1", "us-east-1.o0"])
    let epochs = try run.rows(EpochRow.self)
    #expect(epochs.map(\.epoch) == Array(0..<14))
    #expect(epochs.allSatisfy { $0.operations.ok > 0 } && epochs[2].counts.observers == 1)
    #expect(try run.leftovers().isEmpty)
  }

  @Test func aKilledDriverLeavesNothing() async throws {
    let run = try RealProgram(Self.endless)
    try await run.wait { try run.processes().contains { $0.stands } }
    // The nodes, the load generators and the cleanup process.
    #expect(try run.processes().count == 6)
    kill(run.pid, SIGKILL)
    _ = try await run.finish()
    try await run.wait { try run.leftovers().isEmpty }
  }

  @Test func anInterruptedRunLeavesWholeTraces() async throws {
    let run = try RealProgram(Self.endless)
    try await run.wait { try run.processes().contains { $0.stands } }
    // Twice, as timeout(1) does.
    kill(run.pid, SIGINT)
    usleep(5_000)
    kill(run.pid, SIGINT)
    #expect(try await run.finish() == 1, "\(run.text)")
    let manifest = try Manifest(directory: run.directory)
    #expect(!manifest.isComplete && manifest.verdict == "unknown" && manifest.remarks.first?.is(.incomplete) == true)
    #expect(run.text.contains("verdict: unknown") && RunCheck(directory: run.directory).outcome().code == .unusable)
    #expect(try RunDirectory.verify(run.directory).isEmpty)
    #expect(try !run.rows(LatencyRow.self).isEmpty)
    #expect(try run.leftovers().isEmpty)
  }

  /// A run that must be interrupted; it is known to be in progress once one of its nodes is paused.
  private static let endless = """
    duration: 60s
    faults: [{at: 2s, pause: any, for: 50s}]
    """

  @Test func aStartThatFailsLeavesNoProcess() async throws {
    // There are fewer descriptors than the processes need.
    let run = try RealProgram("duration: 3s", limits: "ulimit -n 24; ")
    #expect(try await run.finish() == 1, "\(run.text)")
    #expect(run.text.contains("eraft: "))
    #expect(try run.leftovers().isEmpty)
  }
}
