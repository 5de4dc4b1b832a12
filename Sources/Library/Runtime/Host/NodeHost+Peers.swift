import NIOCore
import NIOPosix
import Raft
import RaftBase
import RaftNetworkModel
import RaftNodeConfig
import RaftReplica
import RaftWire

/// What goes to other nodes, and the connections that it goes over.
extension NodeHost {
  /// How much may wait for a client before it is not read from, and how little must until it is again.
  static let choke = ChannelOptions.Types.WriteBufferWaterMark(low: 4 << 20, high: 16 << 20)
  /// The most bytes that are set aside for what a turn will say over a connection.
  static let largestReserve = 256 << 10
  /// The time between two looks at all connections.
  static let careInterval = TimeSpan.milliseconds(500)
  /// A connection over which nothing came for this long is asked for a sign of life.
  static let quiet = TimeSpan.seconds(1)
  /// A connection over which nothing came for this long is closed.
  static let dead = TimeSpan.seconds(5)

  // MARK: Sending

  /// Sends a message to the node that gets it first.
  func send(_ envelope: Envelope, in group: GroupID = .first) {
    guard let link = peers[envelope.receiver] else {
      metrics.unknownReceivers += 1
      return
    }
    guard link.knowsTransactions || !envelope.message.hasTransactions else { return }
    guard isReady(link, isUrgent: envelope.message.isUrgent) else { return }
    let size = batches.size(of: envelope)
    if shaper == nil {
      link.sendQueue.add(envelope, in: group, size: size, by: &batches)
      touch(link)
    } else {
      var frame = ShapedFrame(bytes: allocator.buffer(capacity: size), isUrgent: envelope.message.isUrgent)
      frame.bytes.writeMessage(envelope, in: group, size: size, by: &batches)
      shape(frame, to: link)
    }
  }

  /// Writes a frame that is no message of the protocol; false when the link is down or choked, and nothing was written.
  @discardableResult
  func writeDirectly(to link: PeerLink, evenIfChoked: Bool = false, _ write: (inout ByteBuffer) -> Void) -> Bool {
    guard isReady(link) || (evenIfChoked && link.isUp) else { return false }
    if shaper == nil {
      link.sendQueue.add(write)
      touch(link)
    } else {
      var frame = ShapedFrame(bytes: allocator.buffer(capacity: 256))
      write(&frame.bytes)
      shape(frame, to: link)
    }
    scheduleFlush()
    return true
  }

  func touch(_ link: PeerLink) {
    guard !link.isTouched else { return }
    link.isTouched = true
    peers.touched.append(link)
  }

  /// Hands a link's connection what it takes now; it asks for more when it has sent that.
  func flush(_ link: PeerLink) {
    link.isTouched = false
    // What is written may let the connection ask for more at once.
    guard !link.isFlushing else { return }
    link.isFlushing = true
    defer { link.isFlushing = false }
    while !link.sendQueue.isEmpty {
      guard let channel = link.connection?.channel else { return link.sendQueue.removeAll() }
      guard channel.isWritable else { return }
      if let urgent = link.sendQueue.takeUrgent() { write(urgent, to: channel, of: link) }
      if let next = link.sendQueue.takeNext() { write(next, to: channel, of: link) }
      channel.flush()
    }
  }

  private func write(_ portion: SendQueue.Portion, to channel: any Channel, of link: PeerLink) {
    channel.write(portion.bytes, promise: nil)
    // What went over an emulated link was counted when it was sent.
    guard shaper == nil else { return }
    link.counters.framesOut += UInt64(portion.frames)
    link.counters.bytesOut += UInt64(portion.bytes.readableBytes)
  }

  /// Whether a frame can be sent now; begins to open a connection where there is none.
  func isReady(_ link: PeerLink, isUrgent: Bool = false) -> Bool {
    if link.connection?.channel != nil, link.sendQueue.hasRoom(isUrgent: isUrgent) { return true }
    link.counters.dropped += 1
    if link.connection == nil { dial(link) }
    return false
  }

