import Raft
import RaftBase
import RaftCloud
import Testing

@testable import RaftExperiment

@Suite("Specs that cannot run as they say")
struct FeasibilityTests {
  private static let fourGigabytes = ["workload[0].keys.count=64000", "workload[0].value=64KiB"]

  @Test(arguments: [
    ("resources: t3.micro", "resources"),
    ("resources: {preset: t3.micro, egress: 1Gbps}", "resources"),
    ("system: geo-raft\nfleet: {observers: {us-west-2: 1}, instance: t3.micro}", "fleet.instance"),
  ])
  func aStateThatExceedsTheMemoryIsRejected(lines: String, key: String) {
    let problems = Samples.problems(Samples.minimal(with: lines), set: Self.fourGigabytes)
    #expect(problems.count == 1)
    #expect(problems.joined().contains("\(key): found t3.micro with 1GiB of memory"))
    #expect(Samples.problems(Samples.minimal(with: lines)) == [])
  }

  @Test func nodesWithoutStateMayBeSmall() throws {
    let text = Samples.minimal(with: "system: geo-raft\nfleet: {secretaries: {us-west-2: 1}, instance: t3.micro}")
    let witness = ["group.witnesses={us-west-2: 1}", "group.overrides=[{nodes: us-west-2.1, instance: t3.micro}]"]
    let loaded = try SpecLoader.parse(text, overrides: Self.fourGigabytes + witness)
    #expect(loaded.warnings == [])
    #expect(loaded.spec.typesWithoutRoomForState == ["t3.micro"])
  }

  @Test func aPolicyMustDecideWithinTheRun() {
    let text = Samples.minimal(with: "policy: {name: reactive}")
    #expect(Samples.problems(text, set: ["duration=1min"]).joined().contains("after which reactive first decides"))
    #expect(Samples.problems(text, set: ["duration=1min", "policy.epoch=10s"]) == [])
    #expect(Samples.problems(text, set: ["duration=2min"]) == [])
  }

  @Test func theFirstLeaderMustNotContradictThePriorities() {
    let settings = ["group.leader=us-east-1", "group.overrides=[{nodes: us-west-2, priority: 5}]"]
    let text = Samples.minimal(with: "")
    #expect(Samples.problems(text, set: settings).joined().contains("expected a site with the highest priority"))
    #expect(Samples.problems(text, set: settings + ["start=cold"]) == [])
    #expect(Samples.problems(text, set: settings + ["group.leader=us-west-2"]) == [])
  }

  @Test func aStoredSpecOpensAsItsRunWas() throws {
    let text = Samples.minimal(with: "resources: {egress: 1Gbps}\npolicy: {name: planner, voters: keep}")
    let spec = try SpecLoader.parse(stored: text, in: ".", source: "stored").spec
    #expect(spec.start == .cold)
    #expect(spec.resourcesPreset == "ideal")
  }

  @Test(arguments: ["planner", "reflex"]) func aPolicyThatManagesVotersTakesNoKeeper(name: String) {
    #expect(
      Samples.problems(Samples.minimal(with: "policy: {name: \(name), voters: keep}")).joined().contains(
        "policy.voters"))
    #expect(Samples.problems(Samples.minimal(with: "policy: {name: \(name)}")) == [])
  }

  @Test func recordingsFromBothEndsOfALinkContradictEachOther() {
    func problems(_ from: String, _ to: String, _ roundTrip: String) -> [String] {
      Samples.problems(
        Samples.minimal(
          with: """
            links:
              overrides:
                - {from: us-east-1, to: us-west-2, round_trips: [[0s, 70ms], [5s, 70ms]]}
                - {from: \(from), to: \(to), round_trips: [[0s, \(roundTrip)], [5s, \(roundTrip)]]}
            """))
    }
    #expect(problems("us-west-2", "us-east-1", "140ms").joined().contains("links.overrides[1].round_trips"))
    #expect(problems("us-west-2", "us-east-1", "70ms") == [])
    #expect(problems("us-east-1", "us-west-2", "140ms") == [])
  }

  @Test(arguments: [
    "cpu_per_turn", "cpu_per_message", "cpu_per_kib", "cpu_per_operation", "load_per_key", "load_per_kib",
  ])
  func cpuTimesThatCouldOverflowAreRejected(key: String) {
    #expect(Samples.problems(Samples.minimal, set: ["resources.\(key)=3650d"]).joined().contains("at most 1s"))
  }

  @Test func theReferenceStatesTheLimitAtWhichAKeyIsRejected() {
    let huge = [
      "whole number": "99999999999", "a whole number": "99999999999", "size": "1000GiB", "duration": "3000d",
      "number": "99999999999", "a mapping from sites to whole": "{us-east-1: 99999}",
    ]
    var checked = 0
    for key in SpecReference.keys where !key.path.replacing("workload[]", with: "").contains("[]") {
      guard let value = huge.first(where: { key.type.hasPrefix($0.key) })?.value else { continue }
      let path = key.path.replacing("[]", with: "[0]")
      let problem = Samples.problems(Samples.minimal, set: ["\(path)=\(value)"]).first {
        $0.contains("\(path): found") || $0.contains("\(path).")
      }
      guard let limit = problem?.firstMatch(of: /expected .*(?:at most|from \d+ to) (\d+\w*)$/)?.1 else { continue }
      checked += 1
      #expect(key.value.contains(limit), "\(key.path): \(limit)")
    }
    #expect(checked > 25)
  }
}
