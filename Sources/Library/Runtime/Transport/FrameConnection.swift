import NIOCore
import Raft
import RaftNodeConfig
import RaftReplica
import RaftSystem
import RaftWire

/// One connection of the node port: with another node, a client or an administrator.
///
/// It lives on the host's loop. The first frame of whoever opened it must be a greeting, within a time limit and a small
/// size limit; a node must show a certificate that names it, where there is TLS. Frames are decoded where they lie;
/// anything that is no frame ends the connection, since where the next one begins is not to be believed.
package final class FrameConnection: ChannelInboundHandler, @unchecked Sendable {
  package typealias InboundIn = ByteBuffer
  package typealias OutboundOut = ByteBuffer

  /// Who is at the other end.
  enum Stage {
    /// Nobody has greeted yet.
    case callersGreeting
    /// This node greeted the node that the link leads to, and waits for the answer.
    case welcome(PeerLink)
    /// A process that says it is the node of the link, of which another process is connected: it waits for an answer.
    case rival(PeerLink)
    /// A node.
    case node(PeerLink)
    /// A client of the store, or whoever moves keys, under the number of the connection.
    case client(slot: Int)
    /// An administrator.
    case administrator
    /// It is over.
    case closed
  }

  /// How long a caller may take to greet, and a node to answer.
  package static let timeout = TimeAmount.seconds(5)

  private unowned let host: NodeHost
  private(set) var stage: Stage
  private var splitter = FrameSplitter(limits: .greeting)
  private(set) var decoder = FrameDecoder(limits: .greeting)
  private(set) var channel: (any Channel)?
  private var timeout: Scheduled<Void>?
  /// The last time anything came.
  private(set) var lastHeard: Instant
  /// The last time a ping was sent.
  var lastAsked = Instant(nanoseconds: 0)
  /// Answers of this turn.
  package var outgoing: ByteBuffer
  /// Whether `outgoing` is to be flushed at the end of the turn.
  var isTouched = false
  /// The state that an administrator is being given; nil for none.
  var copy: StateCopy?
  /// Whether this node opened the connection.
  let wasOpenedHere: Bool
  /// Which process of a member is at the other end, as far as it said so.
  private(set) var run: MemberRun?

  /// A connection that somebody else opened, or one that this node opened to the node of a link.
  init(host: NodeHost, to link: PeerLink?) {
    self.host = host
    wasOpenedHere = link != nil
    stage = link.map { .welcome($0) } ?? .callersGreeting
    outgoing = ByteBufferAllocator().buffer(capacity: 0)
    lastHeard = MonotonicClock.now
  }

  // MARK: The channel

  package func channelActive(context: ChannelHandlerContext) {
    // Descriptors that the log needs are not given to callers.
    guard wasOpenedHere || host.hasRoom else { return context.close(promise: nil) }
    channel = context.channel
    host.peers.connections[ObjectIdentifier(self)] = self
    timeout = context.eventLoop.scheduleTask(in: FrameConnection.timeout) { self.giveUpWaiting() }
    if case .welcome(let link) = stage {
      guard host.storage.recordAnnouncement() else { return close() }
      outgoing.writeFrame(.hello(host.peers.greeting(for: link.node)))
      flush()
    }
    context.fireChannelActive()
  }

  package func channelInactive(context: ChannelHandlerContext) {
    end()
    context.fireChannelInactive()
  }

  package func errorCaught(context: ChannelHandlerContext, error: any Error) {
    // An administrator goes as soon as it knows enough.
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
    // A client that does not read its answers is not read from either.
    case .client: context.channel.setOption(.autoRead, value: context.channel.isWritable).whenFailure { _ in }
    case .node(let link) where context.channel.isWritable: host.peers.flush(link)
    default: break
    }
    context.fireChannelWritabilityChanged()
  }

  /// Lets the channel and the system hold little that is not sent yet: what waits elsewhere can still be overtaken.
  func holdLittle() {
    let most = SendQueue.portion
    let mark = ChannelOptions.Types.WriteBufferWaterMark(low: most / 2, high: most)
    channel?.setOption(.writeBufferWaterMark, value: mark).whenFailure { _ in }
    // A system that does not know the option holds more, and that is all.
    channel?.setOption(.tcpOption(FrameConnection.mostUnsent), value: .init(most)).whenFailure { _ in }
  }

  /// `TCP_NOTSENT_LOWAT`, which Swift does not know.
  private static let mostUnsent = NIOBSDSocket.Option(rawValue: 25)

  /// Ends the connection.
  func close() {
    let channel = channel
    end()
    channel?.close(promise: nil)
  }

  private func giveUpWaiting() {
    switch stage {
    case .callersGreeting, .welcome, .rival: close()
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
    channel.writeAndFlush(outgoing, promise: nil)
    // The channel holds the bytes now; writing on into the same buffer would copy them.
    outgoing = channel.allocator.buffer(capacity: min(size, PeerNetwork.largestReserve))
  }

  private var peerName: String {
    switch stage {
    case .welcome(let link), .node(let link): "\(link.node)"
    case .callersGreeting, .rival: "a caller"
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
    case .callersGreeting: try receiveHello(frame)
    case .welcome(let link): try receiveWelcome(frame, link)
    case .rival: refuse(frame)
    case .closed: break
    }
  }

  private func receiveFromNode(_ frame: RawFrame, _ link: PeerLink) throws(WireError) {
    if let envelope = try decoder.envelope(frame) {
      // Nobody speaks for another: a relay passes on appends of the leader, and carries responses as its own message.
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
      // Nodes tell each other where others are. Most order nothing else.
      if case .introduce(let nodes) = request.order {
        return host.peers.learn(nodes, from: link.node, at: channel?.remoteAddress?.ipAddress)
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
      outgoing.writeFrame(.adminReply(AdminReply(id: request.id, answer: host.admin.execute(request.order, at: lastHeard))))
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

  // MARK: Greeting

  private func receiveHello(_ frame: RawFrame) throws(WireError) {
    guard case .hello(let hello) = try decoder.controlFrame(frame) else { return refuse(frame) }
    answer(hello)
  }

  /// Answers who called, at once, or when it is known whether another process of the node is alive.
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
    // The flush may have found the connection ended.
    if case .closed = stage { return }
    guard case .accepted(let welcome) = answer else { return closeAfterFlush() }
    timeout?.cancel()
    raise(limits: FrameLimits())
    switch hello.sender {
    case .node(let introduction):
      guard let link = host.peers.link(to: introduction) else { return close() }
      link.version = welcome.version
      record(hello.run, of: link)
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
        !host.peers.isAnotherStorage(welcome.node)
      else {
        let address = link.address.map(host.peers.name) ?? "a caller"
        host.logTrouble(
          host.peers.isAnotherStorage(welcome.node)
            ? "\(link.node) at \(address) has lost its data directory: it needs a new node ID"
            : "\(address) says it is \(welcome.node.node), expected \(link.node)")
        return close()
      }
      // Of two processes that say they are the node one is told so when it calls itself.
      guard host.peers.newerRun(than: welcome.run, of: link.node) == nil,
        host.peers.contestedLink(to: link.node, by: welcome.run) == nil
      else { return close() }
      timeout?.cancel()
      raise(limits: FrameLimits())
      stage = .node(link)
      link.version = welcome.version
      record(welcome.run, of: link)
      _ = host.peers.link(to: welcome.node)
      let hasMoved = link.wasReached()
      host.peers.attach(self, to: link)
      if hasMoved { host.peers.spreadAddresses() }
    }
  }

  /// Tells a process that waits for its answer that another one is alive, and ends the connection.
  func refuse(_ refusal: HelloRefusal) {
    outgoing.writeFrame(.helloReply(.refused(refusal)))
    flush()
    if case .closed = stage { return }
    closeAfterFlush()
  }

  private func record(_ run: MemberRun?, of link: PeerLink) {
    self.run = run
    if let run { link.run = run }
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

  /// The machine at the other end.
  var remoteHost: String? { channel?.remoteAddress?.ipAddress }

  /// The certificate that the other end showed; nil without TLS.
  private var peerCertificate: PeerCertificate? {
    guard let channel else { return nil }
    return try? channel.pipeline.syncOperations.handler(type: TLSHandler.self).peerCertificate
  }
}
