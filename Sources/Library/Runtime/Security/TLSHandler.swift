import COpenSSL
import NIOCore

/// TLS on a connection: decrypts input for the following handlers, and encrypts their output.
///
/// OpenSSL never sees the socket. It uses two memory buffers, and keeps at most one chunk in each. Writes are buffered
/// until the handshake has completed.
final class TLSHandler: ChannelDuplexHandler {
  typealias InboundIn = ByteBuffer
  typealias InboundOut = ByteBuffer
  typealias OutboundIn = ByteBuffer
  typealias OutboundOut = ByteBuffer

  /// Which end this one is.
  enum Side {
    /// The end that opened the connection.
    case client
    /// The end that accepted it.
    case server
  }

  private enum Stage {
    /// The TLS handshake is in progress.
    case agreeing
    /// Both ends may write.
    case open
    /// This end has sent `close_notify`.
    case reading
    /// The connection is closed.
    case ended
  }

  /// The maximum number of bytes encrypted in one call.
  private static let portion = 64 << 10

  private let session: OpaquePointer
  /// The buffers for encrypted input and output; the session owns both.
  private let received = BIO_new(BIO_s_mem())
  private let encrypted = BIO_new(BIO_s_mem())
  private var stage = Stage.agreeing
  private var written: [(bytes: ByteBuffer, promise: EventLoopPromise<Void>?)] = []
  /// Whether to flush once the handshake has completed.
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

  /// The peer's certificate; nil before the handshake has completed.
  var peerCertificate: PeerCertificate? { PeerCertificate(of: session) }

  // MARK: Input

  func channelActive(context: ChannelHandlerContext) {
    // First, so that handlers see the connection become active before it closes.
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
    // End of input, after the close that TLS has already reported.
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
    // Read now, since later calls may use this thread's OpenSSL error queue.
    let failure = error == SSL_ERROR_WANT_READ || error == SSL_ERROR_ZERO_RETURN ? nil : TLSFailure(of: session)
    sendEncrypted(context)
    if plain.readableBytes > 0 { context.fireChannelRead(wrapInboundOut(plain)) }
    guard stage != .ended else { return }
    if let failure { return fail(context, failure) }
    if error == SSL_ERROR_ZERO_RETURN { endInput(context) }
  }

  /// The peer has sent `close_notify`.
  private func endInput(_ context: ChannelHandlerContext) {
    guard !hasInputEnded else { return }
    hasInputEnded = true
    let mayGoOn = try? context.channel.syncOptions?.getOption(.allowRemoteHalfClosure)
    guard mayGoOn == true else { return context.close(promise: nil) }
    context.fireUserInboundEventTriggered(ChannelEvent.inputClosed)
  }

  private func fail(_ context: ChannelHandlerContext, _ failure: TLSFailure? = nil) {
    let failure = failure ?? TLSFailure(of: session)
    // Sends the alert to the peer.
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

  // MARK: Output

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
    // A TLS record holds up to 16 KiB and adds 22 bytes, and every write starts a new record.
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

  /// Sends TLS's own handshake and alert records.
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
