import CoreMetrics
import Foundation
import Logging
import Raft
import RaftSystem
import Testing

@testable import RaftService

/// Does almost nothing, so that the library dominates the measurement: tests are compiled without optimisation.
private struct Count: StateMachine {
  var count = 0

  mutating func apply(_ command: [UInt8]) -> [UInt8] {
    count += 1
    return []
  }
  func answer(_ query: [UInt8]) -> [UInt8] { [] }
  func snapshot() -> [[UInt8]] { [] }
  mutating func restore(_ part: [UInt8]) {}
}

/// The cost of a write. This is a benchmark, so it runs only on request.
@Suite(
  "The cost of a program's own state machine", .serialized,
  .enabled(if: ProcessInfo.processInfo.environment["MEASURE"] == "1"), .timeLimit(.minutes(5)))
struct CostTests {
  private static let clients = 64
  private static let writesPerClient = 100
  private static let rounds = 60

  private static let command = [UInt8](repeating: 7, count: 136)

  /// Runs writes from all clients, and returns the CPU time per write in microseconds.
  private func measure(_ write: @escaping @Sendable (_ client: Int, _ number: Int) async throws -> Void) async throws
    -> Double
  {
    let before = MonotonicClock.ofProcess
    try await withThrowingTaskGroup(of: Void.self) { group in
      for client in 1...CostTests.clients {
        group.addTask { for number in 1...CostTests.writesPerClient { try await write(client, number) } }
      }
      try await group.waitForAll()
    }
    return (MonotonicClock.ofProcess - before).seconds * 1e6 / Double(CostTests.clients * CostTests.writesPerClient)
  }

  @Test("CPU time of a write through the library")
  func cost() async throws {
    let directory = NSTemporaryDirectory() + "eraft-cost-\(UUID().uuidString)"
    defer { try? FileManager.default.removeItem(atPath: directory) }
    try FileManager.default.createDirectory(atPath: directory, withIntermediateDirectories: true)
    let log = Logger(label: "cost") { _ in SwiftLogNoOpLogHandler() }
    let members: [NodeID: String] = [1: "127.0.0.1:\(try TestReplicas.freePort())"]
    var configuration = ReplicaConfiguration(
      group: "cost", node: 1, members: members, directory: "\(directory)/service", isFirstStart: true)
    configuration.snapshotEvery = 0
    let replica = Replica(Count(), configuration, log: log)
    let run = Task { try await replica.run() }
    _ = try await replica.submit([], within: .seconds(60))

    var costs: [Double] = []
    for _ in 0..<CostTests.rounds {
      costs.append(try await measure { _, _ in _ = try await replica.submit(CostTests.command, within: .seconds(60)) })
    }
    run.cancel()
    _ = await run.result
    let median = costs.sorted()[costs.count / 2]
    print(String(format: "a write takes %.1f us of CPU time (median of %d rounds)", median, CostTests.rounds))
    #expect(costs.allSatisfy { $0 > 0 })
  }
}
