public import CoreMetrics
public import Logging
@_exported public import Raft
@_exported public import RaftCodable
import RaftNodeConfig
import RaftReplica
import RaftRuntime
import RaftWire
public import ServiceLifecycle
import Synchronization

/// A node of a group that replicates a state machine.
///
/// ```swift
/// let replica = Replica(
///   Counter(),
///   ReplicaConfiguration(
///     group: "counter", node: 1, members: [1: "127.0.0.1:7001", 2: "127.0.0.1:7002", 3: "127.0.0.1:7003"],
///     directory: "data-1"))
/// let services = ServiceGroup(services: [replica], gracefulShutdownSignals: [.sigterm, .sigint], logger: log)
/// ```
///
/// It takes part in the group while ``run()`` runs. Any node accepts commands and queries, and forwards them to
/// the leader where necessary.
public final class Replica<Machine: StateMachine>: Service {
  /// The replica's identity and settings.
  public let configuration: ReplicaConfiguration
  private let machine: InitialMachine
  private let log: Logger
  private let metrics: ReplicaMetrics?
  let calls: ReplicaCalls
  private let listeners = EventListeners()

  /// Creates a node without starting it. `machine` is the state before the first command, and must be the same on all
  /// nodes of the group. The node reports to `metrics`; if you bootstrap the `MetricsSystem`, do so first.
  public init(
    _ machine: Machine, _ configuration: ReplicaConfiguration, log: Logger = Logger(label: "raft"),
    metrics: any MetricsFactory = MetricsSystem.factory
  ) {
    self.machine = InitialMachine(machine)
    self.configuration = configuration
    self.log = log
    self.metrics = ReplicaMetrics(metrics, configuration)
    calls = ReplicaCalls(groups: configuration.groups, self.metrics)
  }

  /// Runs the node until its service group shuts down or the task is cancelled, then transfers leadership and closes
  /// its log.
  ///
  /// Throws ``ReplicaError`` if the node cannot start or stops by itself. A node can run only once.
  public func run() async throws {
    let end: RunningNode.NodeEnd
    do throws(ReplicaError) {
      let node = try await start()
      // Before any request can be submitted, so that every command is counted.
      let atStart = metrics == nil ? nil : await node.sample()
      calls.enter(.running(node))
      let report = Task { await metrics?.follow(node, since: atStart) }
      end = await withTaskCancellationHandler {
        await withGracefulShutdownHandler {
          await node.waitForEnd()
        } onGracefulShutdown: {
          node.askToStop()
        }
      } onCancel: {
        node.askToStop()
      }
      // From now on the node accepts nothing new, and requests in flight finish.
      if case .asked = end { finish(ReplicaError(.stopped)) }
      report.cancel()
      await report.value
      await node.stop()
    } catch {
      finish(error)
      throw error
    }
    guard let reason = end.failure else { return }
    let error = ReplicaError(.failed(reason))
    finish(error)
    throw error
  }

  private func start() async throws(ReplicaError) -> RunningNode {
    let settings = try configuration.nodeConfiguration()
    let node: RunningNode
    do throws(NodeStartError) {
      let startup = try NodeStartup(
        MachineService(machine: machine), settings, creates: configuration.isFirstStart, files: configuration.files)
      (startup.transport, startup.observer) = (configuration.transport, listeners)
      node = try await RunningNode.start(startup, log: log)
    } catch .noLog(let directory) {
      throw .configuration(
        "directory: found no log in \(directory), expected `isFirstStart` for a node's first start; one that lost its directory must "
          + "be removed, and replaced by one with a new node ID")
    } catch {
      throw ReplicaError(.cannotStart("\(error)"))
    }
    let address = configuration.transport == nil ? "\(node.address)" : settings.listen.host
    log.info("listening", metadata: ["address": "\(address)", "node": "\(configuration.node)"])
    return node
  }

  private func finish(_ error: ReplicaError) {
    calls.enter(.ended(error))
    listeners.finish()
  }

  // MARK: Commands and queries

  /// Applies a command exactly once and returns the state machine's result.
  ///
  /// The command is retried across leader changes and elections until it succeeds or times out; the group deduplicates
  /// retries. If the call throws, ``ReplicaError/mayHaveHappened`` says whether the command may have been applied. If
  /// the node is still starting, the call waits for it.
  public func submit(
    _ command: [UInt8], in group: GroupID = .first, within limit: Duration = .seconds(10)
  ) async throws(ReplicaError) -> [UInt8] {
    try await calls.submit(command, in: group, within: limit)
  }

  /// Runs a read-only query against the state machine.
  public func read(
    _ query: [UInt8], in group: GroupID = .first, _ freshness: Freshness = .linearizable,
    within limit: Duration = .seconds(10)
  ) async throws(ReplicaError) -> [UInt8] {
    try await calls.read(query, in: group, freshness, within: limit)
  }

  // MARK: The node

  /// The node's events from now on, such as leader and membership changes. A slow consumer misses the oldest events.
  /// The sequence ends when the node stops.
  public var events: AsyncStream<Event> { listeners.add() }

}

extension Replica where Machine: CodableStateMachine {
  /// Applies a command exactly once and returns the state machine's result; see ``submit(_:in:within:)``.
  public func submit(
    _ command: Machine.Command, in group: GroupID = .first, within limit: Duration = .seconds(10)
  ) async throws(ReplicaError) -> Machine.Reply {
    try Replica.reply(in: try await submit(Machine.encode(command), in: group, within: limit))
  }

  /// Decodes a command's result. An empty result means that the command was not understood and changed nothing. Any
  /// other means that it took effect, even if a node of another version produced the result.
  static func reply(in bytes: [UInt8]) throws(ReplicaError) -> Machine.Reply {
    guard let reply = Machine.decodeReply(bytes) else {
      throw ReplicaError(.notUnderstood, mayHaveHappened: !bytes.isEmpty)
    }
    return reply
  }

  /// Runs a read-only query against the state machine.
  public func read(
    _ query: Machine.Query, in group: GroupID = .first, _ freshness: Freshness = .linearizable,
    within limit: Duration = .seconds(10)
  ) async throws(ReplicaError) -> Machine.Answer {
    let bytes = try await read(Machine.encodeQuery(query), in: group, freshness, within: limit)
    guard let answer = Machine.decodeAnswer(bytes) else { throw ReplicaError(.notUnderstood) }
    return answer
  }
}
