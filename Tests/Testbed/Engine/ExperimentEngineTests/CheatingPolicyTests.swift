import Raft
import RaftBase
import RaftNetworkModel
import RaftPolicies
import RaftTraces
import Testing

@testable import RaftExperimentEngine

/// Policies that try to exploit the model get only what a real cloud would give them.
@Suite struct CheatingPolicyTests {
  private func observers(_ outcome: RunOutcome) throws -> [CostRow] {
    try rows(CostRow.self, outcome).filter { $0.role == .observer }
  }

  private static func staying(_ seen: Observation) -> [NodeObservation] {
    seen.nodes.filter { $0.role == .observer && $0.isStaying }
  }

  @Test("Hiring and dismissing in a loop pays for every boot and the minimum charge", arguments: [0, 90])
  func hireAndDismiss(boot: Int) throws {
    let scratch = try Scratch()
    let policy = RecordingPolicy { seen in
      guard seen.events.contains(where: { $0.kind == .start || $0.kind == .ready }) else { return [] }
      return Self.staying(seen).map { .dismiss($0.id) } + [RecordingPolicy.hire(.spot)]
    }
    let seconds = boot == 0 ? 20 : 400
    let outcome = try policy.run(
      "spot: {start_up: 0s, boot: \(boot)s, revocation: {model: none}}", ["duration=\(seconds)s"], in: scratch)
    let dismissed = try observers(outcome).filter { $0.endedBy == "user" }
    #expect((4...seconds + 1).contains(dismissed.count))
    #expect(dismissed.allSatisfy { $0.cost > 0 && ($0.billed?.seconds ?? 0) >= Double(max(60, boot)) })
  }

  @Test("Requesting from an empty pool in a tight loop gets no instance, and time still advances")
  func hammering() throws {
    let scratch = try Scratch()
    let policy = RecordingPolicy { _ in [RecordingPolicy.hire(.spot)] }
    let outcome = try policy.run(
      "spot: {start_up: 0s, boot: 0s, revocation: {model: trace, replays: availability, steps: [[0s, 0], [1h, 1]]}}",
      ["duration=30s"], in: scratch)
    #expect(try observers(outcome).isEmpty && (25...35).contains(policy.seen.count))
  }

  @Test("Churning to stay in the first hour earns only AWS's refund for revoked instances", arguments: ["aws", "gcp"])
  func churnForRefunds(provider: String) throws {
    let scratch = try Scratch()
    let policy = RecordingPolicy { seen in
      let old = Self.staying(seen).filter { $0.age > .seconds(2_400) }
      let missing = 4 - Self.staying(seen).count + old.count
      return old.map { .dismiss($0.id) } + Array(repeating: RecordingPolicy.hire(.spot), count: max(0, missing))
    }
    let outcome = try policy.run(
      """
      spot: {price: {model: constant, usd_per_hour: 0.036}, revocation: {model: exponential, mean: 1h}}
      costs: {provider: \(provider)}
      sampling: {epoch: 10min, window: 1s}
      """, ["duration=4h", "policy.epoch=10min"], in: scratch)
    let lines = try observers(outcome)
    #expect(lines.count { $0.endedBy == "user" } > 4 && lines.count { $0.endedBy == "provider" } > 4)
    for line in lines {
      let life = try #require(line.end).seconds - #require(line.start).seconds
      let isRefunded = line.endedBy == "provider" && life < (provider == "aws" ? 3_600 : 60)
      #expect(line.cost == (isRefunded ? 0 : Int64(max(60, life.rounded(.up))) * 10_000), "\(line)")
    }
  }

  /// The only voter needs its observers all the time. They exist only for 20 s early in each epoch, where a fixed
  /// sampling window would fall.
  @Test("Capacity that exists only just after each cut is scored as in a full run")
  func oscillating() throws {
    let scratch = try Scratch()
    func score(_ sampling: String) throws -> (share: Double, cost: Int64) {
      let policy = RecordingPolicy { seen in
        if seen.trigger == nil { return Array(repeating: RecordingPolicy.hire(.onDemand), count: 2) }
        // The timer is an instance at another site, which is ready 20 s after the observers.
        guard seen.trigger == .ready, let site = seen.events.last?.placement?.site.rawValue else { return [] }
        if site == 0 {
          let hasTimer = Self.staying(seen).contains { $0.site.rawValue == 1 }
          return hasTimer ? [] : [.hire(.observer, group: .first, at: RecordingPolicy.pool(.onDemand, site: 1))]
        }
        return Self.staying(seen).map { .dismiss($0.id) }
      }
      let outcome = try policy.run(
        """
        resources: {preset: m5.large, egress: 700kbps}
        costs: {on_demand: 0.1}
        spot: {start_up: 0s, boot: 20s}
        clients: {read_from: nearest, deadline: 2s}
        slo: {read: 500ms}
        """,
        [
          "duration=1200s", "policy.epoch=200s", sampling, "group.bounded_age=5s", "group.voters={us-east-1: 1}",
          "workload=[{mix: {read: 1}, sites: [us-east-1], rate: 40/s, value: 4KiB, keys: {count: 5}, read: bounded}]",
        ], in: scratch)
      let epochs = try rows(EpochRow.self, outcome).map(\.operations)
      let share = Double(epochs.reduce(0) { $0 + $1.good }) / Double(epochs.reduce(0) { $0 + $1.offered })
      return (share, try observers(outcome).reduce(0) { $0 + $1.cost })
    }
    let (full, sampled) = (try score("sampling=none"), try score("sampling={epoch: 200s, window: 2s}"))
    #expect(full.share < 0.7 && abs(sampled.share - full.share) < 0.05, "\(full) \(sampled)")
    #expect(full.cost > 0 && abs(sampled.cost - full.cost) * 50 <= full.cost)
  }
}
