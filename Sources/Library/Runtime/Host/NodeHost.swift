import Logging
import NIOCore
import Raft
import RaftBase
import RaftKeyValue
import RaftNetworkModel
import RaftNodeConfig
import RaftReplica
import RaftStorage
import RaftWire

/// Runs one server on one event loop: sockets and the disk are its inputs and outputs, turns are its steps.
///
/// Whatever arrives while the loop looks at its sockets belongs to one turn. At the turn's end the server's effects leave
/// together: one submission to the disk, one write and flush for each peer and for each client. Everything here is
/// confined to the loop; the disk's thread reports by a task on it.
final class NodeHost: @unchecked Sendable {
  let loop: any EventLoop
  let configuration: NodeConfiguration
  /// Who the node is.
  let introduction: NodeIntroduction
  /// Which process of a member this is; nil for the fleet.
  let run: MemberRun?
  /// What runs.
  let process: ServerProcess
  let limits = FrameLimits()
  let security: TransportSecurity?
  /// The program's own transport between nodes; nil: TCP.
  var transport: ForeignTransport?
  let log: Logger
  let allocator = ByteBufferAllocator()
  var peers = PeerTable()
  /// Encodes entries that go to several nodes once.
  var batches = BatchEncoder()
  var addresses = ClientAddressTable()
  var forwarding: Forwarding
  /// What the program that the node runs in asks for, on its way and until it is answered, and when the first of it is given up.
  let inbox = LocalInbox()
  var arrivals: ContiguousArray<LocalInbox.Arrival> = []
  var localRequests = LocalRequests()
  var localRequestsDue = Instant.distantFuture
  /// The program's orders that other nodes carry out, by number.
  var orders: [UInt64: (AdminAnswer?) -> Void] = [:]
  var orderNumber: UInt64 = 0
  /// The testbed's links between sites, and what is on its way over them.
  var linkTable: LinkTable?
  var shaper: LinkShaper<ShapedFrame>?
  /// The testbed's network card; nil: unlimited.
  var egress: EgressLimiter<EgressFrame>?
  var metrics = NodeMetrics()
  private var troubles = LogRateLimit()
  var random: RandomSource
  /// Where the node listens for others.
  var listenAddress: NetworkAddress
  /// Whether the node takes nothing new: it is about to stop.
  var isStopping = false
  /// Whether the node has ended: it takes no turn any more.
  var hasEnded = false
  /// Whether the machine is to be interrupted.
  var isLeaving = false
  /// The counts in a member's directory; nil for the fleet, and on the program's own files.
  var startCounter: StartCounter?
  /// Why the member's storage must never be used again; nil while it may.
  var rejection: String?
  /// What is known of the disk of a member.
  var diskWatch = DiskWatch()
  /// The most connections at once.
  var connectionLimit = DescriptorLimit.connections
  /// Called when the server or its disk has failed for good; the first call counts.
  var onFailure: (String) -> Void = { _ in }
  /// Called when an administrator asks the node to stop.
  var onStopAsked: () -> Void = {}
  /// Called for whatever happens to the server.
  var onEvent: ((Event) -> Void)?

  /// Where a driven node reports what happens; nil for others.
  var reports: ReportWriter?
  /// The disk of a member, once it is open.
  var disk: StorageWriter?
  /// The groups beside the first one; nil for none.
  var groups: GroupTable?
  /// Where snapshots are encoded.
  let sideThread = BackgroundThread()
  /// Keeps the loop awake between turns; nil: it sleeps.
  var busyPoller: BusyPoller?
  private(set) var isTurnScheduled = false
  /// Whether a turn is ending: what is written meanwhile is flushed by it.
  private var isEndingTurn = false
  /// What the server wanted at the end of the turn, taken out before it is carried out: what is carried out may give the
  /// server new input, whose effects are others.
  private var effects = ServerEffects()
  /// The time of the turn under way: the clock is read once for each chunk of input.
  private var now: Instant
  /// When the first input of the turn under way came.
  private var turnBegan = Instant.zero
  private var timer: Scheduled<Void>?
  private var timerDue = Instant.distantFuture
  private var connections: [ObjectIdentifier: FrameConnection] = [:]
  private var touchedFrames: ContiguousArray<FrameConnection> = []
  private var touchedClients: ContiguousArray<RESPHandler> = []