  // MARK: Opening connections

  func dial(_ link: PeerLink) {
    guard !link.isDialling, link.connection == nil, !isStopping, link.pause.isOver(at: MonotonicClock.now),
      let address = link.nextAddress(), address.port > 0 || transport != nil
    else { return }
    link.isDialling = true
    let connection = FrameConnection(host: self, to: link)
    let bootstrap = ClientBootstrap(group: loop)
      .connectTimeout(.seconds(2))
      .channelOption(.tcpOption(.tcp_nodelay), value: 1)
      .channelInitializer { channel in
        channel.eventLoop.makeCompletedFuture {
          if let security = self.security {
            try channel.pipeline.syncOperations.addHandler(security.clientHandler())
          }
          try channel.pipeline.syncOperations.addHandler(connection)
        }
      }
    let opened =
      transport?.open(connection, to: address) ?? bootstrap.connect(host: address.host, port: Int(address.port))
    opened.whenFailure { _ in
      // A channel that never became active says nothing of its end.
      guard case .welcome = connection.stage, connection.channel == nil else { return }
      link.isDialling = false
      link.pause.fail(at: MonotonicClock.now, &self.random)
    }
  }

  /// Takes a connection whose other end is known into use.
  func attach(_ connection: FrameConnection, to link: PeerLink) {
    link.isDialling = false
    let superfluous = link.attach(connection, own: introduction.node)
    superfluous?.close()
    guard superfluous !== connection else { return }
    link.pause.succeed()
    connection.holdLittle()
    groups?.connectionOpened(to: link.node, at: turnTime())
    // What this node knows of others may be news to that one.
    writeDirectly(to: link) { $0.writeFrame(.adminRequest(AdminRequest(id: 0, order: .introduce(knownAddresses)))) }
  }

  /// The link to a node that called.
  func link(to caller: NodeIntroduction) -> PeerLink? {
    guard let link = peers.link(to: caller.node, allocator: allocator) else { return nil }
    let before = link.introduction
    link.introduction = caller
    // The connection of an earlier incarnation is over, whether or not its end has been noticed.
    if let before, before.incarnation != caller.incarnation { link.connection?.close() }
    if before?.incarnation != caller.incarnation { spreadAddresses() }
    if before?.role != caller.role || before?.locality != caller.locality { placesChanged() }
    return link
  }

  /// Tells a secretary that it cannot reach a member, which the leader is to know, and an observer that it may need another source.
  func noteLost(_ node: NodeID) {
    guard !hasEnded else { return }
    switch process {
    case .secretary(let server): server.pointee.connectionLost(to: node, at: MonotonicClock.now)
    case .observer(let server): server.pointee.connectionLost(to: node, at: MonotonicClock.now)
    case .member: return
    }
    scheduleTurn()
  }

  // MARK: Care

  /// Looks after the connections, now and again and again: a node that is to be asked for its vote should not have to be
  /// called first.
  func startCare() {
    readCalendar()
    for link in peers.links { dial(link) }
    careLater()
  }

  private func careLater() {
    loop.scheduleTask(in: .nanoseconds(NodeHost.careInterval.nanoseconds)) {
      self.care()
      self.careLater()
    }
  }

  private func care() {
    let now = MonotonicClock.now
    readCalendar()
    watchDisk()
    for link in peers.links {
      guard let connection = link.connection else {
        dial(link)
        continue
      }
      let silence = now - connection.lastHeard
      if silence >= NodeHost.dead {
        noteTrouble("\(link.node) was silent for \(silence): the connection is closed")
        connection.close()
      } else if silence >= NodeHost.quiet, now - connection.lastAsked >= NodeHost.quiet {
        connection.lastAsked = now
        writeDirectly(to: link) { $0.writeFrame(.ping(Ping(sentAt: now))) }
      }
    }
    giveUpForwarded(before: now)
  }
}
