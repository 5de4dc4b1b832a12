import Testing

@testable import RaftExperiment

/// Settings that real processes on one machine cannot support are rejected before anything starts.
@Suite struct RealWorldTests {
  @Test(
    arguments: [
      (
        "faults: [{at: 1s, clock: leader, error: 100ppm}]",
        "spec.yaml:9:26: faults[0].clock: found a clock fault with world: local, expected world: simulated: processes on one machine share its clock"
      ),
      (
        "faults: [{at: 1s, disk: leader, problem: stall}]",
        "spec.yaml:9:25: faults[0].disk: found a disk fault with world: local, expected world: simulated: faults cannot be injected into real disks"
      ),
      (
        "record: {checks: every-step}",
        "spec.yaml:9:18: record.checks: found every-step with world: local, expected end: the steps of real processes cannot be observed"
      ),
      (
        "record: {pcap: true}",
        "spec.yaml:9:16: record.pcap: found true with world: local, expected false, or world: netns, which has packets"
      ),
      (
        "faults: [{at: 1s, link: {duplication: 10%}}]",
        "spec.yaml:9:39: faults[0].link.duplication: found it with world: local, expected delay, jitter, loss or bandwidth: only those change while real processes run"
      ),
      (
        "sampling: {epoch: 10s, window: 1s}",
        "spec.yaml:9:11: sampling: found sampling with world: local, expected none: real time cannot be skipped; eraft run --interval runs a part"
      ),
    ])
  func itIsRefusedWithItsPlace(text: String, problem: String) throws {
    let spec = """
      name: tiny
      world: local
      sites: [us-east-1]
      group:
        voters: {us-east-1: 3}
      duration: 20s
      workload:
        - {mix: ycsb-a, rate: 10/s}
      \(text)
      """
    do {
      _ = try SpecLoader.parse(spec)
      Issue.record("it was accepted")
    } catch {
      #expect(error.problems.map(\.description).contains(problem), "\(error)")
    }
    #expect(throws: Never.self) { try SpecLoader.parse(spec.replacing(text, with: "")) }
    // The `netns` world has packets and a switch, but also runs on one machine.
    let behindASwitch = spec.replacing("world: local", with: "world: netns")
    if text.contains("pcap") || text.contains("duplication") {
      #expect(throws: Never.self) { try SpecLoader.parse(behindASwitch) }
    } else {
      #expect(throws: SpecError.self) { try SpecLoader.parse(behindASwitch) }
    }
  }
}