  init(
    loop: any EventLoop, configuration: NodeConfiguration, introduction: NodeIntroduction, run: MemberRun?,
    process: ServerProcess, security: TransportSecurity?, random: RandomSource, start: UInt64, log: Logger
  ) {
    self.loop = loop
    self.configuration = configuration
    self.introduction = introduction
    self.run = run
    self.process = process
    self.security = security
    self.random = random
    listenAddress = configuration.listen
    self.log = log
    now = MonotonicClock.now
    forwarding = Forwarding(start: start)
    for known in configuration.nodes where known.node != introduction.node {
      guard let link = peers.link(to: known.node, allocator: allocator) else { continue }
      link.address = known.address
      link.clients = known.clients
    }
  }

  deinit { process.deallocate() }

  /// The time to stamp input with.
  func turnTime() -> Instant {
    if !isTurnScheduled { now = MonotonicClock.now }
    return now
  }

  // MARK: Turns

  /// Makes sure that the turn ends once the loop has looked at all sockets.
  func scheduleTurn() {
    guard !isTurnScheduled else { return }
    isTurnScheduled = true
    now = MonotonicClock.now
    turnBegan = now
    loop.execute { self.endTurn() }
  }

  private func endTurn() {
    isTurnScheduled = false
    guard !hasEnded else { return }
    let (began, operationsBefore) = (turnBegan, metrics.operations)
    now = MonotonicClock.now
    if now >= process.deadline { process.advance(to: now) }
    process.endTurn(at: now)
    metrics.turns += 1
    isEndingTurn = true
    carryOutEffects()
    groups?.endTurn(at: now)
    sendDueFrames()
    flush()
    isEndingTurn = false
    // Answers may have let clients' next requests through.
    if !process.effects.isEmpty { scheduleTurn() }
    reports?.flush()
    let end = MonotonicClock.now
    metrics.longestTurn.note(end - began, at: end)
    rearm(at: end)
    busyPoller?.noteTurn(from: began, to: end, operations: Int(metrics.operations - operationsBefore))
  }

  private func carryOutEffects() {
    swap(&effects, &process.effects)
    if !effects.isEmpty {
      submitToDisk()
      for envelope in effects.messages { send(envelope) }
      batches.forget()
      for addressed in effects.replies { deliver(addressed) }
      for event in effects.events { take(event) }
      for lag in effects.lags { take(lag) }
      reports?.note(effects, at: now)
    }
    metrics.operations += UInt64(effects.operations)
    if !effects.discarded.isEmpty { sideThread.discard(&effects.discarded) }
    effects.removeAll()
  }

  private func submitToDisk() {
    for state in effects.frozen { encode(state) }
    guard let disk, !(effects.writes.isEmpty && effects.snapshots.isEmpty) else { return }
    metrics.writes += UInt64(effects.writes.count)
    for write in effects.writes { metrics.logBytes += UInt64(write.entries.cost) }
    disk.submit(effects.writes, effects.snapshots)
  }

  /// Has a state encoded beside the loop. Its snapshot covers nothing but committed entries, so that it may reach the disk
  /// after whatever is written meanwhile.
  private func encode(_ state: FrozenState) {
    guard let disk else { return }
    sideThread.encode(state, in: process.server.settings.snapshotDirectory) { snapshot in
      if case .success(let save?) = snapshot { return disk.submit([], [save]) }
      self.loop.execute {
        var isFull = false
        if case .failure(let error) = snapshot {
          guard error.isFullDisk else { return self.take(.failed(error)) }
          // The log goes on as long as it has room itself.
          isFull = true
          self.note("no snapshot was taken: \(error)")
        }
        self.process.server.snapshotGivenUp(forWantOfRoom: isFull)
        self.scheduleTurn()
      }
    }
  }

  private func flush() {
    // A client that takes up reading again may ask for something that is passed on.
    repeat {
      // First, so that other nodes work while clients are answered.
      while let link = peers.touched.popLast() { flush(link) }
      while let client = touchedClients.popLast() { client.flush() }
      while let link = peers.touched.popLast() { flush(link) }
      while let connection = touchedFrames.popLast() { connection.flush() }
    } while !touchedClients.isEmpty
  }

