import NIOCore
import Raft
import RaftBase
import RaftNodeConfig
import RaftReplica
import RaftWire

/// One connection of the node port: with another node, a client or an administrator.
///
/// It lives on the host's loop. The first frame of whoever opened it must be a greeting, within a time limit and a small
/// size limit; a node must show a certificate that names it, where there is TLS. Frames are decoded where they lie;
/// anything that is no frame ends the connection, since where the next one begins is not to be believed.
final class FrameConnection: ChannelInboundHandler, @unchecked Sendable {
  typealias InboundIn = ByteBuffer
  typealias OutboundOut = ByteBuffer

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
  static let timeout = TimeAmount.seconds(5)

  private unowned let host: NodeHost
  private(set) var stage: Stage
  private var splitter = FrameSplitter(limits: .greeting)
  private var decoder = FrameDecoder(limits: .greeting)
  private(set) var channel: (any Channel)?
  private var timeout: Scheduled<Void>?
  /// The last time anything came.
  private(set) var lastHeard: Instant
  /// The last time a ping was sent.
  var lastAsked = Instant(nanoseconds: 0)
  /// Answers of this turn.
  var outgoing: ByteBuffer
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

  func channelActive(context: ChannelHandlerContext) {
    // Descriptors that the log needs are not given to callers.
    guard wasOpenedHere || host.hasRoom else { return context.close(promise: nil) }
    channel = context.channel
    host.noteOpened(self)
    timeout = context.eventLoop.scheduleTask(in: FrameConnection.timeout) { self.giveUpWaiting() }
    if case .welcome(let link) = stage {
      guard host.recordAnnouncement() else { return close() }
      outgoing.writeFrame(.hello(host.greeting(for: link.node)))
      flush()
    }
    context.fireChannelActive()
  }

  func channelInactive(context: ChannelHandlerContext) {
    end()
    context.fireChannelInactive()
  }

