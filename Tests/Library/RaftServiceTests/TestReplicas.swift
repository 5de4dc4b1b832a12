import CoreMetrics
import Foundation
import Logging
import Raft
import RaftBase
import RaftRuntime
import RaftWire
import Synchronization

@testable import RaftService

/// Stores the submitted notes. Each command returns how many there are.
struct Notebook: CodableStateMachine {
  var notes: [String] = []

  mutating func apply(_ note: String) -> Int {
    notes.append(note)
    return notes.count
  }
  func answer(_ place: Int) -> String? { notes.indices.contains(place) ? notes[place] : nil }
}

/// The nodes of one group in this process, with real loopback sockets and real files in the group's own directory.
final class TestReplicas {
  let directory = NSTemporaryDirectory() + "eraft-service-\(UUID().uuidString)"
  private(set) var replicas: [NodeID: Replica<Notebook>] = [:]
  private var runs: [NodeID: Task<Void, any Error>] = [:]
  private let members: [NodeID: String]
  private let metrics: any MetricsFactory
  private let adjust: (inout ReplicaConfiguration) -> Void

  /// Starts the nodes 1, 2 and so on.
  init(
    _ count: Int = 3, metrics: any MetricsFactory = NOOPMetricsHandler.instance,
    _ adjust: @escaping (inout ReplicaConfiguration) -> Void = { _ in }
  ) throws {
    let ports = try (0..<count).map { _ in try TestReplicas.freePort() }
    members = Dictionary(
      uniqueKeysWithValues: ports.enumerated().map { (NodeID(UInt32($0 + 1)), "127.0.0.1:\($1)") })
    self.metrics = metrics
    self.adjust = adjust
    try FileManager.default.createDirectory(atPath: directory, withIntermediateDirectories: true)
    for node in members.keys { start(node, isFirstStart: true) }
  }

  /// A port range that no other tests use.
  private static let ports = Mutex(PortPool(in: 32_000..<32_700))

  static func freePort() throws -> UInt16 { try ports.withLock { try $0.take() } }

  deinit { try? FileManager.default.removeItem(atPath: directory) }

  /// Starts a node, on its previous directory unless `isFirstStart` is set.
  @discardableResult
  func start(_ node: NodeID, isFirstStart: Bool = false, listen: String? = nil) -> Replica<Notebook> {
    var configuration = ReplicaConfiguration(
      group: "notes \(directory)", node: node, members: members, directory: "\(directory)/\(node.rawValue)",
      isFirstStart: isFirstStart)
    configuration.listen = listen
    return start(node, configuration)
  }

  private func start(_ node: NodeID, _ configuration: ReplicaConfiguration) -> Replica<Notebook> {
    var configuration = configuration
    configuration.settings.heartbeatInterval = .milliseconds(30)
    configuration.settings.electionTimeout = .milliseconds(300)...(.milliseconds(600))
    adjust(&configuration)
    let replica = Replica(
      Notebook(), configuration, log: Logger(label: "n\(node.rawValue)") { _ in SwiftLogNoOpLogHandler() },
      metrics: metrics)
    replicas[node] = replica
    runs[node] = Task { try await replica.run() }
    return replica
  }

  /// Starts a diskless node.
  func start(_ node: NodeID, _ kind: NodeKind) throws -> Replica<Notebook> {
    let address = "127.0.0.1:\(try TestReplicas.freePort())"
    return start(
      node, ReplicaConfiguration(group: "notes \(directory)", node: node, kind, listen: address, members: members))
  }

  subscript(_ node: NodeID) -> Replica<Notebook> { replicas[node]! }

  /// Stops a node and waits for it to finish.
  func stop(_ node: NodeID) async {
    runs[node]?.cancel()
    _ = await runs.removeValue(forKey: node)?.result
  }

  func stopAll() async {
    for node in runs.keys.sorted() { runs[node]?.cancel() }
    for run in runs.values { _ = await run.result }
    runs = [:]
  }

  /// The first entry that the leader's log still has.
  func firstIndex() async throws -> LogIndex {
    var attempt = Attempt(.seconds(10))
    let node = try await self[1].calls.running(&attempt)
    guard case .status(let own) = await node.carryOut(.status, at: 1), let leader = own.leader,
      case .status(let status) = await node.carryOut(.status, at: leader)
    else { return .zero }
    return status.firstIndex
  }

  /// Waits until a node's status satisfies `isDone`.
  func wait(for node: NodeID, until isDone: (ReplicaStatus) -> Bool) async throws {
    while true {
      // A node that is still starting has no status yet.
      if let status = try? await self[node].status(), isDone(status) { return }
      try await Task.sleep(for: .milliseconds(10))
    }
  }
}