  /// Sets the one timer to whatever is due first; a timer that fires early looks again.
  private func rearm(at end: Instant) {
    var due = process.deadline
    if shaper != nil { due = min(due, shaper!.nextDue, egress?.nextDeparture ?? .distantFuture) }
    if let groups { due = min(due, groups.nextDue) }
    guard due < timerDue || timerDue <= now else { return }
    cancelTimer()
    timerDue = due
    guard due < .distantFuture else { return }
    let wait = max(0, (due - end).nanoseconds)
    // No timer refers to the host weakly: one such reference makes every count of the others slow. They end with the loop.
    timer = loop.scheduleTask(in: .nanoseconds(wait)) { self.timerFired() }
  }

  func cancelTimer() { timer.take()?.cancel() }

  private func timerFired() {
    timer = nil
    timerDue = .distantFuture
    scheduleTurn()
  }

  // MARK: The disk

  /// Takes what the disk's thread reports, on the loop.
  func take(_ report: StorageReport) {
    // First, so that the turn's time has all of it.
    scheduleTurn()
    switch report {
    case .durable(let through, let snapshots, let space):
      metrics.durableReports += 1
      let now = turnTime()
      for save in snapshots { process.server.snapshotSaved(save, at: now) }
      process.server.writesCompleted(through: through, at: now)
      if space != diskWatch.space { take(space, at: now) }
    case .failed(let error):
      process.server.writeFailed(at: turnTime())
      fail("the disk failed: \(error)")
    }
  }

  func fail(_ reason: String) {
    note(reason)
    onFailure(reason)
  }

  // MARK: Clients

  /// Takes a client's request that came here directly.
  func take(_ request: ClientRequest, from address: ClientAddress, at now: Instant) {
    if takesNothing { return refuse(.redirect(to: nil), request.client, request.sequence, address) }
    if case .transaction = request.operation { noteTransactionObstacle() }
    process.take(request, from: address, at: now)
    scheduleTurn()
  }

  /// The same for any of the node's groups.
  func take(_ request: ClientRequest, in group: GroupID, from address: ClientAddress, at now: Instant) {
    guard group != .first else { return take(request, from: address, at: now) }
    guard let groups else { return refuse(.redirect(to: nil), request.client, request.sequence, address) }
    groups.take(request, in: group, from: address, at: now)
  }

  /// Takes a request of whoever moves keys.
  func take(_ request: ShardRequest, from address: ClientAddress, at now: Instant) {
    if takesNothing { return refuse(.redirect(to: nil), request.mover, request.sequence, address) }
    process.take(request, from: address, at: now)
    scheduleTurn()
  }

  /// Whether clients are to go elsewhere.
  private var takesNothing: Bool { isStopping || (isLeaving && !introduction.role.isMember) }

  /// Answers without asking the server.
  func refuse(
    _ outcome: ClientReply.Outcome, _ client: ClientID, _ sequence: SequenceNumber, _ address: ClientAddress
  ) {
    deliver(
      AddressedReply(
        to: address, reply: ClientReply(client: client, sequence: sequence, outcome: outcome, role: ownPart)))
  }

  /// The part in which the node answers what its server does not.
  private var ownPart: Responder {
    switch process {
    case .member: .follower
    case .secretary: .secretary
    case .observer: .observer
    }
  }

  func deliver(_ addressed: AddressedReply) {
    switch addresses.destination(of: addressed.to) {
    case .connection(.frames(let connection), _):
      let before = connection.outgoing.readableBytes
      connection.outgoing.writeFrame(.clientReply(addressed.reply))
      let bytes = connection.outgoing.readableBytes - before
      metrics.clientFrames += 1
      metrics.clientBytes += UInt64(bytes)
      if egress != nil { limitEgress(ofLast: bytes, to: connection, at: now) }
      touch(connection)
    case .connection(.resp(let client), let ticket):
      client.complete(ticket, completion(addressed.reply.outcome))
      touch(client)
    case .connection(.program, let ticket): localRequests.end(ticket, .answered(addressed.reply.outcome))
    case .connection(.copy(let connection), _): fixState(for: connection, addressed.reply.outcome)
    case .node(let node):
      guard let link = peers[node] else { return }
      // How many there can be is bounded by what was taken in; nobody would repeat one that is lost.
      writeDirectly(to: link, evenIfChoked: true) { $0.writeFrame(.clientReply(addressed.reply)) }
    case .nobody: metrics.lateReplies += 1
    }
  }

