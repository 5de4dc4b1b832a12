import NIOCore
import NIOHTTP1
import NIOPosix
import Raft
import RaftNodeConfig

/// One request to a metadata service, on its own connection: EC2 closes the connection after each response.
final class MetadataConnection: ChannelInboundHandler, @unchecked Sendable {
  typealias InboundIn = HTTPClientResponsePart
  typealias OutboundOut = HTTPClientRequestPart

  /// The maximum response size in bytes.
  private static let limit = 1 << 20

  private let request: MetadataRequest
  private let target: NetworkAddress
  private var head: HTTPResponseHead?
  private var body: [UInt8] = []
  private var answer: MetadataResponse?
  private var channel: (any Channel)?

  init(_ request: MetadataRequest, to target: NetworkAddress) {
    self.request = request
    self.target = target
  }

  /// Sends the request; call it once, on the event loop.
  func start(on loop: any EventLoop) -> EventLoopFuture<MetadataResponse> {
    let answered = loop.makePromise(of: MetadataResponse.self)
    let connected = ClientBootstrap(group: loop)
      .connectTimeout(.seconds(1))
      .channelInitializer { channel in
        channel.eventLoop.makeCompletedFuture {
          try channel.pipeline.syncOperations.addHTTPClientHandlers()
          try channel.pipeline.syncOperations.addHandler(self)
        }
      }
      .connect(host: target.host, port: Int(target.port))
    connected.whenFailure { error in
      // A hop limit may drop even the response to the first packet.
      if case ChannelError.connectTimeout = error { return answered.succeed(.silence) }
      answered.succeed(.unreachable(TransportErrorText.words(error)))
    }
    connected.whenSuccess { channel in
      self.channel = channel
      let timeout = loop.scheduleTask(in: .nanoseconds(self.request.timeout.nanoseconds)) {
        channel.close(promise: nil)
      }
      channel.closeFuture.whenComplete { _ in
        timeout.cancel()
        answered.succeed(self.answer ?? .silence)
      }
    }
    return answered.futureResult
  }

  /// Cancels the request; call it on the event loop.
  func cancel() { channel?.close(promise: nil) }

  // MARK: The connection

  func channelActive(context: ChannelHandlerContext) {
    var headers = HTTPHeaders(request.fields.map { ($0.name, $0.value) })
    headers.add(name: "Host", value: target.port == 80 ? target.host : target.description)
    headers.add(name: "Content-Length", value: "\(request.body.utf8.count)")
    headers.add(name: "Connection", value: "close")
    let head = HTTPRequestHead(
      version: .http1_1, method: HTTPMethod(rawValue: request.method.rawValue), uri: request.path, headers: headers)
    context.write(wrapOutboundOut(.head(head)), promise: nil)
    if !request.body.isEmpty {
      context.write(
        wrapOutboundOut(.body(.byteBuffer(context.channel.allocator.buffer(string: request.body)))), promise: nil)
    }
    context.writeAndFlush(wrapOutboundOut(.end(nil)), promise: nil)
  }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    switch unwrapInboundIn(data) {
    case .head(let head): self.head = head
    case .body(let bytes):
      guard body.count + bytes.readableBytes <= MetadataConnection.limit else { return context.close(promise: nil) }
      body.append(contentsOf: bytes.readableBytesView)
    case .end:
      if let head {
        answer = .response(
          status: Int(head.status.code), etag: head.headers.first(name: "ETag"),
          body: String(decoding: body, as: UTF8.self))
      }
      context.close(promise: nil)
    }
  }

  func errorCaught(context: ChannelHandlerContext, error: any Error) { context.close(promise: nil) }
}
