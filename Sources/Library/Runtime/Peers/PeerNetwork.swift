import NIOCore
import NIOPosix
import Raft
import RaftNodeConfig
import RaftReplica
import RaftSystem
import RaftWire

/// The links to other nodes: sending, dialling, handshakes and keepalives.
package final class PeerNetwork: @unchecked Sendable {
  /// The high and low watermarks of a client's output, at which reading from it pauses and resumes.
  static let choke = ChannelOptions.Types.WriteBufferWaterMark(low: 4 << 20, high: 16 << 20)
  /// The maximum number of bytes reserved for one turn's output on a connection.
  static let largestReserve = 256 << 10
  /// The interval between checks of all connections.
  static let careInterval = TimeSpan.milliseconds(500)
  /// A connection that is idle for this long is pinged.
  static let quiet = TimeSpan.seconds(1)
  /// A connection that is silent for this long is closed.
  static let dead = TimeSpan.seconds(5)

  unowned let host: NodeHost
  let introduction: NodeIntroduction
  /// Identifies this run of a member's process; nil for fleet nodes.
  let run: MemberRun?
  let security: TransportSecurity?
  let allocator = ByteBufferAllocator()
  /// The custom transport between nodes; nil uses TCP.
  private(set) var transport: CustomTransport?
  /// Emulates the network in a testbed; nil: frames leave immediately.
  package internal(set) var shaper: (any FrameShaper)?
  /// The listen address for peers.
  var listenAddress: NetworkAddress
  var table = PeerTable()
  /// All connections of the node port.
  var connections: [ObjectIdentifier: FrameConnection] = [:]
  /// The maximum number of concurrent connections, including those of clients.
  var connectionLimit = DescriptorLimit.connections
  /// Encodes entries that go to several nodes once.
  var batches = BatchEncoder()
  /// Tracks everything that the node sends, to peers and to clients.
  package var egress = EgressProbe()
  private var random: RandomSource

  init(host: NodeHost, _ startup: NodeStartup, security: TransportSecurity?) {
    (self.host, self.security) = (host, security)
    (introduction, run, random) = (startup.introduction, startup.run, startup.random)
    listenAddress = startup.configuration.listen
    for known in startup.configuration.nodes where known.node != introduction.node {
      guard let link = table.link(to: known.node, allocator: allocator) else { continue }
      (link.address, link.clients) = (known.address, known.clients)
    }
    guard let foreign = startup.transport else { return }
    transport = CustomTransport(foreign, for: host)
    connectionLimit = max(1, connectionLimit / CustomTransport.descriptorsOfStream)
  }

  /// The link to a node; nil for one that is not known.
  package subscript(node: NodeID) -> PeerLink? { table[node] }

  /// How long data waits in the connection to a node, or for an emulated NIC.
  func queueingDelay(to node: NodeID, at now: Instant) -> TimeSpan {
    max(table[node]?.connection?.queueingDelay(at: now) ?? .zero, shaper?.backlog(to: node) ?? .zero)
  }

  /// The links in the order in which they became known.
  package var links: ContiguousArray<PeerLink> { table.links }

  /// Whether connections use TLS.
  package var usesTLS: Bool { security != nil }

  /// An address in the form that the application uses.
  func name(of address: NetworkAddress) -> String { transport == nil ? "\(address)" : address.host }

  // MARK: Sending

  /// Sends a message to its first hop.
  func send(_ envelope: Envelope, in group: GroupID = .first) {
    guard let link = table[envelope.receiver] else {
      host.metrics.unknownReceivers += 1
      return
    }
    guard isReady(link, isUrgent: envelope.message.isUrgent) else { return }
    let size = batches.size(of: envelope)
    if shaper == nil {
      link.sendQueue.add(envelope, in: group, size: size, by: &batches)
      touch(link)
    } else {
      var frame = ShapedFrame(bytes: allocator.buffer(capacity: size), isUrgent: envelope.message.isUrgent)
      frame.bytes.writeMessage(envelope, in: group, size: size, by: &batches)
      shaper?.shape(frame, to: link)
    }
  }

  /// Writes a frame that is not a Raft message; false, and nothing is written, if the link is down or its queue is
  /// full.
  @discardableResult
  func writeDirectly(to link: PeerLink, evenIfChoked: Bool = false, _ write: (inout ByteBuffer) -> Void) -> Bool {
    guard isReady(link) || (evenIfChoked && link.isUp) else { return false }
    if shaper == nil {
      link.sendQueue.add(write)
      touch(link)
    } else {
      var frame = ShapedFrame(bytes: allocator.buffer(capacity: 256))
      write(&frame.bytes)
      shaper?.shape(frame, to: link)
    }
    host.turns.scheduleFlush()
    return true
  }

  /// Queues a frame that has passed the shaper.
  package func enqueue(_ frame: consuming ShapedFrame, for link: PeerLink) {
    link.sendQueue.add(frame)
    touch(link)
  }

  func flushTouched() {
    while let link = table.touched.popLast() { flush(link) }
  }

  private func touch(_ link: PeerLink) {
    guard !link.isTouched else { return }
    link.isTouched = true
    table.touched.append(link)
  }

  /// Writes as much as a link's connection accepts now; the connection requests more once that is sent.
  func flush(_ link: PeerLink) {
    link.isTouched = false
    // A write may make the connection request more immediately.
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
    egress.recordWrite(of: portion.bytes.readableBytes, to: channel)
    // Frames on an emulated link were already counted when they were sent.
    guard shaper == nil else { return }
    link.counters.framesOut += UInt64(portion.frames)
    link.counters.bytesOut += UInt64(portion.bytes.readableBytes)
  }

  /// Whether a frame can be sent now; starts dialling if there is no connection.
  package func isReady(_ link: PeerLink, isUrgent: Bool = false) -> Bool {
    if link.connection?.channel != nil, link.sendQueue.hasSpareCapacity(isUrgent: isUrgent) { return true }
    link.counters.dropped += 1
    if link.connection == nil { dial(link) }
    return false
  }

  // MARK: Opening connections

  func dial(_ link: PeerLink) {
    guard !link.isDialling, link.connection == nil, !host.isStopping, link.pause.isOver(at: MonotonicClock.now),
      let address = link.nextAddress(), address.port > 0 || transport != nil
    else { return }
    link.isDialling = true
    let connection = FrameConnection(host: host, to: link)
    let bootstrap = ClientBootstrap(group: host.loop)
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
      // A channel that never became active does not report its close.
      guard case .welcome = connection.stage, connection.channel == nil else { return }
      link.isDialling = false
      link.pause.fail(at: MonotonicClock.now, &self.random)
      if link.introduction?.role == .observer { self.observersChanged() }
    }
  }

  /// Activates a connection whose peer is identified.
  func attach(_ connection: FrameConnection, to link: PeerLink) {
    link.isDialling = false
    let superfluous = link.attach(connection, own: introduction.node)
    superfluous?.close()
    guard superfluous !== connection else { return }
    link.pause.succeed()
    connection.holdLittle()
    host.replica.connectionOpened(to: link.node)
    if link.introduction?.role == .observer { observersChanged() }
    // Share the known node addresses, which the peer may not have yet.
    writeDirectly(to: link) { $0.writeFrame(.adminRequest(AdminRequest(id: 0, order: .introduce(knownAddresses)))) }
  }

  /// The link for the peer of an incoming connection.
  func link(to caller: NodeIntroduction) -> PeerLink? {
    guard let link = table.link(to: caller.node, allocator: allocator) else { return nil }
    let before = link.introduction
    link.introduction = caller
    // The connection of an earlier incarnation is dead, whether or not that has been detected.
    if let before, before.incarnation != caller.incarnation { link.connection?.close() }
    if before?.incarnation != caller.incarnation { spreadAddresses() }
    if before?.role != caller.role || before?.locality != caller.locality { placesChanged() }
    return link
  }

  func connectionClosed(_ connection: FrameConnection, _ before: FrameConnection.Stage) {
    connections[ObjectIdentifier(connection)] = nil
    host.admin.endCopy(of: connection)
    switch before {
    case .welcome(let link):
      link.isDialling = false
      link.pause.fail(at: MonotonicClock.now, &random)
    case .node(let link):
      link.detach(connection)
      if link.connection == nil {
        shaper?.dropFrames(to: link)
        link.pause.fail(at: MonotonicClock.now, &random)
        host.replica?.connectionLost(to: link.node)
        if link.introduction?.role == .observer { observersChanged() }
      }
      goOnWithRival(of: link)
    case .rival(let link): if link.rival?.connection === connection { link.rival = nil }
    case .client(let slot): host.clients.addresses.remove(slot)
    case .awaitingHello, .administrator, .closed: break
    }
  }

  /// Dials disconnected links, pings idle connections, and closes dead ones.
  func maintain(at now: Instant) {
    for link in links {
      guard let connection = link.connection else {
        dial(link)
        continue
      }
      let silence = now - connection.lastHeard
      if silence >= PeerNetwork.dead {
        host.logTrouble("\(link.node) was silent for \(silence): closing the connection")
        connection.close()
      } else if silence >= PeerNetwork.quiet, now - connection.lastAsked >= PeerNetwork.quiet {
        connection.lastAsked = now
        writeDirectly(to: link) { $0.writeFrame(.ping(Ping(sentAt: now))) }
      }
    }
  }
}