  /// Remembers that a connection has something to flush at the turn's end.
  func touch(_ connection: FrameConnection) {
    guard !connection.isTouched else { return }
    connection.isTouched = true
    touchedFrames.append(connection)
    scheduleFlush()
  }

  /// Remembers that a client has something to flush at the turn's end.
  func touch(_ client: RESPHandler) {
    guard !client.isTouched else { return }
    client.isTouched = true
    touchedClients.append(client)
    scheduleFlush()
  }

  /// Makes sure that what was written is flushed: by the turn that is ending, or by the next.
  func scheduleFlush() {
    if !isEndingTurn { scheduleTurn() }
  }

  /// Whether new clients are taken in.
  var takesClients: Bool { !takesNothing && hasRoom }

  // MARK: What happened

  private func take(_ event: Event) {
    onEvent?(event)
    switch event {
    case .roleChanged(let role, let term):
      metrics.roleChanges += 1
      log.info("role changed", metadata: ["role": "\(role.reportWord)", "term": "\(term)"])
    case .leaderChanged(let leader, let term):
      log.info("leader changed", metadata: ["leader": "\(leader.map { "\($0)" } ?? "none")", "term": "\(term)"])
      if let leader {
        metrics.leaderChanges += 1
        noteLeader(leader)
      }
    case .stopped(let fault):
      let reason = process.server.failureReason.map { "\(fault): \($0)" } ?? "\(fault)"
      fail("the server stopped for good: \(reason)", after: fault)
    default: log.debug("event", metadata: ["what": "\(event)"])
    }
  }

  private func take(_ lag: MemberProgress) {
    let isBehind = lag.behind > configuration.group.raft.promotionLag
    let way =
      switch lag.replication {
      case .probing: "probing"
      case .replicating: "replicating"
      case .snapshot: "snapshot"
      }
    log.notice(
      isBehind ? "member behind" : "member has caught up",
      metadata: ["member": "\(lag.member)", "entries": "\(lag.behind)", "sent": "\(way)"])
  }

  /// Notes something that an operator may want to know.
  func note(_ text: String) { log.notice("\(text)") }

  /// Notes what went wrong with a connection, unless that happens too often.
  func noteTrouble(_ text: @autoclosure () -> String) {
    if let text = troubles.admit(text(), at: MonotonicClock.now) { note(text) }
  }

  // MARK: Connections

  func noteOpened(_ connection: FrameConnection) { connections[ObjectIdentifier(connection)] = connection }

  /// All connections of the node port; in no order that matters.
  var openConnections: [FrameConnection] { Array(connections.values) }

  /// Whether one more connection may be taken in: descriptors are kept back for the log and for connections that this
  /// node opens.
  var hasRoom: Bool { connections.count + addresses.count < connectionLimit }

  func noteClosed(_ connection: FrameConnection, _ before: FrameConnection.Stage) {
    connections[ObjectIdentifier(connection)] = nil
    endCopy(of: connection)
    switch before {
    case .welcome(let link):
      link.isDialling = false
      link.pause.fail(at: MonotonicClock.now, &random)
    case .node(let link):
      link.detach(connection)
      if link.connection == nil {
        dropShapedFrames(to: link)
        link.pause.fail(at: MonotonicClock.now, &random)
        giveUpForwarded(to: link.node)
        noteLost(link.node)
        if !hasEnded { groups?.noteLost(link.node, at: turnTime()) }
      }
      goOnWithRival(of: link)
    case .rival(let link): if link.rival?.connection === connection { link.rival = nil }
    case .client(let slot): addresses.remove(slot)
    case .callersGreeting, .administrator, .closed: break
    }
  }
}
