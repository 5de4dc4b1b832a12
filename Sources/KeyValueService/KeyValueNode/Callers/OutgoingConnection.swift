import NIOCore
import NIOPosix
import Raft
import RaftKeyValue
import RaftNodeConfig
import RaftRuntime
import RaftWire

/// A connection that a client or an administrator opens to a node's port.
package final class OutgoingConnection: ChannelInboundHandler, @unchecked Sendable {
  package typealias InboundIn = ByteBuffer
  package typealias OutboundOut = ByteBuffer

  /// The connection's events.
  package struct Callbacks {
    /// The node accepted the handshake.
    var ready: () -> Void
    /// A frame arrived.
    var frame: (Frame, _ bytes: Int) -> Void
    /// A chunk of input has been processed.
    var chunkEnd: () -> Void = {}
    /// The node rejected the handshake; the connection closes next.
    var refused: (HandshakeRejection) -> Void = { _ in }
    /// The connection closed or failed to open, with the reason if it is known.
    var closed: (String?) -> Void

    package init(
      ready: @escaping () -> Void, frame: @escaping (Frame, _ bytes: Int) -> Void, chunkEnd: @escaping () -> Void = {},
      refused: @escaping (HandshakeRejection) -> Void = { _ in }, closed: @escaping (String?) -> Void
    ) {
      (self.ready, self.frame, self.chunkEnd, self.refused, self.closed) = (ready, frame, chunkEnd, refused, closed)
    }
  }

  private let hello: Hello
  private let security: TransportSecurity?
  private let callbacks: Callbacks
  private var splitter = FrameSplitter(limits: FrameLimits())
  private let decoder = FrameDecoder()
  private var channel: (any Channel)?
  private var queues = SocketQueues()
  private var isReady = false
  private var isClosed = false
  private var reason: String?

  private init(_ hello: Hello, _ security: TransportSecurity?, _ callbacks: Callbacks) {
    self.hello = hello
    self.security = security
    self.callbacks = callbacks
  }

  /// Opens a connection; everything happens on the loop.
  package static func open(
    to address: NetworkAddress, _ hello: Hello, security: TransportSecurity?, on loop: any EventLoop,
    _ callbacks: Callbacks
  ) -> OutgoingConnection {
    let connection = OutgoingConnection(hello, security, callbacks)
    ClientBootstrap(group: loop)
      .connectTimeout(.seconds(2))
      .channelOption(.tcpOption(.tcp_nodelay), value: 1)
      .channelInitializer { channel in
        channel.eventLoop.makeCompletedFuture {
          if let security { try channel.pipeline.syncOperations.addHandler(security.clientHandler()) }
          try channel.pipeline.syncOperations.addHandler(connection)
        }
      }
      .connect(host: address.host, port: Int(address.port))
      .whenFailure { error in connection.end(TransportErrorText.words(error)) }
    return connection
  }

  package func send(_ frames: ByteBuffer) { channel?.writeAndFlush(frames, promise: nil) }

  package func queueingDelay(at now: Instant) -> TimeSpan { queues.delay(of: channel, at: now) }

  package func close() {
    channel?.close(promise: nil)
    end(nil)
  }

  // MARK: The channel

  package func channelActive(context: ChannelHandlerContext) {
    // The caller may have given up meanwhile.
    guard !isClosed else { return context.close(promise: nil) }
    channel = context.channel
    var frame = context.channel.allocator.buffer(capacity: 128)
    frame.writeFrame(.hello(hello))
    send(frame)
    context.eventLoop.scheduleTask(in: FrameConnection.timeout) { [weak self] in
      guard let self, !self.isReady else { return }
      self.reason = "no response to the handshake"
      self.close()
    }
  }

  package func channelInactive(context: ChannelHandlerContext) { end(reason) }

  package func errorCaught(context: ChannelHandlerContext, error: any Error) {
    reason = TransportErrorText.words(error)
    context.close(promise: nil)
  }

  package func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    unwrapInboundIn(data).withUnsafeReadableBytes { chunk in
      var cursor = 0
      do throws(WireError) {
        while !isClosed, let raw = try splitter.next(in: chunk, from: &cursor) {
          receive(try decoder.frame(raw), bytes: FrameHeader.size + raw.body.count)
        }
      } catch {
        reason = "\(error)"
        close()
      }
    }
  }

  package func channelReadComplete(context: ChannelHandlerContext) { callbacks.chunkEnd() }

  private func receive(_ frame: Frame, bytes: Int) {
    guard !isReady else { return callbacks.frame(frame, bytes) }
    switch frame {
    case .helloReply(.accepted(let welcome)):
      guard isGenuine(welcome.node.node) else {
        reason = "the peer claims to be \(welcome.node.node), but has no certificate for that node"
        return close()
      }
      isReady = true
      callbacks.ready()
    case .helloReply(.refused(let refusal)):
      reason = "\(refusal)"
      callbacks.refused(refusal)
      close()
    default:
      reason = "the peer did not complete the handshake"
      close()
    }
  }

  /// Whether the peer is authenticated, and is the expected node.
  private func isGenuine(_ node: NodeID) -> Bool {
    if let wanted = hello.receiver, wanted != node { return false }
    return security == nil || TransportSecurity.isCertified(node, on: channel)
  }

  private func end(_ reason: String?) {
    guard !isClosed else { return }
    isClosed = true
    channel = nil
    callbacks.closed(reason ?? self.reason)
  }
}
