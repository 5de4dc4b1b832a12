import NIOCore
import Raft
import RaftKeyValue
import RaftNodeConfig
import RaftRESP
import RaftRuntime
import RaftWire

#if canImport(Glibc)
  import Glibc
#elseif canImport(Musl)
  import Musl
#elseif canImport(Darwin)
  import Darwin
#endif

/// One RESP client: moves bytes between the socket and the connection's state machine, and requests between that and
/// the server.
///
/// Backpressure: reading pauses while a client has too many pending requests, and TCP flow control does the rest.
package final class RESPHandler: ChannelInboundHandler, ClientConnection, @unchecked Sendable {
  package typealias InboundIn = ByteBuffer
  package typealias OutboundOut = ByteBuffer

  /// The most memory that a connection keeps for its next replies.
  private static let keptBytes = 1_024

  unowned let host: NodeHost
  private unowned let replica: ReplicaHost<KeyValueService>
  /// Whether requests that only the leader can execute are forwarded to it.
  private let forwards: Bool
  private var context: ChannelHandlerContext?
  /// The channel's last writability, cached because querying it takes longer than making a reply.
  private var isWritable = true
  /// The channel's socket while it is open and has no TLS. Replies are written to it directly: the channel pipeline
  /// touches a dozen objects, none of which is in the CPU cache when there are hundreds of connections.
  private(set) var socket: CInt?
  /// The channel's pending writes; nothing is written to the socket before them.
  private var queuedWrites = 0
  /// The buffer for small replies that go through the channel; reusable as soon as the kernel has accepted them.
  private var replies = ByteBuffer()
  private var connection = RESPConnection(id: 0)
  /// The connection's slot in the host's address table, once it has one.
  private var slot: Int?
  /// Input that the connection has not consumed yet.
  private var unread: ByteBuffer?
  private var isPaused = false
  /// Whether requests are being dispatched.
  private var isDispatching = false
  /// Whether there is something to flush at the end of the turn.
  package var isTouched = false
  /// Whether the client has half-closed the connection.
  private var hasInputEnded = false
  /// Whether the connection is being closed.
  private var isEnding = false

  init(_ replica: ReplicaHost<KeyValueService>) {
    (self.replica, host) = (replica, replica.host)
    forwards = host.configuration.writes == .forward
  }

  // MARK: The channel

  package func channelActive(context: ChannelHandlerContext) {
    guard host.acceptsClients, let slot = host.clients.addresses.add(.service(self)) else {
      return context.close(promise: nil)
    }
    self.context = context
    self.slot = slot
    connection = RESPConnection(id: host.clients.addresses.number(of: slot))
    if !host.peers.usesTLS {
      socket = try? context.pipeline.syncOperations.withUnsafeTransportIfAvailable(of: NIOBSDSocket.Handle.self) { $0 }
    }
    context.fireChannelActive()
  }

  package func channelInactive(context: ChannelHandlerContext) {
    if let slot { host.clients.addresses.remove(slot) }
    slot = nil
    self.context = nil
    // The channel has just closed it, and the next connection may reuse the descriptor.
    socket = nil
    unread = nil
    context.fireChannelInactive()
  }

  package func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    var bytes = unwrapInboundIn(data)
    let now = host.turns.time()
    if unread != nil {
      unread!.writeBuffer(&bytes)
      return
    }
    let taken = bytes.withUnsafeReadableBytes { connection.receive($0) }
    if taken < bytes.readableBytes {
      bytes.moveReaderIndex(forwardBy: taken)
      unread = bytes
      pause(true)
    }
    dispatchReady(at: now)
    // If a request is only waiting for its reply, there is nothing to flush yet.
    if connection.output.count > 0 || unread != nil || connection.isFinished { host.clients.touch(self) }
  }

  package func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
    if let event = event as? ChannelEvent, event == .inputClosed {
      // Requests that were already received still get their replies.
      hasInputEnded = true
      host.clients.touch(self)
    }
    context.fireUserInboundEventTriggered(event)
  }

  package func errorCaught(context: ChannelHandlerContext, error: any Error) { context.close(promise: nil) }

  package func close() { context?.close(promise: nil) }

  /// The connection in one line.
  var line: String { connection.description }

  // MARK: Requests and completions

  /// Dispatches the requests that are ready. `arrival` is the time of a chunk that has just been read.
  private func dispatchReady(at arrival: Instant? = nil) {
    // A request that completes immediately re-enters through `complete` while it is still in the list. The requests
    // that it unblocks are appended, and the loop below handles them. Restarting would execute requests twice, without
    // end.
    guard !isDispatching, !connection.requests.isEmpty else { return }
    isDispatching = true
    defer { isDispatching = false }
    let now = arrival ?? host.turns.timeOfBufferedInput()
    var place = 0
    while place < connection.requests.count {
      let request = connection.requests[place]
      place += 1
      switch request.action {
      case .execute where host.isRemoved: connection.complete(request.ticket, .removed)
      case .execute(let operation, let consistency):
        let address = ClientAddress(connection: connection.id, ticket: request.ticket)
        let request = ClientRequest(sessionless: operation, consistency: consistency)
        if forwards {
          replica.route(request, for: address, at: now)
        } else {
          replica.execute(request, for: address, at: now)
        }
      case .answer(let question): connection.complete(request.ticket, answer(question))
      }
    }
    connection.requests.removeAll(keepingCapacity: true)
  }

  /// Handles the outcome of a request.
  func complete(_ ticket: RequestID, with outcome: ClientReply.Outcome) {
    connection.complete(ticket, RequestOutcome(outcome, member: { self.clientEndpoint(of: $0) }, group: { _ in nil }))
    dispatchReady()
    host.clients.touch(self)
  }

  /// Writes this turn's replies, and resumes unread input once there is space again.
  package func flush() {
    isTouched = false
    guard let context else { return }
    while true {
      let hasWritten = writeReplies(to: context)
      let hasTaken = takeUnread()
      guard hasWritten || hasTaken else { break }
    }
    if hasInputEnded, unread == nil { connection.endInput() }
    pause(unread != nil || !isWritable)
    if connection.isFinished { endAfterReplies(context.channel) }
  }

  package func channelWritabilityChanged(context: ChannelHandlerContext) {
    isWritable = context.channel.isWritable
    host.clients.touch(self)
    context.fireChannelWritabilityChanged()
  }

  /// Sends the pending replies. Those that the channel cannot accept wait, and more are produced only up to the
  /// connection's limit.
  private func writeReplies(to context: ChannelHandlerContext) -> Bool {
    let count = connection.output.count
    guard count > 0, isWritable else { return false }
    host.peers.egress.recordWrite(of: count, to: context.channel)
    let sent = sendDirectly()
    if sent == count {
      connection.written(count)
      return true
    }
    replies.clear(minimumCapacity: count - sent)
    replies.writeBytes(connection.output.bytes[sent...])
    connection.written(count)
    if socket == nil {
      context.writeAndFlush(wrapOutboundOut(replies), promise: nil)
    } else {
      queuedWrites += 1
      context.writeAndFlush(wrapOutboundOut(replies)).whenComplete { _ in self.queuedWrites -= 1 }
    }
    if count > RESPHandler.keptBytes { replies = ByteBuffer() }
    return true
  }

  /// How many bytes of the replies the socket accepts immediately. Errors are left for the channel to detect.
  private func sendDirectly() -> Int {
    guard let socket, queuedWrites == 0 else { return 0 }
    return connection.output.bytes.withUnsafeBytes {
      max(0, send(socket, $0.baseAddress, $0.count, CInt(MSG_NOSIGNAL)))
    }
  }

  private func takeUnread() -> Bool {
    guard var bytes = unread, connection.wantsMoreInput, isWritable else { return false }
    let taken = bytes.withUnsafeReadableBytes { connection.receive($0) }
    bytes.moveReaderIndex(forwardBy: taken)
    unread = bytes.readableBytes > 0 ? bytes : nil
    dispatchReady()
    return taken > 0
  }

  /// Closes the connection after its replies have been sent, even if the client keeps its own side open.
  private func endAfterReplies(_ channel: any Channel) {
    guard connection.output.count == 0, !isEnding else { return }
    isEnding = true
    // Flush pending writes before closing the channel.
    if hasInputEnded { return channel.writeAndFlush(ByteBuffer()).whenComplete { _ in channel.close(promise: nil) } }
    channel.close(mode: .output, promise: nil)
    channel.eventLoop.scheduleTask(in: .milliseconds(500)) { channel.close(promise: nil) }
  }

  private func pause(_ pauses: Bool) {
    guard pauses != isPaused, let channel = context?.channel else { return }
    isPaused = pauses
    channel.setOption(.autoRead, value: !pauses).whenFailure { _ in }
  }
}
