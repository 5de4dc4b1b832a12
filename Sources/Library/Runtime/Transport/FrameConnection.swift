import NIOCore
import Raft
import RaftNodeConfig
import RaftReplica
import RaftSystem
import RaftWire

/// One connection on the node port: to another node, a client or an administrator.
///
/// Confined to the host's event loop. The opener's first frame must be a handshake, within a time limit and a small
/// size limit. With TLS, a node must present a certificate that names it. Frames are decoded in place. A malformed
/// frame closes the connection, since the next frame boundary cannot be trusted.
package final class FrameConnection: ChannelInboundHandler, @unchecked Sendable {
  package typealias InboundIn = ByteBuffer
  package typealias OutboundOut = ByteBuffer

  /// The kind of peer.
  enum Stage {
    /// No handshake has arrived yet.
    case awaitingHello
    /// This node has sent its handshake to the link's peer, and waits for the reply.
    case welcome(PeerLink)
    /// A process that claims the ID of the link's peer while another one is connected; it waits for its handshake
    /// reply.
    case rival(PeerLink)
    /// A node.
    case node(PeerLink)
    /// A client, or a coordinator that moves shards, with the connection's ID.
    case client(slot: Int)
    /// An administrator.
    case administrator
    /// The connection is closed.
    case closed
  }

  /// The timeout for a handshake and for its reply.
  package static let timeout = TimeAmount.seconds(5)

  private unowned let host: NodeHost
  private(set) var stage: Stage
  private var splitter = FrameSplitter(limits: .handshake)
  private(set) var decoder = FrameDecoder(limits: .handshake)
  private(set) var channel: (any Channel)?
  private var timeout: Scheduled<Void>?
  private var queues = SocketQueues()
  /// When data last arrived.
  private(set) var lastHeard: Instant
  /// The last time a ping was sent.
  var lastAsked = Instant(nanoseconds: 0)
  /// The replies of this turn.
  package var outgoing: ByteBuffer
  /// Whether `outgoing` is to be flushed at the end of the turn.
  var isTouched = false
  /// The state that an administrator is copying, if any.
  var copy: StateCopy?
  /// Whether this node opened the connection.
  let wasOpenedHere: Bool
  /// The run of the member at the other end, if its handshake identified it.
  private(set) var run: MemberRun?

  /// An incoming connection, or an outgoing one to the peer of a link.
  init(host: NodeHost, to link: PeerLink?) {
    self.host = host
    wasOpenedHere = link != nil
    stage = link.map { .welcome($0) } ?? .awaitingHello
    outgoing = ByteBufferAllocator().buffer(capacity: 0)
    lastHeard = MonotonicClock.now
  }

  // MARK: The channel

  package func channelActive(context: ChannelHandlerContext) {
    // Reject an incoming connection rather than use descriptors that the log needs.
    guard wasOpenedHere || host.hasSpareCapacity else { return context.close(promise: nil) }
    channel = context.channel
    host.peers.connections[ObjectIdentifier(self)] = self
    timeout = context.eventLoop.scheduleTask(in: FrameConnection.timeout) { self.giveUpWaiting() }
    if case .welcome(let link) = stage {
      guard host.storage.recordAnnouncement() else { return close() }
      outgoing.writeFrame(.hello(host.peers.hello(for: link.node)))
      flush()
    }
    context.fireChannelActive()
  }

  package func channelInactive(context: ChannelHandlerContext) {
    end()
    context.fireChannelInactive()
  }

  package func errorCaught(context: ChannelHandlerContext, error: any Error) {
    // An administrator disconnects as soon as it has its reply.
    if case .administrator = stage { return context.close(promise: nil) }
    host.logTrouble("connection with \(peerName): \(TransportErrorText.words(error))")
    context.close(promise: nil)
  }

  package func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    let bytes = unwrapInboundIn(data)
    lastHeard = host.turns.time()
    if case .node(let link) = stage { link.counters.bytesIn += UInt64(bytes.readableBytes) }
    bytes.withUnsafeReadableBytes { chunk in
      var cursor = 0
      do throws(WireError) {
        while let frame = try splitter.next(in: chunk, from: &cursor) {
          try receive(frame)
          if case .closed = stage { return }
        }
      } catch {
        host.logTrouble("connection with \(peerName) is closed: \(error)")
        close()
      }
    }
  }

  package func channelReadComplete(context: ChannelHandlerContext) {
    host.turns.schedule()
    context.fireChannelReadComplete()
  }

  package func channelWritabilityChanged(context: ChannelHandlerContext) {
    switch stage {
    // Backpressure: stop reading from a client that does not read its replies.
    case .client: context.channel.setOption(.autoRead, value: context.channel.isWritable).whenFailure { _ in }
    case .node(let link) where context.channel.isWritable: host.peers.flush(link)
    default: break
    }
    context.fireChannelWritabilityChanged()
  }

  func queueingDelay(at now: Instant) -> TimeSpan { queues.delay(of: channel, at: now) }

  /// Keeps the channel's and the kernel's send buffers small, so that urgent frames can overtake queued ones.
  func holdLittle() {
    let most = SendQueue.portion
    let mark = ChannelOptions.Types.WriteBufferWaterMark(low: most / 2, high: most)
    channel?.setOption(.writeBufferWaterMark, value: mark).whenFailure { _ in }
    // A kernel without this option only buffers more.
    channel?.setOption(.tcpOption(FrameConnection.mostUnsent), value: .init(most)).whenFailure { _ in }
  }

  /// `TCP_NOTSENT_LOWAT`, which Swift does not import.
  private static let mostUnsent = NIOBSDSocket.Option(rawValue: 25)

  func close() {
    let channel = channel
    end()
    channel?.close(promise: nil)
  }

  private func giveUpWaiting() {
    switch stage {
    case .awaitingHello, .welcome, .rival: close()
    case .node, .client, .administrator, .closed: break
    }
  }

  private func end() {
    timeout?.cancel()
    timeout = nil
    let before = stage
    stage = .closed
    channel = nil
    host.peers.connectionClosed(self, before)
  }

  /// Sends what was written in this turn.
  func flush() {
    isTouched = false
    guard outgoing.readableBytes > 0 else { return }
    guard let channel else { return outgoing.clear() }
    let size = outgoing.readableBytes
    host.peers.egress.recordWrite(of: size, to: channel)
    channel.writeAndFlush(outgoing, promise: nil)
    // The channel holds the bytes now; appending to the same buffer would copy them.
    outgoing = channel.allocator.buffer(capacity: min(size, PeerNetwork.largestReserve))
  }

  private var peerName: String {
    switch stage {
    case .welcome(let link), .node(let link): "\(link.node)"
    case .awaitingHello, .rival: "a caller"
    case .client: "a client"
    case .administrator: "an administrator"
    case .closed: "nobody"
    }
  }

  // MARK: Frames

  private func receive(_ frame: RawFrame) throws(WireError) {
    switch stage {
    case .node(let link):
      link.counters.framesIn += 1
      try receiveFromNode(frame, link)
    case .client:
      host.metrics.clientFrames += 1
      host.metrics.clientBytes += UInt64(FrameHeader.size + frame.body.count)
      try receiveFromClient(frame)
    case .administrator: try receiveFromAdministrator(frame)
    case .awaitingHello: try receiveHello(frame)
    case .welcome(let link): try receiveWelcome(frame, link)
    case .rival: refuse(frame)
    case .closed: break
    }
  }

  private func receiveFromNode(_ frame: RawFrame, _ link: PeerLink) throws(WireError) {
    if let envelope = try decoder.envelope(frame) {
      // A node may not send on behalf of another, except that a secretary relays the leader's appends. It carries
      // responses in its own message.
      guard envelope.sender == link.node, envelope.receiver == host.introduction.node else {
        host.metrics.misaddressed += 1
        return
      }
      return host.replica.entryPoints.receiveMessage(envelope, frame.header.group, lastHeard)
    }
    if frame.header.kind.isClientFrame { return try receiveClientFrame(frame) }
    switch try decoder.controlFrame(frame) {
    case .ping(let ping): answer(ping)
    case .pong(let pong):
      link.counters.roundTrip = lastHeard - pong.pingSentAt
      host.peers.handlePong(link, asked: pong.pingSentAt)
    case .rest(let rest): host.replica.receive(rest, of: frame.header.group, from: link.node)
    case .adminRequest(let request):
      // Any node may announce addresses. Most may send no other control command.
      if case .introduce(let nodes) = request.order {
        return host.peers.learn(nodes, from: link.node, at: channel?.remoteAddress?.ipAddress)
      }
      if case .notMember(let index) = request.order, link.introduction?.role.isMember == true {
        return host.checkMembership(notice: index)
      }
      guard host.admin.acceptsFromPeers(request.order) else { return refuse(frame) }
      let answer = AdminReply(
        id: request.id, answer: host.admin.execute(request.order, in: frame.header.group, at: lastHeard))
      host.peers.writeDirectly(to: link, evenIfChoked: true) { $0.writeFrame(.adminReply(answer)) }
    case .adminReply(let reply): host.admin.receive(reply)
    case .hello, .helloReply, .message, .clientRequest, .shardRequest, .clientReply: refuse(frame)
    }
  }

  private func receiveFromClient(_ frame: RawFrame) throws(WireError) {
    if frame.header.kind.isClientFrame { return try receiveClientFrame(frame) }
    guard case .ping(let ping) = try decoder.controlFrame(frame) else { return refuse(frame) }
    answer(ping)
  }

  private func receiveClientFrame(_ frame: RawFrame) throws(WireError) {
    if try !host.replica.entryPoints.receiveClientFrame(frame, self) { refuse(frame) }
  }

  private func receiveFromAdministrator(_ frame: RawFrame) throws(WireError) {
    switch try decoder.controlFrame(frame) {
    case .adminRequest(let request):
      if case .copyState(let offset) = request.order {
        return host.admin.copyState(from: offset, answering: request.id, to: self)
      }
      outgoing.writeFrame(
        .adminReply(AdminReply(id: request.id, answer: host.admin.execute(request.order, at: lastHeard))))
      host.clients.touch(self)
    case .ping(let ping): answer(ping)
    default: refuse(frame)
    }
  }

  private func answer(_ ping: Ping) {
    outgoing.writeFrame(.pong(Pong(pingSentAt: ping.sentAt, sentAt: lastHeard)))
    host.clients.touch(self)
  }

  private func refuse(_ frame: RawFrame) {
    host.logTrouble("\(peerName) sent a frame of kind \(frame.header.kind) that its role may not send")
    close()
  }

  // MARK: Handshake

  private func receiveHello(_ frame: RawFrame) throws(WireError) {
    do {
      guard case .hello(let hello) = try decoder.controlFrame(frame) else { return refuse(frame) }
      answer(hello)
    } catch {
      guard case .otherVersion(let version, _) = error.problem else { throw error }
      host.logTrouble("\(peerName) is rejected: \(HandshakeRejection.otherVersion(version))")
      refuse(.otherVersion(Hello.version))
    }
  }

  /// Replies to a handshake, immediately or once it is known whether another process of the node is alive.
  func answer(_ hello: Hello) {
    let answer = host.peers.answer(to: hello, certificate: peerCertificate)
    if case .accepted = answer, case .node(let caller) = hello.sender,
      let link = host.peers.contestedLink(to: caller.node, by: hello.run)
    {
      stage = .rival(link)
      return host.peers.ask(link, about: self, hello)
    }
    outgoing.writeFrame(.helloReply(answer))
    flush()
    // The flush may have found the connection closed.
    if case .closed = stage { return }
    guard case .accepted = answer else { return closeAfterFlush() }
    timeout?.cancel()
    raise(limits: FrameLimits())
    switch hello.sender {
    case .node(let introduction):
      guard let link = host.peers.link(to: introduction) else { return close() }
      record(hello.run, of: introduction)
      link.hasConnected = true
      stage = .node(link)
      host.peers.attach(self, to: link)
    case .client: stage = host.clients.addresses.add(.frames(self)).map { .client(slot: $0) } ?? .closed
    case .administrator: stage = .administrator
    }
    if case .closed = stage { close() }
  }

  private func receiveWelcome(_ frame: RawFrame, _ link: PeerLink) throws(WireError) {
    guard case .helloReply(let reply) = try decoder.controlFrame(frame) else { return refuse(frame) }
    switch reply {
    case .refused(let refusal):
      let address = link.address.map(host.peers.name) ?? "an unknown address"
      host.logTrouble("\(link.node) at \(address) rejected this node: \(refusal)")
      close()
      if host.peers.isRejected(by: refusal) { host.peers.standDown(refusal, says: link.node) }
    case .accepted(let welcome):
      guard welcome.node.node == link.node, host.peers.accepts(peerCertificate, of: link.node),
        host.peers.otherStorage(of: welcome.node) == nil
      else {
        let address = link.address.map(host.peers.name) ?? "a caller"
        host.logTrouble(
          host.peers.otherStorage(of: welcome.node) != nil
            ? "\(link.node) at \(address) has lost its data directory: it needs a new node ID"
            : "\(address) says it is \(welcome.node.node), expected \(link.node)")
        return close()
      }
      // Of two processes that claim one node ID, one is rejected when it dials this node itself.
      guard host.peers.newerRun(than: welcome.run, of: link.node) == nil,
        host.peers.contestedLink(to: link.node, by: welcome.run) == nil
      else { return close() }
      timeout?.cancel()
      raise(limits: FrameLimits())
      stage = .node(link)
      link.hasConnected = true
      record(welcome.run, of: welcome.node)
      _ = host.peers.link(to: welcome.node)
      let hasMoved = link.wasReached()
      host.peers.attach(self, to: link)
      if hasMoved { host.peers.spreadAddresses() }
    }
  }

  /// Rejects the handshake, and closes the connection.
  func refuse(_ refusal: HandshakeRejection) {
    outgoing.writeFrame(.helloReply(.refused(refusal)))
    flush()
    if case .closed = stage { return }
    closeAfterFlush()
  }

  private func record(_ run: MemberRun?, of peer: NodeIntroduction) {
    self.run = run
    if let run { host.storage.remember(peer, run) }
  }

  private func raise(limits: FrameLimits) {
    splitter.limits = limits
    decoder = FrameDecoder(limits: limits)
  }

  private func closeAfterFlush() {
    let channel = channel
    end()
    // Everything written so far is sent first.
    channel?.close(mode: .output, promise: nil)
    channel?.eventLoop.scheduleTask(in: .milliseconds(200)) { channel?.close(promise: nil) }
  }

  /// The peer's IP address.
  var remoteHost: String? { channel?.remoteAddress?.ipAddress }

  /// The peer's certificate; nil without TLS.
  private var peerCertificate: PeerCertificate? {
    guard let channel else { return nil }
    return try? channel.pipeline.syncOperations.handler(type: TLSHandler.self).peerCertificate
  }
}
