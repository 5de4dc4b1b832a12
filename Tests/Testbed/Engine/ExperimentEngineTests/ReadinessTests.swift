import Foundation
import Raft
import RaftExperiment
import RaftRecomputation
import RaftTraces
import RaftVerification
import Testing

@testable import RaftExperimentEngine
@testable import RaftSimulatedWorld

/// What runs record about new nodes, and when those nodes serve.
@Suite struct ReadinessTests {
  /// The state has 1 MB, and crosses a link of 8 Mbit/s.
  private func run(_ overrides: [String], in scratch: borrowing Scratch) throws -> RunOutcome {
    let spec = try SpecLoader.parse(
      """
      name: readiness
      start: cold
      duration: 20s
      warmup: 0s
      system: geo-raft
      sites: [us-east-1, us-west-2]
      links: {bandwidth: 8Mbps}
      group: {voters: {us-east-1: 3}}
      fleet: {observers: {us-west-2: 1}}
      spot: {start_up: 1s, boot: 2s, revocation: {model: none}}
      workload: [{sites: [us-west-2], mix: ycsb-b, rate: 20/s, keys: {count: 1000}, value: 1KiB}]
      """, overrides: overrides
    ).spec
    let outcome = try ExperimentRun(spec, directory: "\(scratch.path)/\(UUID().uuidString)").run()
    #expect(outcome.report.verdict == .pass)
    #expect(try findings(outcome) == [])
    return outcome
  }

  private func lateFleet(seconds: Double) -> String {
    "nodes of the initial fleet became ready up to \((10 * seconds).rounded(.up) / 10) s after the warm-up"
  }

  private func missing(_ count: String, _ cause: String? = nil) -> String {
    "\(count) instances of the initial fleet never served: "
      + (cause ?? "the run ended first (spot.start_up and spot.boot delay every new node)")
  }

  private let rejected = "rejected by the pool"

  private func findings(_ outcome: RunOutcome) throws -> [String] {
    let check = DerivedFilesCheck(directory: outcome.directory, manifest: try Manifest(directory: outcome.directory))
    return check.run().items.filter { $0.finding != .follows }.map(\.file)
  }

  @Test("Every step is recorded, in full and sampled runs", arguments: ["none", "{epoch: 20s, window: 1s}"])
  func steps(sampling: String) throws {
    let scratch = try Scratch()
    let outcome = try run(
      [
        "sampling=\(sampling)", "duration=60s", "fleet.secretaries={us-east-1: 1}",
        "faults=[{at: 40s, add: us-west-2}]",
      ],
      in: scratch)
    let instances = try rows(InstanceRow.self, outcome)
    try #require(instances.map(\.role) == [.secretary, .observer, .voter])
    #expect(instances.map(\.requested.seconds) == [0, 0, 40] && instances.map(\.launched?.seconds) == [1, 1, 41])
    #expect(instances.map(\.started?.seconds) == [3, 3, 43] && instances[0].ready == instances[0].started)
    for row in instances.dropFirst() {
      #expect((4..<12).contains(row.timeToReady?.seconds ?? 0))
      #expect((1_000_000..<2_000_000).contains(row.bytesReceived ?? 0))
    }
    #expect(instances.allSatisfy { $0.endedBy == .endOfRun && $0.hasServed })
    #expect(try outcome.remarks.texts == [lateFleet(seconds: #require(instances[1].ready).seconds)])
    let firstRead = try #require(rows(LatencyRow.self, outcome).first { $0.role == .observer })
    #expect(try firstRead.intended + firstRead.latency > #require(instances[1].ready))
  }

  @Test("A notice ends an observer's service only shortly before its termination", arguments: [1.0, 4])
  func notice(lead: Double) throws {
    let scratch = try Scratch()
    let outcome = try run(
      [
        "fleet.secretaries={us-east-1: 1}",
        "faults=[{at: 10s, revoke: observer, notice: 8s}, {at: 10s, revoke: secretary, notice: 8s}]",
      ] + (lead == 1 ? [] : ["fleet.drain=4s"]), in: scratch)
    #expect(try rows(InstanceRow.self, outcome).map(\.draining?.seconds) == [lead == 1 ? 10 : 14, 18 - lead])
    #expect(try rows(RevocationRow.self, outcome).map(\.activity) == ["draining", "retiring"])
    let operations = try rows(LatencyRow.self, outcome)
    let last = try #require(operations.last { $0.role == .observer })
    #expect((17.5 - lead...18 - lead).contains(last.started.seconds))
    #expect(operations.allSatisfy { $0.outcome == .ok })
  }

