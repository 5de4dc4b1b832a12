import Raft
import RaftBase

/// The TCP connections between the endpoints of a simulation, over the ordered links of a ``Network``.
///
/// Each pair of endpoints has one connection, like two real nodes, or a site's load generator and a node. A message is a range
/// of the connection's byte stream and arrives when all bytes up to its end have. docs/results/model.md lists what is modelled.
///
/// The host calls ``send(bytes:from:to:turn:at:over:)`` for each message. With an open window and a loss-free, uncongested link
/// that returns the arrival time and costs no event. Otherwise the host keeps the message, queues a token for it, and
/// executes the ``actions``. Delay, loss and bandwidth then apply as they are when a segment gets onto the link.
///
/// Partitions come from the ``Network``: a message is dropped if one is active when it is submitted or when it arrives.
package struct TCPNetwork: ~Copyable {
  /// How the host must handle a message.
  package enum Admission: Hashable, Sendable {
    /// Deliver it at the given time.
    case deliver(at: Instant)
    /// Pass it to ``enqueue(token:bytes:isUrgent:from:to:at:now:)``.
    case enqueue
    /// Pass it to ``Network/transmit(from:to:bytes:at:)``: the link is unordered or cut, or the sender is the receiver.
    case bypass
  }

  /// Identifies a timer.
  package enum Timer: Hashable, Sendable {
    /// A connection can send, or an ack or a timeout is due.
    case connection(from: EndpointID, to: EndpointID)
    /// A link is free for the segments that wait for it.
    case link(Int)
  }

  /// An effect for the host to execute. Each token is delivered or dropped exactly once.
  package enum Action: Hashable, Sendable {
    /// The message arrives at the given time.
    case deliver(token: Int, at: Instant)
    /// The message is lost: the send queue is full, or the connection was closed.
    case drop(token: Int)
    /// Call ``fire(_:at:over:)`` at the given time.
    case setTimer(Timer, at: Instant)
  }

  /// Nodes close a connection that is silent for this long.
  static var nodePatience: TimeSpan { .seconds(5) }
  /// Clients leave that to the kernel, which gives up after 15 timeouts (`tcp_retries2`).
  static var clientPatience: TimeSpan { .milliseconds(924_600) }
  /// How far ahead a link's bandwidth is reserved. A link change affects queued data after this time, or after one
  /// segment.
  static var horizon: TimeSpan { .milliseconds(10) }

  private typealias Connection = UnsafeMutablePointer<TCPConnection>

  /// The effects for the host to execute after a call, in order; the host clears the array.
  package var actions: ContiguousArray<Action> = []

  private let algorithm: CongestionControl
  /// `connections[from * stride + to]`, allocated on first use.
  private var connections: ContiguousArray<Connection?> = []
  private var stride = 0
  private var opened = 0
  private var clients: Set<EndpointID> = []
  private let queues: UnsafeMutablePointer<LinkQueue>
  private let linkCount: Int

  /// Creates the connections for a network of this many sites.
  package init(_ algorithm: CongestionControl, siteCount: Int) {
    self.algorithm = algorithm
    linkCount = siteCount * siteCount
    queues = .allocate(capacity: linkCount)
    for link in 0..<linkCount { (queues + link).initialize(to: LinkQueue()) }
  }

  deinit {
    for case let connection? in connections {
      connection.deinitialize(count: 1)
      connection.deallocate()
    }
    queues.deinitialize(count: linkCount)
    queues.deallocate()
  }

  // MARK: Messages

  /// Sends a message at `time` if it need not be queued. Messages with the same `turn` are written together.
  package mutating func send(
    bytes: Int, from: EndpointID, to: EndpointID, turn: Instant, at time: Instant, over network: inout Network
  ) -> Admission {
    guard from != to, !network.isBlocked(from: from, to: to) else { return .bypass }
    let connection = existingConnection(from, to) ?? open(from, to, at: time, over: network)
    let (link, returnLink) = (connection.pointee.link, connection.pointee.returnLink)
    guard network.links[link].isOrdered else { return .bypass }
    guard !connection.pointee.isBusy, queues[link].packets.isEmpty, network.links[returnLink].loss == 0,
      network.pathFault(from: from, to: to) == nil, network.pathFault(from: to, to: from) == nil
    else { return .enqueue }
    connection.pointee.sender.advanceWithoutLoss(to: time)
    connection.pointee.sender.restartIfIdle(at: time)
    let unshared = bytes &- (turn == connection.pointee.lastTurn ? connection.pointee.freeInLastSegment : 0)
    let segments = TCPSegment.count(forBytes: unshared)
    guard segments <= connection.pointee.sender.freeSegments, bytes <= connection.pointee.sender.freeBufferBytes else {
      return .enqueue
    }
    network.updateRoute(ofLink: link, at: time)
    let wireBytes = bytes &+ segments &* TCPSegment.headerBytes
    guard let crossed = network.links[link].carryIfClear(wireBytes: wireBytes, at: time, horizon: Self.horizon) else {
      return .enqueue
    }
    connection.pointee.lastTurn = turn
    connection.pointee.freeInLastSegment = segments &* TCPSegment.payloadBytes &- unshared
    let run = connection.pointee.sender.sendNew(bytes: bytes, segments: segments, at: time)
    let arrival = connection.pointee.receiver.receiveInOrder(through: run.end, at: crossed)
    if segments > 0 {
      let ackAt = arrival + network.links[returnLink].travel
      connection.pointee.sender.track(
        Transmission(
          run: run, segments: segments, sentAt: time.nanoseconds, ackAt: ackAt.nanoseconds, ackNumber: run.end))
    }
    return .deliver(at: arrival)
  }

  /// How long a message would wait, in its connection and then for the link's bandwidth.
  package func queueingDelay(from: EndpointID, to: EndpointID, at now: Instant, over network: borrowing Network)
    -> TimeSpan
  {
    let link = network.sites[from.slot].slot * network.siteCount + network.sites[to.slot].slot
    var delay = network.links[link].wait(at: now)
    if delay > .zero { delay = delay + network.links[link].sendingTime(ofBytes: queues[link].wireBytes) }
    guard let connection = existingConnection(from, to), connection.pointee.isBusy else { return delay }
    return delay + connection.pointee.sender.wait(behind: connection.pointee.stream.backlog)
  }

  /// Announces that the next message stands for `count`, and so has their chance of a loss.
  package func prepareBundle(of count: Int, bytes: Int, from: EndpointID, to: EndpointID) {
    existingConnection(from, to)?.pointee.segmentWeight = max(
      1, Double(count) / Double(TCPSegment.count(forBytes: bytes)))
  }

  /// Queues a message for which `send` returned ``Admission/enqueue``; it is ready at `time`, which is not before `now`.
  package mutating func enqueue(
    token: Int, bytes: Int, isUrgent: Bool, from: EndpointID, to: EndpointID, at time: Instant, now: Instant
  ) {
    guard let connection = existingConnection(from, to) else { preconditionFailure("send must precede enqueue") }
    let sent = connection.pointee.sender.unacknowledged.end
    guard connection.pointee.stream.append(token: token, bytes: max(1, bytes), isUrgent: isUrgent, sent: sent) else {
      return actions.append(.drop(token: token))
    }
    connection.pointee.readyAt = max(connection.pointee.readyAt, time)
    connection.pointee.lastTurn = .distantFuture
    // Sending is left to the timer, so that the other messages of this turn share the segments.
    setTimer(of: connection, now: now)
  }

  /// Handles a timer that is due.
  package mutating func fire(_ timer: Timer, at now: Instant, over network: inout Network) {
    switch timer {
    case .link(let link):
      queues[link].isTimerSet = false
      drainQueue(ofLink: link, now: now, over: &network)
    case .connection(let from, let to):
      guard let connection = existingConnection(from, to), connection.pointee.wakeAt == now else { return }
      connection.pointee.wakeAt = .distantFuture
      transmit(connection, now: now, over: &network)
    }
  }

  /// Sends what the window allows: retransmissions first, then new data.
  private mutating func transmit(_ connection: Connection, now: Instant, over network: inout Network) {
    let time = max(now, connection.pointee.readyAt)
    connection.pointee.sender.advance(to: time)
    if connection.pointee.sender.hasGivenUp {
      close(connection.pointee.to, connection.pointee.from, at: now, over: network)
      return close(connection.pointee.from, connection.pointee.to, at: now, over: network)
    }
    let link = connection.pointee.link
    while let run = connection.pointee.sender.retransmit(at: time) {
      network.links[link].counters.retransmitted += 1
      queue(run, of: connection, at: time, over: &network)
    }
    if connection.pointee.stream.hasUnsent {
      connection.pointee.sender.restartIfIdle(at: time)
      let bytes = connection.pointee.stream.removeUnsent(
        limit: connection.pointee.sender.freeBytes, sent: connection.pointee.sender.unacknowledged.end)
      if bytes > 0 {
        let run = connection.pointee.sender.sendNew(bytes: bytes, segments: TCPSegment.count(forBytes: bytes), at: time)
        queue(run, of: connection, at: time, over: &network)
      }
    }
    if !queues[link].isTimerSet { drainQueue(ofLink: link, now: now, over: &network) }
    setTimer(of: connection, now: now)
  }

  private mutating func setTimer(of connection: Connection, now: Instant) {
    let hasUnsent = connection.pointee.stream.hasUnsent
    connection.pointee.isBusy = hasUnsent || connection.pointee.sender.isRepairing
    guard connection.pointee.isBusy else { return }
    let canSend = (hasUnsent && connection.pointee.sender.freeBytes > 0) || connection.pointee.sender.canRetransmit
    let due = max(now, canSend ? connection.pointee.readyAt : connection.pointee.sender.nextEvent())
    guard due < connection.pointee.wakeAt else { return }
    connection.pointee.wakeAt = due
    actions.append(.setTimer(.connection(from: connection.pointee.from, to: connection.pointee.to), at: due))
  }

  // MARK: Links

  /// Adds segments to their link's drop-tail queue. Without a congestion window nothing would react to drops, so there are none.
  @inline(__always)
  private func queue(_ run: SegmentRun, of connection: Connection, at time: Instant, over network: inout Network) {
    let link = connection.pointee.link
    var rest = run
    let room = algorithm == .none ? .max : network.links[link].freeSegments(queued: queues[link].wireBytes, at: time)
    var packet = LinkQueue.Packet(
      connection: connection, serial: connection.pointee.serial, run: rest.removeFirst(segments: room),
      sentAt: time.nanoseconds)
    if !packet.run.isEmpty {
      queues[link].wireBytes += packet.run.wireBytes
      queues[link].packets.append(packet)
    }
    guard !rest.isEmpty else { return }
    network.links[link].counters.overflowed += 1
    (packet.run, packet.isDropped) = (rest, true)
    queues[link].packets.append(packet)
  }

  /// Puts queued segments onto a link until it is reserved up to the horizon.
  private mutating func drainQueue(ofLink link: Int, now: Instant, over network: inout Network) {
    let queue = queues + link
    while var packet = queue.pointee.packets.first {
      let connection = packet.connection
      let isOpen = connection.pointee.serial == packet.serial
      if packet.isDropped || !isOpen {
        queue.pointee.packets.removeFirst()
        if !packet.isDropped { queue.pointee.wireBytes -= packet.run.wireBytes }
        if isOpen { record(packet.run, of: packet, arrival: nil, ackDelay: nil, now: now) }
        continue
      }
      let wait = network.links[link].wait(at: now)
      guard wait < Self.horizon else {
        queue.pointee.isTimerSet = true
        return actions.append(.setTimer(.link(link), at: now + wait))
      }
      network.updateRoute(ofLink: link, at: now)
      let returnLink = connection.pointee.returnLink
      let (from, to) = (connection.pointee.from, connection.pointee.to)
      let (path, returnPath) = (network.pathFault(from: from, to: to), network.pathFault(from: to, to: from))
      let (ackLoss, ackDelay) = network.links[returnLink].on(returnPath) { ($0.loss, $0.travel) }
      let isLossy = ackLoss > 0 || path?.loss ?? network.links[link].loss > 0
      let run = packet.run.removeFirst(segments: isLossy ? 1 : network.links[link].segmentsPerRun)
      if packet.run.isEmpty {
        queue.pointee.packets.removeFirst()
      } else {
        queue.pointee.packets.replaceFirst(with: packet)
      }
      queue.pointee.wireBytes -= run.wireBytes
      let (weight, departure) = (connection.pointee.segmentWeight, max(now, Instant(nanoseconds: packet.sentAt)))
      let arrival = network.links[link].on(path) { $0.carry(wireBytes: run.wireBytes, weight: weight, at: departure) }
      let isAckLost = arrival != nil && ackLoss > 0 && network.links[link].drawChance(ackLoss)
      record(run, of: packet, arrival: arrival, ackDelay: isAckLost ? nil : ackDelay, now: now)
    }
  }

  /// Delivers the messages that segments complete, and tells the sender which ack to expect; nil stands for a loss.
  private mutating func record(
    _ run: SegmentRun, of packet: LinkQueue.Packet, arrival: Instant?, ackDelay: TimeSpan?, now: Instant
  ) {
    let connection = packet.connection
    var transmission = Transmission(
      run: run, segments: run.segments, sentAt: packet.sentAt, ackAt: Transmission.never, ackNumber: -1)
    if let arrival {
      let inOrder = connection.pointee.receiver.receive(run, at: arrival)
      transmission.ackNumber = connection.pointee.receiver.ackNumber
      if let ackDelay { transmission.ackAt = (inOrder + ackDelay).nanoseconds }
      while let token = connection.pointee.stream.popComplete(received: transmission.ackNumber) {
        actions.append(.deliver(token: token, at: inOrder))
      }
    }
    connection.pointee.sender.track(transmission)
    setTimer(of: connection, now: now)
  }

  // MARK: Connections

  /// Marks an endpoint as clients, whose connections are not closed after five seconds of silence.
  package mutating func addClients(_ endpoint: EndpointID) { clients.insert(endpoint) }

  /// Closes all connections of an endpoint. Messages that have not crossed their link are dropped.
  package mutating func closeConnections(of endpoint: EndpointID, at now: Instant, over network: Network) {
    for other in 0..<stride {
      close(endpoint, EndpointID(UInt32(other)), at: now, over: network)
      close(EndpointID(UInt32(other)), endpoint, at: now, over: network)
    }
  }

  /// The congestion window of a connection in segments, as of the last ack processed; nil if it was never used.
  package func window(from: EndpointID, to: EndpointID) -> Int? {
    existingConnection(from, to)?.pointee.sender.window.size
  }

  /// Replaces a connection in place, because link queues may still point to it.
  private mutating func close(_ from: EndpointID, _ to: EndpointID, at now: Instant, over network: Network) {
    guard let connection = existingConnection(from, to) else { return }
    while let token = connection.pointee.stream.popAny() { actions.append(.drop(token: token)) }
    connection.pointee = makeConnection(from, to, at: now, over: network)
  }

  @inline(__always)
  private func existingConnection(_ from: EndpointID, _ to: EndpointID) -> Connection? {
    max(from.slot, to.slot) < stride ? connections[from.slot &* stride &+ to.slot] : nil
  }

  @inline(never)
  private mutating func open(_ from: EndpointID, _ to: EndpointID, at now: Instant, over network: Network) -> Connection
  {
    if max(from.slot, to.slot) >= stride {
      let larger = min(max(2 * stride, network.sites.count), Network.mostEndpoints)
      var table = ContiguousArray<Connection?>(repeating: nil, count: larger * larger)
      for slot in connections.indices { table[slot / stride * larger + slot % stride] = connections[slot] }
      (connections, stride) = (table, larger)
    }
    let connection = Connection.allocate(capacity: 1)
    connection.initialize(to: makeConnection(from, to, at: now, over: network))
    connections[from.slot * stride + to.slot] = connection
    return connection
  }

  private mutating func makeConnection(
    _ from: EndpointID, _ to: EndpointID, at now: Instant, over network: Network
  ) -> TCPConnection {
    let (here, there) = (network.sites[from.slot].slot, network.sites[to.slot].slot)
    let (link, returnLink) = (here * network.siteCount + there, there * network.siteCount + here)
    let patience = clients.contains(from) || clients.contains(to) ? Self.clientPatience : Self.nodePatience
    let roundTrip = network.links[link].travel + network.links[returnLink].travel
    opened += 1
    return TCPConnection(
      from: from, to: to, link: link, returnLink: returnLink, serial: opened,
      sender: TCPSender(algorithm, roundTrip: roundTrip, patience: patience, at: now))
  }
}
