import NIOCore
import NIOPosix
import RaftTransport
import Synchronization

/// A stream of a custom transport, whose bytes are relayed to and from the node.
final class StreamBridge<Stream: NodeStream>: Sendable {
  /// How long pending output may take to drain after the node has closed the connection.
  private let lastWords = Duration.seconds(1)

  private let stream: Stream
  /// The peer's name, for log messages.
  private let peer: String
  private let isClosed = Atomic(false)

  init(_ stream: Stream, _ peer: String) {
    self.stream = stream
    self.peer = peer
  }

  /// Closes the stream; only the first call has an effect.
  func close() async {
    if !isClosed.exchange(true, ordering: .relaxed) { await stream.close() }
  }

  /// Relays bytes between the stream and a socket whose other end is the node's, until both are closed.
  func carry(
    between socket: NIOAsyncChannel<ByteBuffer, ByteBuffer>, _ nodeEnd: any Channel, note: @Sendable (String) -> Void
  ) async {
    try? await socket.executeThenClose { fromNode, toNode in
      async let sending: Void = send(fromNode, note)
      async let receiving: Void = receive(toNode, note)
      async let _ = closeSoon(after: nodeEnd)
      _ = await (sending, receiving)
    }
  }

  /// Sends the node's output until the node closes its end. Output that the stream no longer accepts is dropped.
  private func send(_ fromNode: NIOAsyncChannelInboundStream<ByteBuffer>, _ note: (String) -> Void) async {
    var chunks = fromNode.makeAsyncIterator()
    var isOpen = true
    while let chunk = try? await chunks.next() {
      guard isOpen else { continue }
      do {
        try await stream.write([UInt8](buffer: chunk))
      } catch {
        isOpen = false
        await end(with: error, note)
      }
    }
    await close()
  }

  /// Passes input to the node until the stream ends; the node then closes its end.
  private func receive(_ toNode: NIOAsyncChannelOutboundWriter<ByteBuffer>, _ note: (String) -> Void) async {
    do {
      while true {
        let bytes = try await stream.read()
        if bytes.isEmpty { break }
        try await toNode.write(ByteBuffer(bytes: bytes))
      }
    } catch {
      await end(with: error, note)
    }
    toNode.finish()
  }

  private func end(with error: any Error, _ note: (String) -> Void) async {
    // An error is expected from a stream that was closed here.
    if !isClosed.load(ordering: .relaxed) { note("stream with \(peer): \(error)") }
    await close()
  }

  /// A stream that accepts no more data must not outlive the connection.
  private func closeSoon(after nodeEnd: any Channel) async {
    try? await nodeEnd.closeFuture.get()
    try? await Task.sleep(for: lastWords)
    await close()
  }
}

/// Wraps the end of a socket pair through which a stream's bytes are relayed.
func carryingEnd(
  _ socket: CInt, on thread: MultiThreadedEventLoopGroup
) async throws -> NIOAsyncChannel<ByteBuffer, ByteBuffer> {
  // Buffer little ahead of the stream.
  let most = AdaptiveRecvByteBufferAllocator(minimum: 1 << 10, initial: 16 << 10, maximum: 64 << 10)
  return try await ClientBootstrap(group: thread)
    .channelOption(.recvAllocator, value: most)
    .channelOption(.allowRemoteHalfClosure, value: true)
    .withConnectedSocket(socket) { channel in
      channel.eventLoop.makeCompletedFuture {
        try NIOAsyncChannel(
          wrappingChannelSynchronously: channel,
          configuration: .init(
            backPressureStrategy: .init(lowWatermark: 1, highWatermark: 2), isOutboundHalfClosureEnabled: true))
      }
    }
}
