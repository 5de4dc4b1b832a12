import Foundation
import Logging
import NIOCore
import NIOPosix
import Raft
import RaftFiles
import RaftNodeConfig
import RaftReplica
import RaftStorage
import RaftSystem
import RaftTransport
import RaftWire
import Synchronization

/// A node of a real group: one process, one event loop, and for members one thread that writes the log.
package final class RunningNode: Sendable {
  private let group: MultiThreadedEventLoopGroup
  package let host: NodeHost
  private let servers: [any Channel]
  /// The log writer threads: one for the first group, and one for all other groups.
  private let disks: [StorageWriter]
  private let poller: MetadataPoller?
  private let end: EventLoopPromise<NodeEnd>
  private let isStopping = Mutex(false)
  private let markForeignFilesRejected: (@Sendable (String) throws(StorageError) -> Void)?

  /// The listen address for peers, with the actual port if the system chose it.
  package let address: NetworkAddress
  /// The address where the node listens for clients in the service's own protocol.
  package let clients: NetworkAddress?
  /// The address of the status page.
  package let status: NetworkAddress?

  /// How a node ends.
  package enum NodeEnd: Sendable, Hashable {
    /// It was stopped on request.
    case asked
    /// It stopped to protect committed data, or its disk failed.
    case failed(String)
    /// Its storage is unsafe to use, and is marked so that later starts reject it.
    case rejected(String)

    /// Why it stopped by itself; nil if it was stopped on request.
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

  /// Starts a node whose directory is open.
  package static func start(_ startup: NodeStartup, log: Logger) async throws(NodeStartError) -> RunningNode {
    let security: TransportSecurity?
    do throws(TLSFilesError) {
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
      throw (error as? NodeStartError) ?? .network(TransportErrorText.words(error))
    }
  }

  /// Waits until the node has ended by itself or was asked to stop by an administrator.
  package func waitForEnd() async -> NodeEnd {
    (try? await end.futureResult.get()) ?? .asked
  }

  /// Ends the wait of ``waitForEnd()``.
  package func askToStop() { end.succeed(.asked) }

  /// Passes an interruption notice to the node.
  package func interrupt() {
    host.loop.execute { self.host.leave(.signal, at: MonotonicClock.now) }
  }

  /// Stops gracefully: transfers leadership, drains in-flight work, and closes the connections and the log. Idempotent.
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
    await host.peers.transport?.stop()
    await host.storage.sideThread.stop()
    for disk in disks { await RunningNode.join(disk) }
    if let mark = markForeignFilesRejected,
      let reason = try? await host.loop.submit({ self.host.storage.rejection }).get()
    {
      do { try mark(reason) } catch {
        host.log.critical("cannot mark the files as rejected; do not start this node again: \(error)")
      }
    }
    end.succeed(.asked)
    try? await group.shutdownGracefully()
  }

  /// Runs work on the node's event loop; false if the node is stopping. A loop that has shut down would drop the work,
  /// and its caller would wait forever.
  @discardableResult
  package func onLoop(_ work: @escaping @Sendable () -> Void) -> Bool {
    isStopping.withLock { isStopping in
      if !isStopping { host.loop.execute(work) }
      return !isStopping
    }
  }

  /// Joins the log's writer thread, on a thread that may block.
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
    let host = NodeHost(loop: loop, startup, security: security, log: log)
    let end = loop.makePromise(of: NodeEnd.self)
    host.onFailure = { [unowned host] in end.succeed(host.storage.rejection == nil ? .failed($0) : .rejected($0)) }
    host.admin.onStopAsked = { end.succeed(.asked) }
    do {
      try host.start(startup)
    } catch {
      return close(host, host.storage.writers, end, error)
    }
    let disks = host.storage.writers
    let poller = configuration.interruption.map { source in
      MetadataPoller(
        loop, source,
        .init(
          leave: { host.leave($0, at: MonotonicClock.now) }, isHandoffPending: { host.isHandoffPending },
          note: host.logNotice
        ))
    }
    return BusyPoller.start(for: host).flatMap { Listeners.open(for: host, group: loop) }.map { listeners in
      host.peers.listenAddress = listeners.nodes
      poller?.start()
      host.startMaintenance()
      host.turns.schedule()
      return RunningNode(group, host, listeners, disks: disks, poller: poller, end: end, startup)
    }.flatMapError { error in close(host, disks, end, error) }
  }

  /// Cleans up after a failed start: releases the logs' locks, and leaves nothing waiting for the node to end.
  private static func close(
    _ host: NodeHost, _ disks: [StorageWriter], _ end: EventLoopPromise<NodeEnd>, _ error: any Error
  ) -> EventLoopFuture<RunningNode> {
    host.closeEverything()
    end.succeed(.asked)
    let failure = host.loop.makePromise(of: RunningNode.self)
    Task.detached {
      await host.peers.transport?.stop()
      await host.storage.sideThread.stop()
      for disk in disks { await join(disk) }
      failure.fail(error)
    }
    return failure.futureResult
  }
}

/// Why a node cannot start.
package enum NodeStartError: Error, Sendable, CustomStringConvertible {
  /// The configuration is invalid or incomplete.
  case configuration(String)
  /// The directory has no log, and this is not the member's first start.
  case noLog(String)
  /// The mutual TLS files cannot be used.
  case security(TLSFilesError)
  /// The disk cannot be used.
  case storage(StorageError)
  /// The stored state is invalid.
  case server(ServerStartError)
  /// An address cannot be listened on.
  case network(String)

  package var description: String {
    switch self {
    case .configuration(let text): text
    case .noLog(let data):
      "data: found no log in \(data): a member's first start needs --create; one that lost its directory must be removed, "
        + "and added again with a new node ID"
    case .security(let refusal): "\(refusal)"
    case .storage(let error): "\(error)"
    case .server(let refusal): "\(refusal)"
    case .network(let text): text
    }
  }
}
