import Foundation
import NIOCore
import NIOPosix
import RaftNodeConfig
import Testing

@testable import RaftKeyValueNode
@testable import RaftRuntime

/// Both ends of a TLS connection, over local sockets.
struct TLSHandlerTests {
  private static let issuer = Result { try CertificateAuthority(days: 1) }
  private let folder: CertificateFolder

  init() throws { folder = try CertificateFolder(Self.issuer.get(), names: ["node-1", "node-2"]) }

  @Test(arguments: [1, 16 << 10, 5_000_011]) func dataArrivesIntact(count: Int) async throws {
    let sent = (0..<count).map { UInt8(truncatingIfNeeded: $0 &* 31 &+ $0 >> 9) }
    let (client, server) = try await Exchange.run(folder.files("node-1"), folder.files("node-2"), sending: sent)
    #expect(client.received == sent)
    #expect(client.failure == nil && server.failure == nil)
    #expect(client.isPeer("node-2.eraft") && server.isPeer("node-1.eraft"))
    #expect(!client.isPeer("node-1.eraft") && !client.isPeer("node-.eraft") && !client.isPeer("*.eraft"))
  }

  @Test func bothEndsReportWhyTheHandshakeFailed() async throws {
    let stranger = try CertificateFolder(CertificateAuthority(days: 1), names: ["node-1"])
    let (client, server) = try await Exchange.run(stranger.files("node-1"), folder.files("node-2"), sending: [1])
    #expect(client.received.isEmpty && server.received.isEmpty)
    #expect(client.failure == "the peer's certificate is not signed by the cluster's authority")
    #expect(server.failure == "the peer does not accept this certificate: another authority signed it")
  }

  @Test func aPeerWithoutTLSIsRecognized() async throws {
    let (client, server) = try await Exchange.run(
      nil, folder.files("node-2"), sending: Array("PING\r\n".utf8))
    #expect(client.received != Array("PING\r\n".utf8))
    #expect(server.failure == "the peer does not use TLS")
  }

  @Test func mismatchedFilesAreRejectedWithTheirNames() throws {
    var files = folder.files("node-1")
    let key = files.key
    files.key = folder.files("node-2").key
    #expect(Self.refusal(of: files) == "\(files.key) is not the private key of \(files.certificate)")
    files.key = files.certificate
    #expect(Self.refusal(of: files) == "\(files.key) contains no valid PEM private key")
    files.key = key + ".encrypted"
    _ = try OpenSSLCommand.run(["ec", "-in", key, "-aes256", "-passout", "pass:secret", "-out", files.key])
    #expect(Self.refusal(of: files) == "\(files.key) is encrypted, expected a private key without a passphrase")
    (files.key, files.authority) = (key, key)
    #expect(Self.refusal(of: files) == "\(key) contains no valid PEM certificate")
    files.authority = "/nonexistent"
    #expect(Self.refusal(of: files) == "/nonexistent: no such file or directory")
  }

  @Test func aKeyOfAnotherAlgorithmIsRejected() throws {
    var files = folder.files("node-1")
    files.key += ".rsa"
    _ = try OpenSSLCommand.run(["genrsa", "-out", files.key, "2048"])
    #expect(Self.refusal(of: files) == "\(files.key) is not the private key of \(files.certificate)")
  }

  private static func refusal(of files: TLSFiles) -> String? {
    do throws(TLSFilesError) {
      _ = try TransportSecurity(files)
      return nil
    } catch {
      return error.reason
    }
  }
}

/// A client that writes immediately and then half-closes, and a server that echoes until it has received everything.
private enum Exchange {
  /// The final result at one end.
  struct Outcome: Sendable {
    var received: [UInt8] = []
    var failure: String?
    var names: Set<String> = []

    func isPeer(_ name: String) -> Bool { names.contains(name) }
  }

  static func run(
    _ client: TLSFiles?, _ server: TLSFiles, sending bytes: [UInt8]
  ) async throws -> (client: Outcome, server: Outcome) {
    let group = MultiThreadedEventLoopGroup(numberOfThreads: 1)
    let loop = group.next()
    let (clients, servers) = (loop.makePromise(of: Outcome.self), loop.makePromise(of: Outcome.self))
    let (opening, accepting) = (try client.map { try TransportSecurity($0) }, try TransportSecurity(server))
    let listener = try await ServerBootstrap(group: loop)
      .childChannelOption(.allowRemoteHalfClosure, value: true)
      .childChannelInitializer { channel in
        channel.eventLoop.makeCompletedFuture {
          try channel.pipeline.syncOperations.addHandler(accepting.serverHandler())
          try channel.pipeline.syncOperations.addHandler(End(servers))
        }
      }
      .bind(host: "127.0.0.1", port: 0).get()
    let channel = try await ClientBootstrap(group: loop)
      .channelOption(.allowRemoteHalfClosure, value: true)
      .channelInitializer { channel in
        channel.eventLoop.makeCompletedFuture {
          if let opening { try channel.pipeline.syncOperations.addHandler(opening.clientHandler()) }
          try channel.pipeline.syncOperations.addHandler(End(clients, sending: bytes))
        }
      }
      .connect(to: listener.localAddress!).get()
    let outcomes = (try await clients.futureResult.get(), try await servers.futureResult.get())
    try? await channel.close()
    try await listener.close()
    try await group.shutdownGracefully()
    return outcomes
  }

  private final class End: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer
    typealias OutboundOut = ByteBuffer

    private let promise: EventLoopPromise<Outcome>
    private let sent: [UInt8]?
    private var outcome = Outcome()

    init(_ promise: EventLoopPromise<Outcome>, sending sent: [UInt8]? = nil) {
      self.promise = promise
      self.sent = sent
    }

    func channelActive(context: ChannelHandlerContext) {
      guard let sent else { return }
      // Several buffers, written before the handshake completes.
      context.write(wrapOutboundOut(ByteBuffer(bytes: sent.prefix(1))), promise: nil)
      context.writeAndFlush(wrapOutboundOut(ByteBuffer(bytes: sent.dropFirst())), promise: nil)
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
      let bytes = unwrapInboundIn(data)
      outcome.received += bytes.readableBytesView
      if let certificate = try? context.pipeline.syncOperations.handler(type: TLSHandler.self).peerCertificate {
        let names = ["node-1.eraft", "node-2.eraft", "node-.eraft", "*.eraft"]
        outcome.names = Set(names.filter { certificate.carries($0) })
      }
      guard let sent else { return context.writeAndFlush(wrapOutboundOut(bytes), promise: nil) }
      if outcome.received.count == sent.count { context.close(mode: .output, promise: nil) }
    }

    func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
      if let event = event as? ChannelEvent, event == .inputClosed { context.close(promise: nil) }
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
      outcome.failure = outcome.failure ?? TransportErrorText.words(error)
      context.close(promise: nil)
    }

    func channelInactive(context: ChannelHandlerContext) { promise.succeed(outcome) }
  }
}
