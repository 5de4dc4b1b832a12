import ArgumentParser
import Foundation
import Raft
import RaftExperiment
import RaftExperimentEngine
import RaftSimulatedWorld
import RaftTraces
import RaftWorkload
import Testing

@testable import eraft

@Suite("Explanations of slow operations and elections")
struct ExplainCommandTests {
  /// Three voters with a round trip of 2 ms.
  private static let spec = """
    name: planted
    duration: 3s
    warmup: 1s
    sites: [us-east-1]
    links: {matrix: {us-east-1: {us-east-1: 2ms}}}
    group: {voters: {us-east-1: 3}, leader: us-east-1, heartbeat: 50ms, election_timeout: [400ms, 600ms]}
    workload: [{mix: ycsb-a, rate: 100/s, keys: {count: 10}}]
    """
  private static let crash = "faults=[{at: 1500ms, crash: leader}]"
  private static let fleet = ["system=geo-raft", "spot={start_up: 0s, boot: 0s}", "group.relay.timeout=150ms"]
  private static let twoSites = ["sites=[us-east-1, us-west-2]", "links={}", "duration=8s"]
  private static let remoteObserver = fleet + twoSites + ["fleet.observers={us-west-2: 1}"]

  private let scratch: Scratch
  private var directory: String { "\(scratch.path)/run" }

  init() throws { scratch = try Scratch() }

  @discardableResult
  private func run(_ overrides: [String]) throws -> ExperimentSpec {
    let spec = try SpecLoader.parse(Self.spec, overrides: overrides).spec
    _ = try ExperimentRun(spec, directory: directory).run()
    return spec
  }

  private func command(_ arguments: String...) throws -> ExplainCommand { try .parse([directory] + arguments) }

  private func slowest(_ overrides: [String]) throws -> Explanation {
    try run(overrides)
    let explanation = try #require(try command("--slowest").explain().first)
    let rows = try CSVReader<LatencyRow>.readAll(path: "\(directory)/latency.csv").rows
    let longest = try #require(rows.filter { $0.intended >= .zero + .seconds(1) }.map(\.latency).max())
    expectNoGaps(in: explanation, upTo: longest)
    return explanation
  }

  private func expectNoGaps(in explanation: Explanation, upTo duration: TimeSpan) {
    #expect([0] + explanation.steps.map(\.end) == explanation.steps.map(\.start) + [duration.nanoseconds / 1_000])
    #expect(explanation.parts.reduce(0) { $0 + $1.length } == duration.nanoseconds / 1_000)
    #expect(explanation.causes.reduce(0) { $0 + $1.length } == duration.nanoseconds / 1_000)
  }

  private func length(of part: DelayPart, in explanation: Explanation) -> Int64 {
    explanation.parts.first { $0.part == part }?.length ?? 0
  }

  private func edit(_ file: String, _ change: (String) -> String) throws {
    let path = "\(directory)/\(file)"
    try change(String(contentsOfFile: path, encoding: .utf8)).write(toFile: path, atomically: false, encoding: .utf8)
  }

  private func refusal(_ command: ExplainCommand) -> String {
    let outcome = command.outcome(analysis: nil)
    #expect(outcome.code == .unusable && outcome.output.isEmpty)
    return outcome.errors.joined()
  }

  @Test("A run without latency.csv has the same explanation at a time as one with it")
  func withoutLatencies() throws {
    let lengths = try ["all", "none"].map { recorded in
      try? FileManager.default.removeItem(atPath: directory)
      try run([Self.crash, "record.latency=\(recorded)"])
      return try #require(try command("--at", "1600ms").explain().first).steps.map(\.end)
    }
    #expect(lengths[0] == lengths[1] && lengths[0].last ?? 0 > 100_000)
  }

