import Foundation
import Logging
import NIOCore
import Raft
import RaftBase
import RaftExperiment
import RaftKeyValue
import RaftWire
import Synchronization

@testable import RaftKeyValueNode
@testable import RaftNodeHarness
@testable import RaftRuntime

/// A group of real nodes in this process: real sockets on loopback, real files in a directory of its own.
final class TestGroup {
  let directory: String
  let cluster = ClusterID(high: .random(in: .min ... .max), low: .random(in: .min ... .max))
  private(set) var nodes: [NodeID: RunningNode] = [:]
  private(set) var configurations: [NodeID: NodeConfiguration] = [:]
  private var known: [KnownNode] = []

  /// What tests change about a node before it starts.
  typealias Adjustment = (inout NodeConfiguration) -> Void

  init() {
    directory = NSTemporaryDirectory() + "eraft-runtime-\(UUID().uuidString)"
    try! FileManager.default.createDirectory(atPath: directory, withIntermediateDirectories: true)
  }

  deinit { try? FileManager.default.removeItem(atPath: directory) }

  /// Starts a new group of voters, numbered from 1.
  static func voters(_ count: Int, started: Int = .max, _ adjust: Adjustment = { _ in }) async throws -> TestGroup {
    let group = TestGroup()
    group.known = try (1...count).map { try group.place(NodeID(UInt32($0)), .voter) }
    for node in group.known.prefix(started) { try await group.start(node.node, .voter, creates: true, adjust) }
    return group
  }

  /// An address with a port that was free a moment ago.
  private func place(_ node: NodeID, _ role: StartRole) throws -> KnownNode {
    KnownNode(
      node: node, role: role, address: NetworkAddress(host: "127.0.0.1", port: try FreePort.next()),
      clients: NetworkAddress(host: "127.0.0.1", port: try FreePort.next()))
  }

  /// Starts a node: an initial voter, or a node that joins later.
  @discardableResult
  func start(
    _ node: NodeID, _ role: StartRole, creates: Bool = false, _ adjust: Adjustment = { _ in }
  ) async throws -> RunningNode {
    var configuration: NodeConfiguration
    if let before = configurations[node] {
      configuration = before
    } else {
      let own = try known.first { $0.node == node } ?? place(node, role)
      configuration = NodeConfiguration()
      (configuration.cluster, configuration.node, configuration.role) = (cluster, node, role)
      (configuration.listen, configuration.clients) = (own.address, own.clients)
      configuration.status = NetworkAddress(host: "127.0.0.1", port: 0)
      configuration.nodes = known
      if role.isMember { configuration.data = "\(directory)/n\(node.rawValue)" }
      configuration.group.raft.heartbeatInterval = .milliseconds(30)
      configuration.group.raft.electionTimeout = .milliseconds(200)...(.milliseconds(400))
      configuration.group.relay.timeout = .milliseconds(90)
      adjust(&configuration)
      configurations[node] = configuration
    }
    let log = Logger(label: "n\(node.rawValue)") { label in
      let isWanted = ProcessInfo.processInfo.environment["ERAFT_TEST_LOG"] != nil
      return isWanted ? StreamLogHandler.standardError(label: label) as any LogHandler : SwiftLogNoOpLogHandler()
    }
    let running = try await RunningNode.start(configuration, creates: creates, log: log)
    nodes[node] = running
    return running
  }

  /// Writes the node's file for `eraft node`, and returns its path.
  func writeFile(of node: NodeID) throws -> String {
    let path = "\(directory)/node-\(node.rawValue).yaml"
    try NodeFile.yaml(configurations[node]!).write(toFile: path, atomically: true, encoding: .utf8)
    return path
  }

  /// Starts a node from its file.
  @discardableResult
  func start(from file: String) async throws -> RunningNode {
    let configuration = try NodeFile.load(path: file)
    configurations[configuration.node] = configuration
    return try await start(configuration.node, configuration.role)
  }

