import NIOCore
import NIOPosix
import Raft
import RaftBase
import RaftKeyValue
import RaftKeyValueNode
import RaftLinkPlans
import RaftNetworkModel
import RaftNodeConfig
import RaftRuntime
import RaftWire
import RaftWorkload

/// Drives the nodes of a real group with the clients of one site, the same clients as in the simulation.
package struct LoadGenerator: Sendable {
  package var cluster: ClusterID
  /// The nodes that clients may contact, nearest first.
  package var nodes: [KnownNode]
  /// The clients' site.
  package var site: String
  /// The names of all sites; a site's index in the list is its ID.
  package var sites: [String]
  /// The links between the sites, which the clients' side emulates in both directions; nil for none.
  package var links: LinkPlan?
  /// The file through which the processes of a run share the links' bandwidth; nil for none.
  package var sharedLinks: String?
  /// The certificate, if the nodes require one.
  package var tls: TLSFiles?
  /// Carries the requests if the nodes are another system's.
  package var adapter: ClientAdapter?

  package init(
    cluster: ClusterID, nodes: [KnownNode], site: String, sites: [String], links: LinkPlan? = nil,
    sharedLinks: String? = nil, tls: TLSFiles? = nil
  ) {
    self.cluster = cluster
    self.nodes = nodes
    self.site = site
    self.sites = sites
    self.links = links
    self.sharedLinks = sharedLinks
    self.tls = tls
  }

  /// Runs the clients for `duration` and until their last operations complete, or until `stop` is called on the handle
  /// passed to `started`.
  ///
  /// Time zero is `origin` on the machine's monotonic clock, or else now. `observe` is called with each completed
  /// operation, `hear` with each command, and finally `ended` with the traffic to and from each node, all on the
  /// generator's own thread. Throws ``NodeStartError`` if it cannot start.
  package func run(
    _ clients: SiteClients, for duration: TimeSpan, from origin: Instant? = nil, seed: UInt64,
    started: (LoadHandle) -> Void = { _ in }, hear: @escaping @Sendable (CommandRecord) -> Void = { _ in },
    observe: @escaping @Sendable (OperationRecord) -> Void,
    ended: @escaping @Sendable ([NodeSample.Link]) -> Void = { _ in }
  ) async throws(NodeStartError) {
    let security: TransportSecurity?
    do throws(TLSFilesError) {
      security = try TransportSecurity.reading(tls)
    } catch {
      throw .security(error)
    }
    let group = MultiThreadedEventLoopGroup(numberOfThreads: 1)
    let host = LoadHost(
      loop: group.next(), clients: clients, generator: self, security: security, random: RandomSource(seed: seed),
      hear: hear, observe: observe, ended: ended)
    do throws(NodeStartError) {
      try host.layLines(seed: seed)
    } catch {
      try? await group.shutdownGracefully()
      throw error
    }
    started(LoadHandle(host: host))
    try? await host.run(for: duration, from: origin).get()
    try? await group.shutdownGracefully()
  }
}

/// Controls a running load.
package struct LoadHandle: Sendable {
  fileprivate let host: LoadHost

  /// Starts no further operations, and lets those in flight complete.
  package func stop() { host.loop.execute { host.stop() } }

  /// Ends the load immediately: operations in flight get no reply.
  package func abandon() { host.loop.execute { host.abandon() } }

  /// Reports the traffic to and from each node so far, on the generator's own thread.
  func countTraffic(_ tell: @escaping @Sendable ([NodeSample.Link]) -> Void) {
    host.loop.execute { tell(host.traffic) }
  }

  /// Reports a time on the generator's own thread: everything that completed before it has been observed.
  func catchUp(_ tell: @escaping @Sendable (Instant) -> Void) { host.loop.execute { tell(host.catchUp()) } }

  /// Adds a node that clients may contact, or updates its address.
  package func introduce(_ node: KnownNode) { host.loop.execute { host.introduce(node) } }

  /// Replaces the members of a group that clients contact, nearest first.
  package func setServers(_ nodes: [NodeID], of group: GroupID = .first) {
    host.loop.execute { host.change { $0.setServers(nodes, of: group) } }
  }

  /// Names a group's leader before the first operation.
  func introduceLeader(_ leader: NodeID, of group: GroupID) {
    host.loop.execute { host.change { $0.introduceLeader(leader, of: group, at: MonotonicClock.now) } }
  }

  /// Retries the requests that a node left unanswered when it shut down.
  package func recordShutdown(of node: NodeID) {
    host.loop.execute { host.change { $0.recordShutdown(of: node, at: MonotonicClock.now) } }
  }

  /// Sets the routing of keys to groups.
  package func setRouter(_ router: KeyRouter) { host.loop.execute { host.change { $0.setRouter(router) } } }

  /// Replaces the observers that serve reads, of all sites.
  package func setReaders(_ nodes: [NodeID]) { host.loop.execute { host.setReaders(nodes) } }

  /// Updates the link to a node or, with `isBack`, from it.
  package func setLink(_ update: LinkUpdate, isBack: Bool) {
    host.loop.execute { host.setLink(update, isBack: isBack) }
  }
}