  @Test("A node that never served gets a remark")
  func neverServed() throws {
    let scratch = try Scratch()
    let short = try run(["duration=3200ms", "fleet.observers={us-west-2: 4}"], in: scratch)
    let names = "us-west-2.o0, us-west-2.o1, us-west-2.o2 and 1 more"
    #expect(short.remarks.texts.contains("\(names) never served: the run ended at most 0.2 s after they started"))
    let revoked = try run(["duration=6s", "faults=[{at: 3500ms, revoke: observer, notice: 0s}]"], in: scratch)
    let revocation = "us-west-2.o0 never served: its instance was revoked 0.5 s after it started"
    #expect(revoked.remarks.texts == [missing("1 of 1", "revoked"), revocation])
    #expect(try rows(RevocationRow.self, revoked).map(\.activity) == ["catching up"])
    let pending = try run(["duration=2s", "spot.start_up=5s"], in: scratch)
    #expect(try rows(InstanceRow.self, pending).map(\.endedBy) == [.endOfRun])
    #expect(pending.remarks.texts == [missing("1 of 1")])
  }

  /// The secretary is ready when it starts, at 3 s; the observer needs longer than the run has left.
  @Test func aFleetThatIsPartlyReadyAtTheEndGetsARemark() throws {
    let scratch = try Scratch()
    let outcome = try run(["duration=3800ms", "fleet.secretaries={us-east-1: 1}"], in: scratch)
    let started = missing("1 of 2", "they had started, but were still cut off or catching up at the end")
    #expect(outcome.remarks.texts.filter { $0.contains("initial fleet") } == [lateFleet(seconds: 3), started])
  }

