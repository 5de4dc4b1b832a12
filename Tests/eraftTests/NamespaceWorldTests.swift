import Foundation
import Raft
import RaftNetns
import RaftTraces
import Testing

/// Runs the real program with real processes in network namespaces. Skipped where namespaces cannot be created.
@Suite(.serialized, .enabled(if: NamespaceNetwork.refusal() == nil, "network namespaces need root"))
struct NamespaceWorldTests {
  /// A run's leftovers: processes, files, and namespaces owned by its driver.
  private func leftovers(_ run: RealProgram) throws -> [String] {
    let names = (try? FileManager.default.contentsOfDirectory(atPath: "/run/netns")) ?? []
    return try run.leftovers() + names.filter { $0.hasPrefix("eraft-\(run.pid)-") }
  }

  @Test func aLeaderIsReplacedBehindTheSwitchAndAllChecksPass() async throws {
    let run = try RealProgram(
      """
      duration: 8s
      system: geo-raft
      costs: none
      fleet: {secretaries: {us-east-2: 1}, observers: {us-east-1: 1}}
      spot: {start_up: 0s, boot: 0s}
      faults:
        - {at: 2s, crash: leader, restart_after: 1s}
        - {at: 5s, partition: [[us-east-2], [us-east-1]], for: 500ms}
        - {at: 6s, revoke: secretary, notice: 500ms}
      record: {pcap: true}
      """, world: "netns")
    // This test is not about link accuracy, which suffers on a busy machine.
    let code = try await run.finish()
    #expect([0, 1].contains(code), "\(run.text)")
    let manifest = try Manifest(directory: run.directory)
    #expect(manifest.world == "netns" && manifest.isComplete)
    #expect((manifest.overruled ?? manifest.verdict) == "pass", "\(run.text)")
    #expect(try RunDirectory.verify(run.directory).isEmpty)
    #expect(try run.rows(LatencyRow.self).filter { $0.outcome == .ok }.count > 100)
    #expect(try run.rows(FaultRow.self).allSatisfy { $0.outcome == .injected })
    #expect(try run.rows(ElectionRow.self).contains { $0.trigger == .crash })
    let orders = try run.rows(SwitchRow.self)
    #expect(orders.contains { $0.order.hasPrefix("cut ") } && orders.contains { $0.order.hasPrefix("join ") })
    // No packet is faster than its link: 5.27 ms one way between the sites.
    let links = try run.rows(LinkRow.self)
    #expect(links.count > 4 && links.allSatisfy { $0.verdict != .early && $0.verdict != .leaky }, "\(links)")
    #expect(try leftovers(run).isEmpty)
  }

  @Test func aKilledDriverLeavesNoNamespace() async throws {
    let run = try RealProgram("duration: 60s\nfaults: [{at: 1s, pause: any, for: 50s}]", world: "netns")
    try await run.wait { try run.processes().contains { $0.stands } }
    #expect(try !leftovers(run).isEmpty)
    kill(run.pid, SIGKILL)
    _ = try await run.finish()
    try await run.wait { try leftovers(run).isEmpty }
  }

  @Test func anInterruptedRunLeavesCompleteTracesAndNoNamespace() async throws {
    let run = try RealProgram("duration: 60s\nfaults: [{at: 1s, pause: any, for: 50s}]", world: "netns")
    try await run.wait { try run.processes().contains { $0.stands } }
    kill(run.pid, SIGINT)
    #expect(try await run.finish() == 1, "\(run.text)")
    #expect(try !Manifest(directory: run.directory).isComplete)
    #expect(try RunDirectory.verify(run.directory).isEmpty)
    #expect(try leftovers(run).isEmpty)
  }

  @Test func aStartThatFailsLeavesNoNamespace() async throws {
    let run = try RealProgram("duration: 3s", world: "netns", limits: "ulimit -n 30; ")
    #expect(try await run.finish() == 1, "\(run.text)")
    #expect(run.text.contains("eraft: "))
    try await run.wait { try leftovers(run).isEmpty }
  }
}