/// The clients of one site on an event loop.
final class LoadHost: @unchecked Sendable {
  let loop: any EventLoop
  private var clients: SiteClients
  private let generator: LoadGenerator
  private let security: TransportSecurity?
  private let hear: (CommandRecord) -> Void
  private let observe: (OperationRecord) -> Void
  private let ended: ([NodeSample.Link]) -> Void
  /// The traffic to and from each node, by slot.
  private(set) var traffic: [NodeSample.Link] = []
  private var random: RandomSource
  private var connections: ContiguousArray<LoadConnection?> = []
  private var touched: ContiguousArray<LoadConnection> = []
  /// The frames in flight to nodes, and back.
  private var requests: LinkShaper<ByteBuffer>?
  private var replies: LinkShaper<ClientReply>?
  private var isTurnScheduled = false
  private var timer: Scheduled<Void>?
  private var timerDue = Instant.distantFuture
  private let done: EventLoopPromise<Void>
  private var isDone = false
  /// No operation starts after this time.
  private var endsAt = Instant.distantFuture
  /// When in-flight operations are abandoned, once the load has been stopped.
  private var stopsAt: Instant?

  init(
    loop: any EventLoop, clients: SiteClients, generator: LoadGenerator, security: TransportSecurity?,
    random: RandomSource, hear: @escaping (CommandRecord) -> Void, observe: @escaping (OperationRecord) -> Void,
    ended: @escaping ([NodeSample.Link]) -> Void
  ) {
    self.loop = loop
    self.clients = clients
    self.generator = generator
    self.security = security
    self.random = random
    self.hear = hear
    self.observe = observe
    self.ended = ended
    done = loop.makePromise()
    for known in generator.nodes {
      while connections.count <= known.node.slot { connections.append(nil) }
      connections[known.node.slot] = LoadConnection(known)
      self.clients.setSite(of: known.node, to: siteID(known.site))
    }
  }

  func layLines(seed: UInt64) throws(NodeStartError) {
    guard let plan = generator.links else { return }
    do {
      let reservations = try LinkReservations(siteCount: generator.sites.count, path: generator.sharedLinks)
      requests = LinkShaper(seed: seed, jitterSeed: generator.cluster.low, reservations: reservations)
      replies = LinkShaper(seed: ~seed, jitterSeed: generator.cluster.low, reservations: reservations)
      let table = try plan.table(sites: generator.sites)
      for known in generator.nodes { try addLines(to: known, in: table) }
    } catch {
      throw .configuration("links: \(error)")
    }
  }

  private func addLines(to known: KnownNode, in table: LinkTable) throws(NetworkError) {
    let (own, site, now) = (siteID(generator.site), siteID(known.site), MonotonicClock.now)
    try requests?.addPeer(known.node.slot, from: own, to: site, in: table, now: now)
    try replies?.addPeer(known.node.slot, from: site, to: own, in: table, now: now)
  }

  private func siteID(_ name: String) -> SiteID { SiteID(UInt16(clamping: generator.sites.firstIndex(of: name) ?? 0)) }