  /// Python's `json` drops the trailing zeros of numbers.
  @Test func aManifestThatWasSavedAgainStillFollows() throws {
    let scratch = try Scratch()
    let outcome = try run(["duration=4s"], in: scratch)
    let path = "\(outcome.directory)/\(Manifest.fileName)"
    let text = try String(contentsOfFile: path, encoding: .utf8)
    let saved = text.replacing(/(: \d+\.\d+?)0+([,}\n])/) { $0.1 + $0.2 }
    #expect(saved != text)
    try saved.write(toFile: path, atomically: true, encoding: .utf8)
    #expect(try findings(outcome) == [])
  }

  @Test func aRejectedFleetGetsARemarkAfterAnyWarmUp() throws {
    let scratch = try Scratch()
    let outcome = try run(["spot.capacity=0", "warmup=10s"], in: scratch)
    #expect(outcome.remarks.texts == [missing("1 of 1", rejected)])
  }

  /// The policy replaces the rejected observers at its first decision, at 60 s.
  @Test(arguments: [0, 1])
  func aReplacedFleetIsLateUntilItHasItsInitialSize(capacity: Int) throws {
    let scratch = try Scratch()
    let spec = [
      "duration=90s", "fleet.observers={us-west-2: 2}", "spot.capacity=\(capacity)",
      "policy={name: static, fallback: true}",
    ]
    let outcome = try run(spec, in: scratch)
    let last = try #require(rows(InstanceRow.self, outcome).compactMap(\.ready).max()).seconds
    let delay = (10 * last).rounded(.up) / 10
    #expect(
      outcome.remarks.texts.suffix(2) == [
        missing("\(2 - capacity) of 2", rejected),
        "with nodes that were hired later, the fleet reached its initial size \(delay) s after the warm-up",
      ])
    #expect(try run(spec + ["warmup=\(delay)s"], in: scratch).remarks.texts == [])
  }

  /// The pool holds one instance, so the two observers never serve together.
  @Test func theSuccessorOfARevokedNodeDoesNotReplaceARejectedOne() throws {
    let scratch = try Scratch()
    let outcome = try run(
      [
        "duration=50s", "warmup=40s", "fleet.observers={us-west-2: 2}", "spot.capacity=1",
        "policy={name: static, epoch: 5s}", "faults=[{at: 12s, revoke: observer, notice: 0s}]",
      ], in: scratch)
    try #require(rows(InstanceRow.self, outcome).count { $0.ready?.seconds ?? 50 < 40 } == 2)
    #expect(outcome.remarks.texts == [missing("1 of 2", rejected)])
  }

  @Test(arguments: [(NodeRole.observer, "", true), (.secretary, "", false), (.observer, "elsewhere", false)])
  func onlyANodeOfTheSameRoleAndSiteIsAReplacement(role: NodeRole, site: String, replaces: Bool) {
    var (failed, later) = (InstanceRow.blank, InstanceRow.blank)
    failed.endedBy = .rejection
    (later.role, later.site) = (role, site)
    (later.requested, later.ready, later.end) = (.zero + .seconds(1), .zero + .seconds(2), .zero + .seconds(10))
    let remarks = RunRemarks.on([failed, later], warmup: .seconds(5), duration: .seconds(10)).texts
    #expect(remarks == (replaces ? [] : [missing("1 of 1", rejected)]))
  }

  @Test func aReplacementThatIsLostInTheWarmUpDoesNotCount() {
    var (failed, later) = (InstanceRow.blank, InstanceRow.blank)
    failed.endedBy = .rejection
    (later.requested, later.ready, later.end) = (.zero + .seconds(1), .zero + .seconds(2), .zero + .seconds(4))
    #expect(
      RunRemarks.on([failed, later], warmup: .seconds(5), duration: .seconds(10)).texts == [missing("1 of 1", rejected)]
    )
  }

  @Test func aNodeThatDrainsBeforeItIsReadyIsMissing() {
    var row = InstanceRow.blank
    (row.draining, row.ready, row.endedBy) = (.zero + .seconds(6), .zero + .seconds(7), .provider)
    #expect(RunRemarks.on([row], warmup: .seconds(5), duration: .seconds(10)).texts == [missing("1 of 1", "revoked")])
  }

  @Test func aCancelledNodeIsNotMissingAndALaterOneIsNotLate() {
    var (cancelled, later) = (InstanceRow.blank, InstanceRow.blank)
    cancelled.endedBy = .user
    (later.requested, later.ready) = (.zero + .seconds(5), .zero + .seconds(8))
    #expect(RunRemarks.on([cancelled, later], warmup: .zero, duration: .seconds(10)).texts == [])
  }

  /// The observer starts at 3 s, and then needs over a second to fetch the state.
  @Test(arguments: [(0, true), (3, true), (12, false)])
  func aFleetThatIsReadyAfterTheWarmUpGetsARemark(warmup: Int, isLate: Bool) throws {
    let scratch = try Scratch()
    let outcome = try run(["warmup=\(warmup)s"], in: scratch)
    let ready = try #require(rows(InstanceRow.self, outcome).first?.ready)
    #expect(outcome.remarks.texts == (isLate ? [lateFleet(seconds: ready.seconds - Double(warmup))] : []))
  }

  @Test("A wrong cell or a missing row in instances.csv is detected")
  func wrongCells() throws {
    let scratch = try Scratch()
    let outcome = try run(["duration=8s"], in: scratch)
    let path = "\(outcome.directory)/instances.csv"
    let lines = try String(contentsOfFile: path, encoding: .utf8).split(separator: "\n")
    let names = lines[0].split(separator: ",")
    let wrong = [
      ("instance", "9"), ("node", "other"), ("site", "us-east-1"), ("market", "on-demand"), ("requested_s", "0.500000"),
      ("launched_s", "2.000000"), ("started_s", "3.100000"), ("ready_s", "7.999999"), ("time_to_ready_s", ""),
      ("bytes_to_ready", ""), ("draining_s", "9.000000"), ("end_s", "7.999999"), ("ended_by", "user"),
    ]
    for (column, text) in wrong {
      var cells = lines[1].split(separator: ",", omittingEmptySubsequences: false)
      cells[try #require(names.firstIndex(of: column[...]))] = text[...]
      try "\(lines[0])\n\(cells.joined(separator: ","))\n".write(toFile: path, atomically: true, encoding: .utf8)
      #expect(try findings(outcome) == ["instances.csv"], "\(column)")
    }
    try "\(lines[0])\n".write(toFile: path, atomically: true, encoding: .utf8)
    #expect(try findings(outcome) == ["instances.csv"])
  }

  @Test("Shed operations are counted, and are still failures")
  func shed() throws {
    let scratch = try Scratch()
    let outcome = try run(
      ["duration=4s", "clients={sessions: 1, queue_limit: 2}", "workload[0].rate=100/s"], in: scratch)
    let unsent = try rows(LatencyRow.self, outcome).count { $0.attempts == 0 }
    #expect(unsent > 100 && outcome.summary.total?.shed == unsent && outcome.summary.total?.failed ?? 0 >= unsent)
    let windows = try rows(LatencyWindowRow.self, outcome).filter { $0.site == "all" && $0.operation == "all" }
    #expect(windows.compactMap(\.shed).reduce(0, +) == unsent)
  }
}

extension [Remark] {
  fileprivate var texts: [String] { map(\.text) }
}