  func errorCaught(context: ChannelHandlerContext, error: any Error) {
    // An administrator goes as soon as it knows enough.
    if case .administrator = stage { return context.close(promise: nil) }
    host.noteTrouble("connection with \(peerName): \(TransportErrorText.words(error))")
    context.close(promise: nil)
  }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    let bytes = unwrapInboundIn(data)
    lastHeard = host.turnTime()
    if case .node(let link) = stage { link.counters.bytesIn += UInt64(bytes.readableBytes) }
    bytes.withUnsafeReadableBytes { chunk in
      var cursor = 0
      do throws(WireError) {
        while let frame = try splitter.next(in: chunk, from: &cursor) {
          try take(frame)
          if case .closed = stage { return }
        }
      } catch {
        host.noteTrouble("connection with \(peerName) is closed: \(error)")
        close()
      }
    }
  }

  func channelReadComplete(context: ChannelHandlerContext) {
    host.scheduleTurn()
    context.fireChannelReadComplete()
  }

  func channelWritabilityChanged(context: ChannelHandlerContext) {
    switch stage {
    // A client that does not read its answers is not read from either.
    case .client: context.channel.setOption(.autoRead, value: context.channel.isWritable).whenFailure { _ in }
    case .node(let link) where context.channel.isWritable: host.flush(link)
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
    host.noteClosed(self, before)
  }

  /// Sends what was written in this turn.
  func flush() {
    isTouched = false
    guard outgoing.readableBytes > 0 else { return }
    guard let channel else { return outgoing.clear() }
    let size = outgoing.readableBytes
    channel.writeAndFlush(outgoing, promise: nil)
    // The channel holds the bytes now; writing on into the same buffer would copy them.
    outgoing = channel.allocator.buffer(capacity: min(size, NodeHost.largestReserve))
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

  private func take(_ frame: RawFrame) throws(WireError) {
    switch stage {
    case .node(let link):
      link.counters.framesIn += 1
      try takeFromNode(frame, link)
    case .client(let slot):
      host.metrics.clientFrames += 1
      host.metrics.clientBytes += UInt64(FrameHeader.size + frame.body.count)
      try takeFromClient(frame, slot)
    case .administrator: try takeFromAdministrator(frame)
    case .callersGreeting: try takeGreeting(frame)
    case .welcome(let link): try takeWelcome(frame, link)
    case .rival: refuse(frame)
    case .closed: break
    }
  }

  private func takeFromNode(_ frame: RawFrame, _ link: PeerLink) throws(WireError) {
    if let envelope = try decoder.envelope(frame) {
      // Nobody speaks for another: a relay passes on appends of the leader, and carries responses as its own message.
      guard envelope.sender == link.node, envelope.receiver == host.introduction.node else {
        host.metrics.misaddressed += 1
        return
      }
      guard frame.header.group == .first else {
        host.groups?.take(envelope, for: frame.header.group, at: lastHeard)
        return
      }
      return host.process.take(envelope, at: lastHeard)
    }
    switch try decoder.frame(frame) {
    case .ping(let ping): answer(ping)
    case .pong(let pong):
      link.counters.roundTrip = lastHeard - pong.pingSentAt
      host.noteAlive(link, asked: pong.pingSentAt)
    case .rest(let rest): host.groups?.take(rest, of: frame.header.group, from: link.node)
    case .clientRequest(let request):
      // A node passes on what a client asked it for. It is not passed on further.
      host.take(
        request, in: frame.header.group, from: ClientAddressTable.address(ofNode: link.node), at: lastHeard)
    case .clientReply(let reply): host.takeForwarded(reply, from: link.node)
    case .adminRequest(let request):
      // Nodes tell each other where others are. Most order nothing else.
      if case .introduce(let nodes) = request.order {
        return host.learn(nodes, from: link.node, at: channel?.remoteAddress?.ipAddress)
      }
      guard host.takesFromNodes(request.order) else { return refuse(frame) }
      let answer = AdminReply(
        id: request.id, answer: host.answer(request.order, in: frame.header.group, at: lastHeard))
      host.writeDirectly(to: link, evenIfChoked: true) { $0.writeFrame(.adminReply(answer)) }
    case .adminReply(let reply): host.take(reply)
    case .hello, .helloReply, .message, .shardRequest: refuse(frame)
    }
  }

  private func takeFromClient(_ frame: RawFrame, _ slot: Int) throws(WireError) {
    let address = host.addresses.address(of: slot)
    switch try decoder.frame(frame) {
    case .clientRequest(let request):
      // Answers of one turn are bounded too: a single look at the socket may bring hundreds of requests for large values.
      guard outgoing.readableBytes < NodeHost.choke.high else {
        return host.refuse(.busy, request.client, request.sequence, address)
      }
      host.execute(request, for: address, at: lastHeard)
    case .shardRequest(let request): host.take(request, from: address, at: lastHeard)
    case .ping(let ping): answer(ping)
    default: refuse(frame)
    }
  }

  private func takeFromAdministrator(_ frame: RawFrame) throws(WireError) {
    switch try decoder.frame(frame) {
    case .adminRequest(let request):
      if case .copyState(let offset) = request.order {
        return host.copyState(from: offset, answering: request.id, to: self)
      }
      outgoing.writeFrame(.adminReply(AdminReply(id: request.id, answer: host.answer(request.order, at: lastHeard))))
      host.touch(self)
    case .ping(let ping): answer(ping)
    default: refuse(frame)
    }
  }

  private func answer(_ ping: Ping) {
    outgoing.writeFrame(.pong(Pong(pingSentAt: ping.sentAt, sentAt: lastHeard)))
    host.touch(self)
  }

  private func refuse(_ frame: RawFrame) {
    host.noteTrouble("\(peerName) sent a frame of kind \(frame.header.kind) that is not for it to send")
    close()
  }

  // MARK: Greeting

  private func takeGreeting(_ frame: RawFrame) throws(WireError) {
    guard case .hello(let hello) = try decoder.frame(frame) else { return refuse(frame) }
    answer(hello)
  }

  /// Answers who called, at once, or when it is known whether another process of the node is alive.
  func answer(_ hello: Hello) {
    let answer = host.answer(to: hello, certificate: peerCertificate)
    if case .accepted = answer, case .node(let caller) = hello.sender,
      let link = host.contestedLink(to: caller.node, by: hello.run)
    {
      stage = .rival(link)
      return host.ask(link, about: self, hello)
    }
    outgoing.writeFrame(.helloReply(answer))
    flush()
    // The flush may have found the connection ended.
    if case .closed = stage { return }
    guard case .accepted(let welcome) = answer else { return closeAfterFlush() }
    timeout?.cancel()
    take(limits: host.limits)
    switch hello.sender {
    case .node(let introduction):
      guard let link = host.link(to: introduction) else { return close() }
      link.version = welcome.version
      note(hello.run, of: link)
      stage = .node(link)
      host.attach(self, to: link)
    case .client: stage = host.addresses.add(.frames(self)).map { .client(slot: $0) } ?? .closed
    case .administrator: stage = .administrator
    }
    if case .closed = stage { close() }
  }

  private func takeWelcome(_ frame: RawFrame, _ link: PeerLink) throws(WireError) {
    guard case .helloReply(let reply) = try decoder.frame(frame) else { return refuse(frame) }
    switch reply {
    case .refused(let refusal):
      let address = link.address.map(host.name) ?? "an unknown address"
      host.noteTrouble("\(link.node) at \(address) refused this node: \(refusal)")
      close()
      if host.isRejected(by: refusal) { host.standDown(refusal, says: link.node) }
    case .accepted(let welcome):
      guard welcome.node.node == link.node, host.accepts(peerCertificate, of: link.node),
        !host.isAnotherStorage(welcome.node)
      else {
        let address = link.address.map(host.name) ?? "a caller"
        host.noteTrouble(
          host.isAnotherStorage(welcome.node)
            ? "\(link.node) at \(address) has lost the directory that it is known by: it needs a new number"
            : "\(address) says it is \(welcome.node.node), expected \(link.node)")
        return close()
      }
      // Of two processes that say they are the node one is told so when it calls itself.
      guard host.newerRun(than: welcome.run, of: link.node) == nil,
        host.contestedLink(to: link.node, by: welcome.run) == nil
      else { return close() }
      timeout?.cancel()
      take(limits: host.limits)
      stage = .node(link)
      link.version = welcome.version
      note(welcome.run, of: link)
      _ = host.link(to: welcome.node)
      let hasMoved = link.wasReached()
      host.attach(self, to: link)
      if hasMoved { host.spreadAddresses() }
    }
  }

  /// Tells a process that waits for its answer that another one is alive, and ends the connection.
  func refuse(_ refusal: HelloRefusal) {
    outgoing.writeFrame(.helloReply(.refused(refusal)))
    flush()
    if case .closed = stage { return }
    closeAfterFlush()
  }

  private func note(_ run: MemberRun?, of link: PeerLink) {
    self.run = run
    if let run { link.run = run }
  }

  private func take(limits: FrameLimits) {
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