  /// Runs until the clients are done.
  func run(for duration: TimeSpan, from origin: Instant?) -> EventLoopFuture<Void> {
    generator.adapter?.deliverReplies { [weak self] reply, server, leader in
      self?.deliver(reply, from: server, leader: leader)
    }
    loop.execute {
      let now = origin ?? MonotonicClock.now
      self.endsAt = now + duration
      self.requests?.setOrigin(now)
      self.replies?.setOrigin(now)
      self.clients.start(at: now)
      self.scheduleTurn()
    }
    return done.futureResult
  }

  func stop() {
    let now = MonotonicClock.now
    clients.stop(at: now)
    stopsAt = now + .seconds(10)
    scheduleTurn()
  }

  func abandon() {
    let now = MonotonicClock.now
    clients.abandon(at: now)
    stopsAt = now
    scheduleTurn()
  }

  // MARK: Control by the driver

  func change(_ body: (inout SiteClients) -> Void) {
    body(&clients)
    scheduleTurn()
  }

  func setReaders(_ nodes: [NodeID]) {
    let readers = connections.compactMap { $0?.known }.filter { nodes.contains($0.node) }
    for site in generator.sites {
      clients.setReaders(readers.filter { $0.site == site }.map(\.node), at: siteID(site))
    }
    scheduleTurn()
  }

  func introduce(_ known: KnownNode) {
    let slot = known.node.slot
    clients.setSite(of: known.node, to: siteID(known.site))
    while connections.count <= slot { connections.append(nil) }
    guard connections[slot]?.known != known else { return }
    connections[slot]?.connection?.close()
    connections[slot] = LoadConnection(known)
    if let table = try? generator.links?.table(sites: generator.sites) { try? addLines(to: known, in: table) }
  }

  func setLink(_ update: LinkUpdate, isBack: Bool) {
    let now = MonotonicClock.now
    if isBack { try? replies?.set(update, at: now) } else { try? requests?.set(update, at: now) }
  }

  // MARK: Turns

  private func scheduleTurn() {
    guard !isTurnScheduled, !isDone else { return }
    isTurnScheduled = true
    loop.execute { self.turn() }
  }

  /// Reports all completed operations, and returns the time up to which the reports are complete.
  func catchUp() -> Instant {
    let now = MonotonicClock.now
    turn()
    return now
  }

  private func turn() {
    isTurnScheduled = false
    guard !isDone else { return }
    let now = MonotonicClock.now
    takeDueReplies(at: now)
    if now >= clients.nextDeadline { clients.advance(to: now) }
    if let stopsAt, now >= stopsAt { clients.abandon(at: now) }
    for send in clients.sends { pass(send, at: now) }
    clients.sends.removeAll(keepingCapacity: true)
    sendDueRequests(at: now)
    for command in clients.commands { hear(command) }
    clients.commands.removeAll(keepingCapacity: true)
    for record in clients.records { observe(record) }
    clients.records.removeAll(keepingCapacity: true)
    while let connection = touched.popLast() { flush(connection) }
    if clients.isDrained, now >= endsAt || stopsAt != nil { return finish() }
    rearm(now)
  }

  private func finish() {
    isDone = true
    timer?.cancel()
    generator.adapter?.deliverReplies { _, _, _ in }
    for connection in connections { connection?.connection?.close() }
    ended(traffic)
    done.succeed()
  }

  private func rearm(_ now: Instant) {
    var due = clients.nextDeadline
    if now < endsAt { due = min(due, endsAt) }
    if let requests { due = min(due, requests.nextDue) }
    if let replies { due = min(due, replies.nextDue) }
    if let stopsAt { due = min(due, stopsAt) }
    guard due < timerDue || timerDue <= now else { return }
    timer?.cancel()
    timerDue = due
    guard due < .distantFuture else { return }
    timer = loop.scheduleTask(in: .nanoseconds(max(0, (due - MonotonicClock.now).nanoseconds))) { [weak self] in
      self?.timerDue = .distantFuture
      self?.scheduleTurn()
    }
  }

  // MARK: To nodes

