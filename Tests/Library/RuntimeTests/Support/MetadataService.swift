import NIOCore
import NIOHTTP1
import NIOPosix
import RaftExperiment
import Synchronization

/// A mock of the EC2 metadata service on loopback. The test supplies the responses, and each request uses its own
/// connection.
final class MetadataService: Sendable {
  struct Question: Hashable, Sendable {
    var method: String
    var path: String
    /// The header fields, with lowercase names.
    var fields: [String: String]
    var body = ""
  }

  enum Reply: Sendable {
    case answer(Int, String = "", etag: String? = nil)
    /// Closes the connection without a response.
    case hangUp
    /// Passes the same request to the test again a moment later.
    case later
  }

  typealias Rule = @Sendable (Question) -> Reply

  let address: NetworkAddress
  private let channel: any Channel
  private let diary: Diary

  private init(_ channel: any Channel, _ diary: Diary) {
    self.channel = channel
    self.diary = diary
    address = NetworkAddress(host: "127.0.0.1", port: UInt16(channel.localAddress!.port!))
  }

  /// All requests received so far.
  var questions: [Question] { diary.questions.withLock { $0 } }

  static func start(on port: UInt16 = 0, _ rule: @escaping Rule) async throws -> MetadataService {
    let diary = Diary()
    let channel = try await ServerBootstrap(group: MultiThreadedEventLoopGroup.singleton)
      .serverChannelOption(.socketOption(.so_reuseaddr), value: 1)
      .childChannelInitializer { channel in
        channel.eventLoop.makeCompletedFuture {
          try channel.pipeline.syncOperations.configureHTTPServerPipeline()
          try channel.pipeline.syncOperations.addHandler(Answerer(diary, rule))
        }
      }
      .bind(host: "127.0.0.1", port: Int(port)).get()
    return MetadataService(channel, diary)
  }

  func stop() async throws { try await channel.close() }

  private final class Diary: Sendable {
    let questions = Mutex<[Question]>([])
  }

  private final class Answerer: ChannelInboundHandler, @unchecked Sendable {
    typealias InboundIn = HTTPServerRequestPart
    typealias OutboundOut = HTTPServerResponsePart
    private let diary: Diary
    private let rule: Rule
    private var question = Question(method: "", path: "", fields: [:])

    init(_ diary: Diary, _ rule: @escaping Rule) {
      self.diary = diary
      self.rule = rule
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
      switch unwrapInboundIn(data) {
      case .head(let head):
        question = Question(method: head.method.rawValue, path: head.uri, fields: [:])
        for field in head.headers { question.fields[field.name.lowercased()] = field.value }
      case .body(let bytes): question.body += String(decoding: bytes.readableBytesView, as: UTF8.self)
      case .end:
        diary.questions.withLock { $0.append(question) }
        reply(on: context.channel)
      }
    }

    private func reply(on channel: any Channel) {
      guard channel.isActive else { return }
      switch rule(question) {
      case .hangUp: channel.close(promise: nil)
      case .later: channel.eventLoop.scheduleTask(in: .milliseconds(5)) { self.reply(on: channel) }
      case .answer(let status, let text, let etag):
        var headers = HTTPHeaders([("Content-Length", "\(text.utf8.count)"), ("Connection", "close")])
        if let etag { headers.add(name: "ETag", value: etag) }
        let head = HTTPResponseHead(version: .http1_1, status: .init(statusCode: status), headers: headers)
        channel.write(HTTPServerResponsePart.head(head), promise: nil)
        channel.write(
          HTTPServerResponsePart.body(.byteBuffer(channel.allocator.buffer(string: text))), promise: nil)
        channel.writeAndFlush(HTTPServerResponsePart.end(nil)).whenComplete { _ in channel.close(promise: nil) }
      }
    }
  }
}