  /// Stops a node gracefully.
  func stop(_ node: NodeID) async {
    await nodes.removeValue(forKey: node)?.stop()
  }

  /// Stops a node without notifying its peers, as SIGKILL does.
  func stopAtOnce(_ node: NodeID) async {
    guard let running = nodes.removeValue(forKey: node) else { return }
    try? await running.host.loop.submit { running.host.closeEverything() }.get()
    await running.stop()
  }

  /// Gives a stopped node a new port for its next start. The other nodes' files are unchanged.
  func move(_ node: NodeID) throws { configurations[node]!.listen.port = try FreePort.next() }

  /// The address at which a running node listens for peers.
  func place(of node: NodeID) throws -> NetworkAddress {
    guard let running = nodes[node] else { throw TestProblem("the node does not run") }
    return running.address
  }

  /// The group as seen by an administrator with this node's file.
  func administered(by node: NodeID, timeout: Duration = .seconds(30)) throws -> AdministeredGroup {
    try AdministeredGroup(configurations[node]!, file: "node.yaml", tls: configurations[node]!.tls, timeout: timeout)
  }

  /// Removes a stopped member's directory.
  func removeData(of node: NodeID) throws {
    try FileManager.default.removeItem(atPath: "\(directory)/n\(node.rawValue)")
  }

  func stopAll() async {
    for node in nodes.keys.sorted() { await stop(node) }
  }

  /// Where a node's clients connect.
  func clients(of node: NodeID) -> NetworkAddress { nodes[node]!.clients! }

  func status(of node: NodeID) async throws -> NodeStatus {
    let administrator = try Administrator(of: configurations[node]!.cluster, tls: configurations[node]!.tls)
    guard case .status(let status) = try await administrator.ask(.status, of: nodes[node]!.address) else {
      throw TestProblem("no status")
    }
    return status
  }

  /// A node's status, read in process rather than over the network.
  func ownStatus(of node: NodeID) async throws -> NodeStatus {
    let host = nodes[node]!.host
    return try await host.loop.submit { host.replica.status }.get()
  }

  /// Sends a control command to a node.
  func ask(_ order: AdminOperation, of node: NodeID) async throws -> AdminResponse {
    let administrator = try Administrator(of: configurations[node]!.cluster, tls: configurations[node]!.tls)
    return try await administrator.ask(order, of: nodes[node]!.address)
  }

  /// Waits for a leader and returns it.
  func leader() async throws -> NodeID {
    var found: NodeID?
    try await eventually("nobody leads") {
      for node in self.nodes.keys.sorted() {
        if let status = try? await self.status(of: node), status.part == .leader { found = node }
      }
      return found != nil
    }
    return found!
  }

  /// A running node's identity and loopback address.
  func address(of node: NodeID, _ role: StartRole) -> PeerAddress {
    PeerAddress(
      node: NodeIntroduction(node: node, incarnation: 0, role: role, locality: Locality(0), site: "local"),
      host: "127.0.0.1", port: nodes[node]!.address.port)
  }
}

/// A failure of the test harness.
struct TestProblem: Error, CustomStringConvertible {
  var description: String
  init(_ text: String) { description = text }
}

/// Waits until a condition holds. Throws after a timeout that is generous enough for a busy machine.
func eventually(
  _ otherwise: String, within: Duration = .seconds(30), _ holds: () async throws -> Bool
) async throws {
  let clock = ContinuousClock()
  let end = clock.now + within
  while true {
    if try await holds() { return }
    guard clock.now < end else { throw TestProblem(otherwise) }
    try await Task.sleep(for: .milliseconds(20))
  }
}

/// Free ports, each given out once, from a range that no other tests use.
enum FreePort {
  private static let pool = Mutex(PortPool(in: 3_000..<12_000))

  static func next() throws -> UInt16 { try pool.withLock { try $0.take() } }
}
