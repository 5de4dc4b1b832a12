import Glibc
import Logging
import NIOCore
import NIOPosix
import RaftNodeConfig
import RaftSystem
import RaftTransport
import Synchronization

/// A custom transport, which replaces TCP between nodes.
///
/// Each stream reaches the node through a socket pair. At its end the node has an ordinary connection, with the same
/// handshake, limits, TLS and queues. At the other end two tasks relay the bytes.
final class CustomTransport: Sendable {
  /// How long a transport may take to open a stream.
  private static let timeout = TimeAmount.seconds(10)
  /// The pause after a stream that could not be accepted.
  private static let pause = Duration.milliseconds(100)

  /// How many descriptors a connection may take: the stream's own, and a pair of sockets.
  static let descriptorsOfStream = 4

  private let base: any NodeTransport
  private unowned let host: NodeHost
  /// The thread that serves the transport's ends of the socket pairs.
  private let thread = MultiThreadedEventLoopGroup(numberOfThreads: 1)
  /// The tasks that open and accept streams, and those that relay their bytes.
  private let openers = TaskPool(), carriers = TaskPool()
  private let closeListener = Mutex<(@Sendable () async -> Void)?>(nil)

  init(_ base: any NodeTransport, for host: NodeHost) {
    self.base = base
    self.host = host
  }

  // MARK: Opening and accepting

  /// Opens a stream to a node, and starts a connection's handshake over it.
  func open(_ connection: FrameConnection, to address: NetworkAddress) -> EventLoopFuture<any Channel> {
    let opened = host.loop.makePromise(of: (any Channel).self)
    openers.add { await self.open(self.base, connection, address.host, opened) }
    return opened.futureResult
  }

  private func open(
    _ base: some NodeTransport, _ connection: FrameConnection, _ address: String,
    _ opened: EventLoopPromise<any Channel>
  ) async {
    let attempt = Task { try await base.connect(to: address) }
    let limit = thread.next().scheduleTask(in: CustomTransport.timeout) { attempt.cancel() }
    defer { limit.cancel() }
    do {
      let stream = try await withTaskCancellationHandler {
        try await attempt.value
      } onCancel: {
        attempt.cancel()
      }
      carriers.add { await self.carry(StreamBridge(stream, address), to: connection, opened) }
    } catch {
      host.log.debug("no stream", metadata: ["address": "\(address)", "reason": "\(error)"])
      opened.fail(error)
    }
  }

  /// Listens for other nodes from now on; throws ``NodeStartError`` when the transport cannot.
  func listen(at address: NetworkAddress) -> EventLoopFuture<Void> {
    host.loop.makeFutureWithTask { try await self.listen(self.base, at: address.host) }
  }

  private func listen(_ base: some NodeTransport, at address: String) async throws {
    let listener: any NodeListener
    do {
      listener = try await base.listen(at: address)
    } catch {
      throw NodeStartError.network("the transport cannot listen at \(address): \(error)")
    }
    closeListener.withLock { $0 = { await listener.close() } }
    openers.add { await self.accept(from: listener) }
  }

  private func accept(from listener: some NodeListener) async {
    while !Task.isCancelled {
      do {
        let stream = try await listener.accept()
        carriers.add { await self.carry(StreamBridge(stream, "a caller"), to: nil, nil) }
      } catch {
        guard !Task.isCancelled else { return }
        logTrouble("the transport cannot accept a stream: \(error)")
        try? await Task.sleep(for: CustomTransport.pause)
      }
    }
  }

  /// Shuts down all streams and their tasks, once the host has closed its connections.
  func stop() async {
    let reminder = Task {
      try await Task.sleep(for: .seconds(10))
      logTrouble("waiting for transport calls that are still running although their streams are closed")
    }
    defer { reminder.cancel() }
    openers.cancelAll()
    await closeListener.withLock { $0.take() }?()
    await openers.waitForAll()
    await carriers.waitForAll()
    try? await thread.shutdownGracefully()
  }

  // MARK: Relaying

  /// Bridges a stream to a new connection of the node, until either end is closed.
  private func carry(
    _ stream: StreamBridge<some NodeStream>, to connection: FrameConnection?, _ opened: EventLoopPromise<any Channel>?
  ) async {
    let nodeEnd: any Channel
    let otherEnd: NIOAsyncChannel<ByteBuffer, ByteBuffer>
    do {
      let pair = try SocketPair()
      do {
        nodeEnd = try await join(pair.first, to: connection).get()
      } catch {
        close(pair.second)
        throw error
      }
      opened?.succeed(nodeEnd)
      otherEnd = try await carryingEnd(pair.second, on: thread)
    } catch {
      if let error = error as? SystemError { logTrouble("\(error)") }
      opened?.fail(error)
      return await stream.close()
    }
    await stream.carry(between: otherEnd, nodeEnd) { self.logTrouble($0) }
  }

  /// Makes a socket the node's end of a connection, or of a new incoming one if none is given.
  private func join(_ socket: CInt, to connection: FrameConnection?) -> EventLoopFuture<any Channel> {
    ClientBootstrap(group: host.loop)
      .channelOption(.writeBufferWaterMark, value: PeerNetwork.choke)
      .channelInitializer { [host] channel in
        channel.eventLoop.makeCompletedFuture {
          // Shutdown closes only the connections that already exist.
          guard !host.hasEnded else { throw ChannelError.alreadyClosed }
          let pipeline = channel.pipeline.syncOperations
          if let security = host.peers.security {
            try pipeline.addHandler(connection == nil ? security.serverHandler() : security.clientHandler())
          }
          try pipeline.addHandler(connection ?? FrameConnection(host: host, to: nil))
        }
      }
      .withConnectedSocket(socket)
  }

  private func logTrouble(_ text: String) { host.loop.execute { self.host.logTrouble(text) } }
}
