import COpenSSL
import NIOCore

/// TLS on a connection: what comes is decrypted for the handlers behind this one, what they write is encrypted.
///
/// OpenSSL never sees the socket. It reads from one piece of memory and writes to another, and keeps of either no more than a
/// chunk. What is written before both ends have agreed on keys waits until they have.
final class TLSHandler: ChannelDuplexHandler {
  typealias InboundIn = ByteBuffer
  typealias InboundOut = ByteBuffer
  typealias OutboundIn = ByteBuffer
  typealias OutboundOut = ByteBuffer

  /// Which end this one is.
  enum Side {
    /// The one that opened the connection.
    case client
    /// The other one.
    case server
  }

  private enum Stage {
    /// The ends agree on keys, and show each other their certificates.
    case agreeing
    /// Both ends may write.
    case open
    /// This end has said that it writes no more.
    case reading
    /// Nothing comes or goes any more.
    case ended
  }

  /// How much is encrypted at once.
  private static let portion = 64 << 10

  private let session: OpaquePointer
  /// What came and was not decrypted yet, and what is to leave; the session owns both.
  private let received = BIO_new(BIO_s_mem())
  private let encrypted = BIO_new(BIO_s_mem())
  private var stage = Stage.agreeing
  private var written: [(bytes: ByteBuffer, promise: EventLoopPromise<Void>?)] = []
  /// Whether what is written is to leave once the ends have agreed.
  private var isFlushAwaited = false
  private var hasInputEnded = false

  init(_ context: TLSContext, _ side: Side) {
    guard let session = SSL_new(context.pointer), let received, let encrypted else { fatalError("out of memory") }
    self.session = session
    SSL_set_bio(session, received, encrypted)
    switch side {
    case .client: SSL_set_connect_state(session)
    case .server: SSL_set_accept_state(session)
    }
  }

  deinit { SSL_free(session) }

  /// The certificate that the other end showed; nil before the ends have agreed.
  var peerCertificate: PeerCertificate? { PeerCertificate(of: session) }

  // MARK: What comes

  func channelActive(context: ChannelHandlerContext) {
    // First, so that whoever waits for the connection is told of it before it ends.
    context.fireChannelActive()
    agree(context)
  }