  private func pass(_ send: ClientSend, at now: Instant) {
    guard send.to.slot < connections.count, let connection = connections[send.to.slot] else { return }
    if let adapter = generator.adapter {
      return adapter.send(send.request, to: send.to, at: connection.known.address.host)
    }
    guard requests != nil else { return write(send.request, to: connection, now) }
    var frame = ByteBufferAllocator().buffer(capacity: 256)
    frame.write(Frame.clientRequest(send.request))
    if requests!.admit(frame, bytes: frame.readableBytes, for: send.to.slot, at: now) {
      write(send.request, to: connection, now)
    }
  }

  private func write(_ request: ClientRequest, to connection: LoadConnection, _ now: Instant) {
    dialIfNeeded(connection, now)
    connection.outgoing.write(Frame.clientRequest(request))
    touch(connection)
  }

  private func sendDueRequests(at now: Instant) {
    guard requests != nil else { return }
    while var frame = requests!.popDue(at: now) {
      guard let connection = connections[frame.peer] else { continue }
      dialIfNeeded(connection, now)
      connection.outgoing.writeBuffer(&frame.payload)
      touch(connection)
    }
  }

  private func touch(_ connection: LoadConnection) {
    connection.frames += 1
    guard !connection.isTouched else { return }
    connection.isTouched = true
    touched.append(connection)
  }

  private func flush(_ connection: LoadConnection) {
    let sent = connection.flush()
    guard sent.frames > 0 else { return }
    count(connection.known.node) { link in
      link.framesOut += sent.frames
      link.bytesOut += sent.bytes
    }
  }

  private func count(_ node: NodeID, _ change: (inout NodeSample.Link) -> Void) {
    while traffic.count <= node.slot {
      traffic.append(
        NodeSample.Link(node: NodeID(UInt32(traffic.count)), framesOut: 0, bytesOut: 0, framesIn: 0, bytesIn: 0))
    }
    change(&traffic[node.slot])
  }

  private func dialIfNeeded(_ connection: LoadConnection, _ now: Instant) {
    guard connection.connection == nil, connection.pause.isOver(at: now) else { return }
    let node = connection.known.node
    let hello = Hello(cluster: generator.cluster, receiver: node, sender: .client, groupCount: 1)
    connection.connection = OutgoingConnection.open(
      to: connection.known.address, hello, security: security, on: loop,
      OutgoingConnection.Callbacks(
        ready: {
          connection.isReady = true
          connection.pause.succeed()
          self.flush(connection)
        },
        frame: { frame, bytes in
          if case .clientReply(let reply) = frame { self.receive(reply, from: node, bytes: bytes) }
        },
        chunkEnd: { self.scheduleTurn() },
        closed: { _ in
          connection.isReady = false
          connection.connection = nil
          connection.forget()
          connection.pause.fail(at: MonotonicClock.now, &self.random)
        }))
  }

  // MARK: From nodes

  private func receive(_ reply: ClientReply, from node: NodeID, bytes: Int) {
    count(node) { link in
      link.framesIn += 1
      link.bytesIn += bytes
    }
    let now = MonotonicClock.now
    if replies == nil || replies!.admit(reply, bytes: bytes, for: node.slot, at: now) {
      complete(reply, from: node, at: now)
    }
  }

  /// Adds the queues on the clients' side to those that the node has reported.
  private func complete(_ reply: ClientReply, from node: NodeID, at now: Instant) {
    var reply = reply
    reply.queueing.raise(to: connections[node.slot]?.connection?.queueingDelay(at: now) ?? .zero)
    reply.queueing.raise(to: requests?.queueingDelay(to: node.slot, at: now) ?? .zero)
    reply.queueing.raise(to: replies?.queueingDelay(to: node.slot, at: now) ?? .zero)
    clients.receive(reply, from: node, at: now)
  }

  /// Takes an adapter's reply, on any thread.
  private func deliver(_ reply: ClientReply, from node: NodeID, leader: NodeID?) {
    loop.execute {
      self.change { clients in
        if case .done = reply.outcome, let leader { clients.learnLeader(leader, at: MonotonicClock.now) }
        clients.receive(reply, from: node, at: MonotonicClock.now)
      }
    }
  }

  private func takeDueReplies(at now: Instant) {
    guard replies != nil else { return }
    while let frame = replies!.popDue(at: now) {
      complete(frame.payload, from: NodeID(UInt32(frame.peer)), at: now)
    }
  }
}