  @Test("A time that was skipped is explained by an operation of its window, also without latency.csv")
  func skippedTime() throws {
    try run(["duration=20min", "sampling={epoch: 20min, window: 1s}", "record.latency=none"])
    let window = try #require(try CSVReader<SegmentRow>.readAll(path: "\(directory)/segments.csv").rows.last)
    guard case .operation(let row) = try #require(try command("--at", "19min").explain().first).subject else {
      throw RunError("it explained an election")
    }
    #expect(row.intended <= window.end && row.intended + row.latency >= window.start)
  }

  // MARK: Planted causes

  @Test("A slow disk at the leader")
  func slowDisk() throws {
    let explanation = try slowest(["faults=[{at: 1500ms, disk: leader, problem: slow, slower_by: 60ms, for: 300ms}]"])
    #expect(explanation.cause?.part == .fsync && explanation.cause?.step.location == "us-east-1.0")
    #expect(length(of: .fsync, in: explanation) > explanation.duration * 9 / 10)
  }

  @Test("A slow disk matters only if its follower is needed for the quorum", arguments: [1, 2])
  func slowFollowers(count: Int) throws {
    let faults = (1...count).map { "{at: 1500ms, disk: us-east-1.\($0), problem: slow, slower_by: 60ms, for: 300ms}" }
    let explanation = try slowest(["faults=[\(faults.joined(separator: ", "))]"])
    if count == 1 { return #expect(length(of: .fsync, in: explanation) < 10_000) }
    #expect(explanation.cause?.part == .fsync && explanation.cause?.step.location != "us-east-1.0")
  }

  @Test("A full NIC, also where its backpressure queues operations at the client")
  func fullNIC() throws {
    let explanation = try slowest([
      "resources={preset: m5.large, egress: 4Mbps}", "workload[0].value=4KiB", "workload[0].mix=ycsb-c",
      "workload[0].rate=115/s", "clients.sessions=4",
    ])
    #expect(explanation.cause?.part == .nicQueue && explanation.bottleneck?.resource == "the NIC of us-east-1.0")
    #expect(explanation.bottleneck?.flows.first?.kind == "replies")
    let queued = length(of: .clientQueue, in: explanation)
    #expect(queued > 0 && explanation.partsAhead.reduce(0) { $0 + $1.length } == queued)
  }

  @Test("A read that is rejected as overloaded is traced to the NIC, although its read index is slow")
  func rejectedRead() throws {
    let links = ["from: us-east-1, to: us-west-2", "from: us-west-2, to: us-east-1"]
    let explanation = try slowest(
      Self.twoSites + [
        "group={voters: {us-east-1: 1, us-west-2: 2}, leader: us-east-1, max_queueing: 100ms}",
        "workload=[{sites: [us-east-1], mix: ycsb-c, rate: 130/s, keys: {count: 10}, value: 4KiB}]",
        "resources={preset: m5.large, egress: 4Mbps}", "clients.max_queueing=none",
        "faults=[\(links.map { "{at: 0s, link: {\($0), delay: 150ms}}" }.joined(separator: ", "))]",
      ])
    #expect(explanation.cause?.part == .nicQueue && length(of: .retry, in: explanation) > explanation.duration / 2)
  }

  @Test("A write that waits for a distant holder, and a read that waits there for a write")
  func readLeases() throws {
    let write = try slowest([
      "sites=[us-east-1, us-west-2]", "links={}", "group.learners={us-west-2: 1}", "group.read_leases={drift: 200ppm}",
      "clients.read_from=nearest", "workload[0].mix=ycsb-b", "workload[0].keys.count=1", "duration=10s",
    ])
    #expect(length(of: .holderWait, in: write) > 60_000)
    let rows = try CSVReader<LatencyRow>.readAll(path: "\(directory)/latency.csv").rows
    // A moment at which a slow read is the only operation in flight.
    let moment = try #require(
      (2_000..<10_000).first { milliseconds in
        let now = Instant.zero + .milliseconds(Int64(milliseconds))
        let inFlight = rows.filter { ($0.intended...$0.intended + $0.latency).contains(now) }
        return inFlight.count == 1 && inFlight[0].operation == .read && inFlight[0].latency > .milliseconds(10)
      })
    #expect(try command("--at", "\(moment)ms").explain().first?.cause?.part == .conflictWait)
  }

  @Test("An election, which lasts as long as elections.csv says")
  func election() throws {
    let explanation = try slowest([Self.crash, "clients.timeout=100ms"])
    #expect(explanation.cause?.part == .crash && explanation.parts.first?.part == .election)
    let row = try CSVReader<ElectionRow>.readAll(path: "\(directory)/elections.csv").rows[1]
    #expect(length(of: .election, in: explanation) == (row.won - max(row.lost, explanation.start)).nanoseconds / 1_000)

    let campaign = try #require(try command("--election", "2").explain().first)
    expectNoGaps(in: campaign, upTo: row.leaderless)
    #expect(campaign.cause?.part == .electionTimeout)
    // A round trip for the pre-vote and one for the vote, and the term is made durable at both ends.
    #expect((4_000...4_010).contains(length(of: .voting, in: campaign)))
    #expect(Set(campaign.steps.filter { $0.part == .fsync }.map(\.location)).count == 2)
  }

  @Test("A revoked observer")
  func revokedObserver() throws {
    let explanation = try slowest(
      Self.fleet + [
        "fleet.observers={us-east-1: 1}", "workload[0].mix=ycsb-c", "workload[0].rate=1000/s", "duration=1600ms",
        "faults=[{at: 1500ms, revoke: observer, notice: 0s}]",
      ])
    #expect(explanation.cause?.part == .revocation)
    #expect(explanation.cause?.step.detail.contains(try #require(explanation.marks.first).node) == true)
  }

  @Test("A follower that crashed while it served reads")
  func crashedFollower() throws {
    let explanation = try slowest(["clients.read_from=nearest", "faults=[{at: 1500ms, crash: follower}]"])
    #expect(explanation.cause?.part == .crash)
  }

  @Test("A short pause of the leader is no election")
  func pause() throws {
    let explanation = try slowest(["faults=[{at: 1500ms, pause: leader, for: 200ms}]"])
    #expect(explanation.cause?.part == .pause && length(of: .election, in: explanation) == 0)
  }

  @Test(
    "Without a fault, each hop costs its link's delay",
    arguments: [
      (["workload[0].mix=write-only"], DelayPart.quorumWait, Int64(2_000)),
      (["workload[0].mix=ycsb-c"], .readIndex, 2_000),
      (fleet + ["workload[0].mix=ycsb-c", "fleet.observers={us-east-1: 1}"], .readIndex, 4_000),
    ])
  func hops(overrides: [String], part: DelayPart, expected: Int64) throws {
    let explanation = try slowest(overrides + ["resources=ideal", "costs=none", "workload[0].arrival=constant"])
    #expect(length(of: .network, in: explanation) == 2_000 && length(of: part, in: explanation) == expected)
    #expect(explanation.steps.allSatisfy { $0.isInFlight && $0.length == 1_000 })
  }

  // MARK: Root causes

  @Test("Reads time out at an observer behind a partition, which is an outage of its site")
  func partitionedObserver() throws {
    let explanation = try slowest(
      Self.remoteObserver + [
        "workload[0].mix=ycsb-c",
        "faults=[{at: 2900ms, pause: follower, for: 2s}, {at: 3s, partition: [[us-east-1], [us-west-2]], for: 2s}]",
      ])
    #expect(explanation.cause?.part == .partition)
    #expect(explanation.steps.contains { $0.part == .readIndex && $0.cause == .partition })
    #expect(!explanation.causes.contains { $0.part == .retry })
    #expect(explanation.siteOutage?.site == "us-west-2" && explanation.siteOutage?.servedSites == ["us-east-1"])
  }

  @Test("Redirects after a partition has healed are traced to it, since clients still avoid the leader")
  func avoidedLeader() throws {
    let spec = try run(
      Self.twoSites + [
        "workload[0].mix=write-only", "group.learners={us-west-2: 1}",
        "faults=[{at: 3s, partition: [[us-east-1], [us-west-2]], for: 1500ms}]",
      ])
    let rows = try CSVReader<LatencyRow>.readAll(path: "\(directory)/latency.csv").rows
    let row = try #require(rows.filter { $0.intended.seconds > 4.5 }.max { $0.latency < $1.latency })
    let replay = try Replay(spec, of: [.operation(row)], revocations: [], directory: "\(scratch.path)/replay")
    let explanation = try replay.explain()[0]
    #expect(explanation.parts.first?.part == .retry && explanation.cause?.part == .partition)
  }

  @Test("A read has its read index, and waits for the observer to catch up")
  func catchUp() throws {
    let explanation = try slowest(
      Self.remoteObserver + [
        "duration=11s", "faults=[{at: 4s, pause: observer, for: 6s}]",
        "workload=[{sites: [us-east-1], mix: ycsb-a, rate: 100/s, value: 16KiB, keys: {count: 1000}}, "
          + "{from: 10s, sites: all, mix: ycsb-c, rate: 20/s}]",
      ])
    #expect(explanation.cause?.part == .catchUp && explanation.cause?.step.location == "us-west-2.o0")
  }

  @Test("The crash of a whole region is one cause, and of a part of it is not", arguments: [true, false])
  func regionOutage(isWhole: Bool) throws {
    let faults = (0..<(isWhole ? 3 : 2)).map { "{at: 3s, crash: us-east-1.\($0), restart_after: 2s}" }
    let explanation = try slowest(Self.twoSites + ["faults=[\(faults.joined(separator: ", "))]"])
    #expect(explanation.cause?.part == (isWhole ? .regionOutage : .crash) && explanation.siteOutage == nil)
    #expect(Render.cause(of: explanation).hasSuffix("all 3 machines in us-east-1 went down") == isWhole)
  }

  @Test("A full link's traffic is split by bytes: each write goes to a learner, and as many values go to readers")
  func fullLink() throws {
    let explanation = try slowest(
      Self.twoSites + [
        "links.overrides=[{from: [us-east-1], to: [us-west-2], bandwidth: 3Mbps}]", "group.learners={us-west-2: 1}",
        "workload[0].sites=[us-west-2]", "workload[0].value=4KiB",
      ])
    let link = try #require(explanation.bottleneck)
    #expect(explanation.cause?.part == .linkQueue && link.resource == "the link from us-east-1 to us-west-2")
    let replies = try #require(link.flows.first { $0.kind == "replies" })
    #expect(replies.sender == "us-east-1.0" && (30...70).contains(replies.bytes * 100 / link.bytes))
    #expect(Int64(link.bytes) * 8 / 3 <= explanation.duration * 11 / 10)
  }

  @Test("A lost majority is traced to all the failures that it took, in any order", arguments: [false, true])
  func lostMajority(isReversed: Bool) throws {
    let faults = ["us-west-2", "eu-central-1"].map { "{at: 3s, crash: \($0), restart_after: 3s}" }
    let explanation = try slowest([
      "sites=[us-east-1, us-west-2, eu-central-1]", "links={}", "duration=9s", "workload[0].sites=[us-east-1]",
      "group.voters={us-east-1: 2, us-west-2: 2, eu-central-1: 1}",
      "faults=[\((isReversed ? faults.reversed() : faults).joined(separator: ", "))]",
    ])
    #expect(explanation.cause?.part == .regionOutage)
    #expect(
      explanation.cause?.step.reason
        == "all 2 machines in us-west-2 went down and eu-central-1.0 went down, which left 2 of 5 voters")
  }

  @Test("Cutting off the leader's region is an outage of that region, although the others need an election")
  func isolatedLeaderRegion() throws {
    let explanation = try slowest([
      "sites=[us-east-1, us-west-2, eu-central-1]", "links={}", "duration=16s", "workload[0].mix=write-only",
      "group={voters: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}, leader: us-east-1}",
      "faults=[{at: 4s, partition: [[us-east-1], [us-west-2, eu-central-1]], for: 11s}]",
    ])
    #expect(explanation.siteOutage?.site == "us-east-1")
    #expect(explanation.siteOutage?.servedSites == ["eu-central-1", "us-west-2"])
  }

  @Test("A queue behind too few sessions is not blamed on the ordinary round trips ahead")
  func tooFewSessions() throws {
    let explanation = try slowest(Self.twoSites + ["clients.sessions=1"])
    #expect(explanation.cause?.part == .clientQueue && Render.cause(of: explanation).contains("clients.sessions"))
  }

  @Test("A leadership transfer after a notice is traced to the revocation")
  func transferAfterNotice() throws {
    let explanation = try slowest([
      "group.market=spot", "duration=4s", "faults=[{at: 2s, revoke: leader, notice: 1s}]", "workload[0].rate=2000/s",
    ])
    #expect(explanation.cause?.part == .revocation && Render.cause(of: explanation).hasSuffix("revocation notice"))
  }

  @Test("A link that a state transfer fills is named, even where propagation takes longer")
  func transferOnALongLink() throws {
    let explanation = try slowest([
      "sites=[us-east-1, ap-northeast-1]", "links={bandwidth: 20Mbps}", "duration=8s", "spot={start_up: 0s, boot: 0s}",
      "faults=[{at: 6s, add: ap-northeast-1, as: learner}]",
      "workload=[{mix: ycsb-b, rate: 300/s, value: 4KiB, keys: {count: 10000}}]",
    ])
    #expect(explanation.cause?.part == .network && explanation.bottleneck?.cause == .linkQueue)
    #expect(Render.explanation(explanation).contains("also: link-queue"))
  }

  // MARK: The replay

  @Test("Tracing does not change the run")
  func sameBytes() throws {
    let spec = try run(Self.fleet + [Self.crash, "fleet.observers={us-east-1: 1}", "links.loss=1%"])
    let rows = try CSVReader<LatencyRow>.readAll(path: "\(directory)/latency.csv").rows
    let subjects = stride(from: 0, to: rows.count, by: 10).map { ReplaySubject.operation(rows[$0]) }
    let replayed = "\(scratch.path)/replay"
    let explanations = try Replay(spec, of: subjects, revocations: [], directory: replayed).explain(toEnd: true)
    #expect(try Manifest(directory: replayed) == Manifest(directory: directory))
    #expect(explanations.count == subjects.count)
    for (index, explanation) in explanations.enumerated() {
      expectNoGaps(in: explanation, upTo: rows[index * 10].latency)
    }
  }

  @Test("A sampled run is explained on its own clock")
  func sampled() throws {
    try run(["duration=2h", "sampling={epoch: 1h, window: 1s}", "faults=[{at: 90min, crash: leader}]"])
    let explanation = try #require(try command("--at", "5400.2s").explain().first)
    #expect(explanation.cause?.part == .crash && abs(explanation.start.seconds - 5_400) < 0.2)
    func isNoted(at time: String) throws -> Bool {
      try command("--at", time).outcome(analysis: nil).output.contains { $0.hasPrefix("No simulated operation") }
    }
    #expect(try isNoted(at: "30min") && !isNoted(at: "5400.2s"))
  }

  @Test("The files hold the critical path, and a rerun removes them")
  func files() throws {
    try run([Self.crash])
    #expect(try command("--election", "2").outcome(analysis: nil).code == .success)
    let data = try Data(contentsOf: URL(fileURLWithPath: "\(directory)/explain/election-2/trace.json"))
    let trace = try #require(try JSONSerialization.jsonObject(with: data) as? [String: Any])
    let events = try #require(trace["traceEvents"] as? [[String: Any]])
    let phases = events.compactMap { $0["ph"] as? String }
    #expect(phases.count { $0 == "b" } == phases.count { $0 == "e" } && phases.contains("b"))
    let timeout = try #require(events.first { $0["name"] as? String == "election-timeout" })
    #expect(timeout["ts"] as? Int == 1_500_000)
    try run(["seed=2"])
    #expect(!FileManager.default.fileExists(atPath: "\(directory)/explain"))
  }

  @Test("A different binary, a different result and an external policy are rejected")
  func refusals() throws {
    try run([Self.crash])
    #expect(refusal(try command("--election", "3")).contains("the run has 2"))
    #expect(refusal(try command("--at", "1h")).contains("after the run"))
    try edit("manifest.json") { $0.replacing("\"build\": \"", with: "\"build\": \"0") }
    #expect(refusal(try command("--slowest")).contains("another binary made it"))
    #expect(try command("--slowest", "--any-build", "--json").outcome(analysis: nil).code == .success)
    try edit("manifest.json") { $0.replacing("seed: 1", with: "seed: 2") }
    #expect(refusal(try command("--slowest", "--any-build")).contains("does not match"))
    #expect(refusal(try command("--election", "2", "--any-build")).contains("does not match"))

    var manifest = try Manifest(directory: directory)
    let policy = "policy={name: external, command: [touch, \(scratch.path)/started], epoch: 1s}"
    manifest.spec = try SpecLoader.parse(Self.spec, overrides: [policy]).spec.canonicalYAML
    try edit("manifest.json") { _ in manifest.json }
    #expect(refusal(try command("--slowest", "--any-build")).contains("--run-policy"))
    #expect(!FileManager.default.fileExists(atPath: "\(scratch.path)/started"))
  }
}