  func channelInactive(context: ChannelHandlerContext) {
    if stage == .agreeing {
      context.fireErrorCaught(TLSFailure("the peer closed the connection during the TLS handshake"))
    }
    end()
    context.fireChannelInactive()
  }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    guard stage != .ended else { return }
    let bytes = unwrapInboundIn(data)
    bytes.withUnsafeReadableBytes { _ = BIO_write(received, $0.baseAddress, Int32($0.count)) }
    if stage == .agreeing { agree(context) }
    if stage != .agreeing, stage != .ended { decrypt(context, about: bytes.readableBytes) }
  }

  func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
    // The end of the bytes follows on the end that TLS has told of already.
    if let event = event as? ChannelEvent, event == .inputClosed, hasInputEnded { return }
    context.fireUserInboundEventTriggered(event)
  }

  private func agree(_ context: ChannelHandlerContext) {
    guard stage == .agreeing else { return }
    ERR_clear_error()
    let result = SSL_do_handshake(session)
    let error = SSL_get_error(session, result)
    if result == 1 { stage = .open }
    guard result == 1 || error == SSL_ERROR_WANT_READ else { return fail(context) }
    sendEncrypted(context)
    if isFlushAwaited { sendWritten(context) }
  }

  private func decrypt(_ context: ChannelHandlerContext, about count: Int) {
    var plain = context.channel.allocator.buffer(capacity: count)
    var error = SSL_ERROR_NONE
    ERR_clear_error()
    while error == SSL_ERROR_NONE {
      plain.writeWithUnsafeMutableBytes(minimumWritableBytes: 1 << 10) { room in
        var read = 0
        let result = SSL_read_ex(session, room.baseAddress, room.count, &read)
        if result != 1 { error = SSL_get_error(session, result) }
        return read
      }
    }
    // Read now, since what follows may use the same thread's list of errors.
    let failure = error == SSL_ERROR_WANT_READ || error == SSL_ERROR_ZERO_RETURN ? nil : TLSFailure(of: session)
    sendEncrypted(context)
    if plain.readableBytes > 0 { context.fireChannelRead(wrapInboundOut(plain)) }
    guard stage != .ended else { return }
    if let failure { return fail(context, failure) }
    if error == SSL_ERROR_ZERO_RETURN { endInput(context) }
  }

  /// The other end has said that it writes no more.
  private func endInput(_ context: ChannelHandlerContext) {
    guard !hasInputEnded else { return }
    hasInputEnded = true
    let mayGoOn = try? context.channel.syncOptions?.getOption(.allowRemoteHalfClosure)
    guard mayGoOn == true else { return context.close(promise: nil) }
    context.fireUserInboundEventTriggered(ChannelEvent.inputClosed)
  }

  private func fail(_ context: ChannelHandlerContext, _ failure: TLSFailure? = nil) {
    let failure = failure ?? TLSFailure(of: session)
    // The other end is told why.
    sendEncrypted(context)
    guard stage != .ended else { return }
    end()
    context.fireErrorCaught(failure)
    context.close(promise: nil)
  }

  private func end() {
    stage = .ended
    let lost = written
    written = []
    for write in lost { write.promise?.fail(ChannelError.ioOnClosedChannel) }
  }

  // MARK: What leaves

  func write(context: ChannelHandlerContext, data: NIOAny, promise: EventLoopPromise<Void>?) {
    switch stage {
    case .agreeing, .open: written.append((unwrapOutboundIn(data), promise))
    case .reading: promise?.fail(ChannelError.outputClosed)
    case .ended: promise?.fail(ChannelError.ioOnClosedChannel)
    }
  }

  func flush(context: ChannelHandlerContext) {
    if stage == .agreeing { isFlushAwaited = true }
    sendWritten(context)
    context.flush()
  }

  func close(context: ChannelHandlerContext, mode: CloseMode, promise: EventLoopPromise<Void>?) {
    if mode != .input {
      if stage == .open {
        SSL_shutdown(session)
        sendEncrypted(context)
      }
      if stage != .ended { end() }
      if mode == .output { stage = .reading }
    }
    context.close(mode: mode, promise: promise)
  }

  private func sendWritten(_ context: ChannelHandlerContext) {
    guard stage == .open, !written.isEmpty else { return }
    isFlushAwaited = false
    let count = written.reduce(0) { $0 + $1.bytes.readableBytes }
    // Every 16 KiB carry 22 bytes of TLS, and every write begins such a record.
    var bytes = context.channel.allocator.buffer(capacity: count + count / 512 + 32 * written.count)
    var promise: EventLoopPromise<Void>?
    var hasFailed = false
    for write in written {
      hasFailed = hasFailed || !encrypt(write.bytes, into: &bytes)
      promise.setOrCascade(to: write.promise)
    }
    written.removeAll(keepingCapacity: true)
    context.writeAndFlush(wrapOutboundOut(bytes), promise: promise)
    if hasFailed, stage != .ended { fail(context) }
  }

  private func encrypt(_ plain: ByteBuffer, into bytes: inout ByteBuffer) -> Bool {
    plain.withUnsafeReadableBytes { source in
      var done = 0
      while done < source.count {
        let portion = UnsafeRawBufferPointer(rebasing: source[done..<min(done + TLSHandler.portion, source.count)])
        var taken = 0
        ERR_clear_error()
        guard SSL_write_ex(session, portion.baseAddress, portion.count, &taken) == 1 else { return false }
        takeEncrypted(into: &bytes)
        done += taken
      }
      return true
    }
  }

  /// Sends what TLS itself has to say.
  private func sendEncrypted(_ context: ChannelHandlerContext) {
    guard BIO_ctrl_pending(encrypted) > 0 else { return }
    var bytes = context.channel.allocator.buffer(capacity: BIO_ctrl_pending(encrypted))
    takeEncrypted(into: &bytes)
    context.writeAndFlush(wrapOutboundOut(bytes), promise: nil)
  }

  private func takeEncrypted(into bytes: inout ByteBuffer) {
    bytes.writeWithUnsafeMutableBytes(minimumWritableBytes: BIO_ctrl_pending(encrypted)) {
      max(0, Int(BIO_read(encrypted, $0.baseAddress, Int32($0.count))))
    }
  }
}
