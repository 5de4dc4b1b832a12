import Foundation
import Logging
import NIOCore
import NIOPosix
import Raft
import RaftBase
import RaftFiles
import RaftKeyValue
import RaftNodeConfig
import RaftReplica
import RaftStorage
import RaftTransport
import RaftWire
import Synchronization

/// A node of a real group: one process, one event loop, and for members one thread that writes the log.
package final class RunningNode: Sendable {
  private let group: MultiThreadedEventLoopGroup
  let host: NodeHost
  private let servers: [any Channel]
  /// The threads that write logs: of the first group, and of the others.
  private let disks: [StorageWriter]
  private let poller: MetadataPoller?
  private let end: EventLoopPromise<NodeEnd>
  private let isStopping = Mutex(false)
  private let markForeignFilesRejected: (@Sendable (String) throws(StorageError) -> Void)?

  /// The address where the node listens for other nodes; the port that the system chose, when it was to.
  package let address: NetworkAddress
  /// The address where the node listens for clients that speak RESP.
  package let clients: NetworkAddress?
  /// The address of the status page.
  package let status: NetworkAddress?

  /// How a node ends.
  package enum NodeEnd: Sendable, Hashable {
    /// It was asked to.
    case asked
    /// It stopped rather than risk what was committed, or its disk failed.
    case failed(String)
    /// Its storage is unsafe to use, and is marked so that no later start does.
    case rejected(String)

    /// Why it stopped by itself; nil when it was asked to.
    package var failure: String? {
      switch self {
      case .asked: nil
      case .failed(let reason), .rejected(let reason): reason
      }
    }
  }

  private init(
    _ group: MultiThreadedEventLoopGroup, _ host: NodeHost, _ listeners: Listeners, disks: [StorageWriter],
    poller: MetadataPoller?, end: EventLoopPromise<NodeEnd>, _ startup: NodeStartup
  ) {
    markForeignFilesRejected = startup.markForeignFilesRejected
    self.group = group
    self.host = host
    self.disks = disks
    self.poller = poller
    self.end = end
    servers = listeners.all
    address = listeners.nodes
    clients = listeners.clients
    status = listeners.status
  }

  /// Starts a node.
  ///
  /// A member's directory must have been set up before, unless `creates` says that this is its first start: a member that
  /// lost its disk must not come back as if nothing had happened. A `machine` is replicated beside the keys; all nodes of a group
  /// have the same. The log lies on `files`, or in the directory of the configuration. Nodes reach each other by `transport`, or by
  /// TCP. `onEvent` is called on the node's loop for whatever happens to it.
  ///
  /// Throws ``NodeRefusal`` when it cannot start.
  package static func start(
    _ configuration: NodeConfiguration, creates: Bool = false, machine: InitialMachine? = nil,
    files: (any LogFiles)? = nil, transport: (any NodeTransport)? = nil, log: Logger,
    onEvent: (@Sendable (Event) -> Void)? = nil
  ) async throws(NodeRefusal) -> RunningNode {
    let startup = try NodeStartup(configuration, creates: creates, machine: machine, files: files)
    startup.onEvent = onEvent
    startup.transport = transport
    return try await start(startup, log: log)
  }

  /// Starts a node whose disk may play a known-bad variant.
  static func start(
    _ configuration: NodeConfiguration, creates: Bool, mutant: StorageMutant?, log: Logger
  ) async throws(NodeRefusal) -> RunningNode {
    try await start(NodeStartup(configuration, creates: creates, mutant: mutant), log: log)
  }

  /// Starts a node whose directory is open.
  static func start(_ startup: NodeStartup, log: Logger) async throws(NodeRefusal) -> RunningNode {
    let security: TransportSecurity?
    do throws(SecurityRefusal) {
      security = try TransportSecurity.reading(startup.configuration.tls)
    } catch {
      throw .security(error)
    }
    let group = MultiThreadedEventLoopGroup(numberOfThreads: 1)
    let loop = group.next()
    do {
      return try await loop.flatSubmit {
        Self.start(startup, security, group, loop, log)
      }.get()
    } catch {
      startup.abandon()
      try? await group.shutdownGracefully()
      throw (error as? NodeRefusal) ?? .network(TransportErrorText.words(error))
    }
  }

  /// Waits until the node has ended by itself or was asked to stop by an administrator.
  package func waitForEnd() async -> NodeEnd {
    (try? await end.futureResult.get()) ?? .asked
  }

  /// Ends the wait of ``waitForEnd()``.
  package func askToStop() { end.succeed(.asked) }

  /// Tells the node that its machine is to go.
  package func interrupt() {
    host.loop.execute { self.host.leave(.signal, at: MonotonicClock.now) }
  }

  /// Reports something to the driver, in order with what happens to the node.
  func report(_ report: NodeReport) {
    host.loop.execute {
      self.host.reports?.note(report)
      self.host.reports?.flush()
    }
  }

  /// Reports what the node did so far.
  func reportSample() { host.loop.execute { self.host.reportSample() } }

  /// Stops in good order: hands leadership over, lets what is under way end, closes connections and the log. Once it was
  /// called, further calls do nothing.
  package func stop() async {
    guard
      isStopping.withLock({ before in
        defer { before = true }
        return !before
      })
    else { return }
    try? await host.loop.flatSubmit {
      self.poller?.stop()
      return self.host.windDown()
    }.get()
    for server in servers { try? await server.close() }
    try? await host.loop.submit { self.host.closeEverything() }.get()
    await host.transport?.stop()
    await host.sideThread.stop()
    for disk in disks { await RunningNode.join(disk) }
    if let mark = markForeignFilesRejected, let reason = try? await host.loop.submit({ self.host.rejection }).get() {
      do { try mark(reason) } catch {
        host.log.critical("cannot mark the files as rejected; do not start this node again: \(error)")
      }
    }
    end.succeed(.asked)
    try? await group.shutdownGracefully()
  }

  /// Has something done on the node's loop; false when the node is stopping. A loop that has ended would forget it, and leave
  /// whoever waits for it alone.
  @discardableResult
  func onLoop(_ work: @escaping @Sendable () -> Void) -> Bool {
    isStopping.withLock { isStopping in
      if !isStopping { host.loop.execute(work) }
      return !isStopping
    }
  }

  /// Waits for the thread that writes the log to end, on a thread that may wait.
  private static func join(_ disk: StorageWriter) async {
    await withCheckedContinuation { done in
      Thread.detachNewThread {
        disk.stop()
        done.resume()
      }
    }
  }

  // MARK: Starting

  private static func start(
    _ startup: NodeStartup, _ security: TransportSecurity?, _ group: MultiThreadedEventLoopGroup, _ loop: any EventLoop,
    _ log: Logger
  ) -> EventLoopFuture<RunningNode> {
    let configuration = startup.configuration
    let host: NodeHost
    do {
      host = NodeHost(
        loop: loop, configuration: configuration, introduction: startup.introduction, run: startup.run,
        process: try startup.process(), security: security, random: startup.random, start: startup.start, log: log)
      try host.setUpShaping()
    } catch {
      return loop.makeFailedFuture(error)
    }
    host.use(startup.transport)
    host.reports = startup.reports
    host.onEvent = startup.onEvent
    let end = loop.makePromise(of: NodeEnd.self)
    host.startCounter = startup.startCounter
    host.onFailure = { [unowned host] in end.succeed(host.rejection == nil ? .failed($0) : .rejected($0)) }
    host.onStopAsked = { end.succeed(.asked) }
    let disk = startup.openDisk { report in loop.execute { host.take(report) } }
    host.disk = disk
    let groups: (table: GroupTable, disk: StorageWriter)?
    do {
      groups = try startup.openGroups(for: host)
    } catch {
      return close(host, [disk].compactMap { $0 }, end, error)
    }
    host.groups = groups?.table
    let disks = [disk, groups?.disk].compactMap { $0 }
    host.placesChanged()
    let poller = configuration.interruption.map { source in
      MetadataPoller(
        loop, source,
        .init(
          leave: { host.leave($0, at: MonotonicClock.now) }, isHandingOver: { host.isHandingOver }, note: host.note))
    }
    return BusyPoller.start(for: host).flatMap { Listeners.open(for: host, group: loop) }.map { listeners in
      host.listenAddress = listeners.nodes
      poller?.start()
      host.startCare()
      host.scheduleTurn()
      return RunningNode(group, host, listeners, disks: disks, poller: poller, end: end, startup)
    }.flatMapError { error in close(host, disks, end, error) }
  }

  /// Nothing is left of a node that cannot start: the logs' locks are given back, and nobody waits for its end.
  private static func close(
    _ host: NodeHost, _ disks: [StorageWriter], _ end: EventLoopPromise<NodeEnd>, _ error: any Error
  ) -> EventLoopFuture<RunningNode> {
    host.closeEverything()
    end.succeed(.asked)
    let failure = host.loop.makePromise(of: RunningNode.self)
    Task.detached {
      await host.transport?.stop()
      await host.sideThread.stop()
      for disk in disks { await join(disk) }
      failure.fail(error)
    }
    return failure.futureResult
  }
}

/// Why a node cannot start.
package enum NodeRefusal: Error, Sendable, CustomStringConvertible {
  /// The configuration lacks something.
  case configuration(String)
  /// The directory has no log, and this is not to be the member's first start.
  case noLog(String)
  /// The files of mutual TLS cannot be used.
  case security(SecurityRefusal)
  /// The disk cannot be used.
  case storage(StorageError)
  /// What the disk holds is no state to start from.
  case server(ServerRefusal)
  /// An address cannot be listened on.
  case network(String)

  /// The value as a sentence.
  package var description: String {
    switch self {
    case .configuration(let text): text
    case .noLog(let data):
      "data: found no log in \(data): a member's first start needs --create; one that lost its directory is to be removed, "
        + "and added again under a new number"
    case .security(let refusal): "\(refusal)"
    case .storage(let error): "\(error)"
    case .server(let refusal): "\(refusal)"
    case .network(let text): text
    }
  }
}
