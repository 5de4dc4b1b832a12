import Raft
import RaftBase
import RaftExperimentEngine
import RaftSimulation
import RaftTraces

/// Finds in a trace what held up each node, and the messages between each pair of nodes. It never sees the spec's faults.
final class Obstacles {
  typealias Party = TracedMessage.Party
  typealias Obstacle = (span: TraceSpan, cause: RootCause)

  struct Settings {
    /// The links' one-way delays at the start of the run, by the sites' slots.
    var initialDelays: [[TimeSpan]]
    var clientTimeout: TimeSpan
    var followersServeReads: Bool
    var commitQuorum = CommitQuorum.majority
  }

  /// Shorter delays are ordinary service times.
  static let shortest = TimeSpan.milliseconds(5)
  /// How long an event's effects are assumed to last: on the order of retry timers and TCP recovery.
  static let aftermath = TimeSpan.seconds(1)

  let trace: SimulationTrace
  let names: ReplayNames
  let settings: Settings
  private let end: Instant
  private let turnsByNode: [NodeID: [Int]]
  private let messagesBySender: [Party: [Int]]
  private var byNodePair: [[NodeID]: [Obstacle]] = [:]
  private var byDisk: [NodeID: [Obstacle]] = [:]
  /// Messages whose link's delay had at least doubled, thinned out in time.
  private lazy var slowedMessages: [Int] = {
    var next: [TrafficLog.Link: Instant] = [:]
    return trace.messages.indices.filter { id in
      let message = trace.messages[id]
      guard let link = message.link, message.sent >= next[link] ?? .zero, let (extra, _) = addedDelay(of: message),
        extra * 2 >= message.propagation
      else { return false }
      next[link] = message.sent + Self.shortest
      return true
    }
  }()

  init(_ trace: SimulationTrace, until end: Instant, names: ReplayNames, settings: Settings) {
    (self.trace, self.end, self.names, self.settings) = (trace, end, names, settings)
    turnsByNode = Dictionary(grouping: trace.turns.indices) { trace.turns[$0].node }
    messagesBySender = Dictionary(grouping: trace.messages.indices) { trace.messages[$0].from }
  }

  func name(_ node: NodeID, at time: Instant) -> String { names.name(of: .node(node), at: time) }

  /// A node's last turn up to a time, or else its first.
  func turn(of node: NodeID, at time: Instant) -> SimulationTrace.Turn? {
    turnsByNode[node].map { ids in trace.turns[ids[max(0, ids.prefixLength { trace.turns[$0].at <= time } - 1)]] }
  }

  /// The nodes to which a node sent a kind of message during a span.
  func receivers(of kind: FrameKind, from node: NodeID, during span: TraceSpan) -> [NodeID] {
    let ids = messagesBySender[.node(node)] ?? []
    var receivers: Set<NodeID> = []
    for id in ids.dropFirst(ids.prefixLength { trace.messages[$0].sent < span.start }) {
      if trace.messages[id].sent > span.end { break }
      if trace.messages[id].kind == kind, case .node(let to) = trace.messages[id].to { receivers.insert(to) }
    }
    return receivers.sorted()
  }

  /// The latest request of a site that timed out at a server before `time`, unless the server has answered a newer one since.
  func lastTimeout(of site: SiteID, at server: NodeID, before time: Instant) -> Int? {
    guard trace.recordsAll(at: site), let ids = messagesBySender[.clients(site)] else { return nil }
    var lastAnswered = Instant.zero
    for id in ids.prefix(ids.prefixLength { trace.messages[$0].sent < time }).reversed()
    where trace.messages[id].to == .node(server) {
      let deadline = trace.messages[id].sent + settings.clientTimeout
      if deadline <= lastAnswered { break }
      let answered = trace.messages[id].reply.flatMap { trace.messages[$0].arrived } ?? .distantFuture
      if deadline <= time, answered > deadline { return id }
      if answered <= time { lastAnswered = max(lastAnswered, trace.messages[id].sent) }
    }
    return nil
  }

  // MARK: Nodes

  /// Whether a node crashed, was stopped or revoked, or went down with its whole region.
  func cause(of crash: SimulationTrace.Crash) -> RootCause {
    let (name, isRevoked) = names.loss(of: crash.node, at: crash.at)
    if isRevoked { return RootCause(.revocation, "\(name) was revoked") }
    if crash.wasStopped { return RootCause(.stop, "\(name) was stopped") }
    let together = trace.crashes.filter {
      $0.site == crash.site && !$0.wasLeaving && !$0.wasStopped
        && max($0.at - crash.at, crash.at - $0.at) <= Self.aftermath
    }
    let machines = Set(together.map(\.host)).count
    guard machines > 1, together.contains(where: \.wasLastAtSite) else { return RootCause(.crash, "\(name) went down") }
    return RootCause(.regionOutage, "all \(machines) machines in \(names.names.site(crash.site)) went down")
  }

  /// Nil unless it took several failures to leave a leader's group without a majority, so that none of them is the cause alone.
  func causeOfLostMajority(of leader: NodeID, at time: Instant) -> RootCause? {
    let voters = turn(of: leader, at: time)?.peers.voters.sorted() ?? []
    let causes = voters.compactMap { absences(of: $0).last { $0.span.start <= time && time <= $0.span.end }?.cause }
    let reasons = causes.map(\.reason).reduce(into: [String]()) { if !$0.contains($1) { $0.append($1) } }
    let left = voters.count - causes.count
    guard left < settings.commitQuorum.size(.both, of: voters.count), reasons.count > 1 else { return nil }
    let kind = [DelayPart.regionOutage, .revocation, .crash, .stop].first(where: causes.map(\.kind).contains) ?? .crash
    return RootCause(kind, "\(reasons.joined(separator: " and ")), which left \(left) of \(voters.count) voters")
  }

  func pauses(of node: NodeID) -> [Obstacle] {
    trace.pauses.filter { $0.node == node }.map {
      (TraceSpan($0.start, min($0.end, end)), RootCause(.pause, "\(name(node, at: $0.start)) was paused"))
    }
  }

  /// When a node was paused or down.
  func absences(of node: NodeID) -> [Obstacle] {
    let ids = turnsByNode[node] ?? []
    guard let crash = trace.crashes.lastIndex(where: { $0.node == node }) else { return pauses(of: node) }
    let crashes = trace.crashes[..<crash].filter { $0.node == node && $0.at >= trace.start } + [trace.crashes[crash]]
    return pauses(of: node)
      + crashes.map { crash in
        let next = ids.dropFirst(ids.prefixLength { trace.turns[$0].at <= crash.at }).first
        return (TraceSpan(crash.at, next.map { trace.turns[$0].at } ?? end), cause(of: crash))
      }
  }

  /// When a node had entries to persist, and its disk completed none.
  func diskWaits(of node: NodeID) -> [Obstacle] {
    if let known = byDisk[node] { return known }
    var spans: [TraceSpan] = []
    var isWaiting = false
    for id in turnsByNode[node] ?? [] {
      let turn = trace.turns[id]
      if isWaiting, turn.previous != nil { spans[spans.count - 1].end = turn.sync?.end ?? turn.at }
      let continues = isWaiting && turn.previous != nil && turn.sync == nil
      isWaiting = turn.after.durable < turn.after.last
      if isWaiting, !continues { spans.append(TraceSpan(turn.at, turn.at)) }
    }
    let found: [Obstacle] = spans.filter { $0.length >= Self.shortest }.map {
      ($0, RootCause(.fsync, "\(name(node, at: $0.start)) waited for its disk"))
    }
    byDisk[node] = found
    return found
  }

  // MARK: Messages

  /// What lost or delayed the messages from one node to another.
  func onPath(from sender: NodeID, to receiver: NodeID) -> [Obstacle] {
    if let known = byNodePair[[sender, receiver]] { return known }
    var found: [Obstacle] = []
    var (nextDelivered, nextOfKind) = (end, [FrameKind: Instant]())
    for id in (messagesBySender[.node(sender)] ?? []).reversed() where trace.messages[id].to == .node(receiver) {
      let message = trace.messages[id]
      if let cause = causeOfLoss(message) {
        // A loss lasts from when the message was due until it is resent, or else until the path works again.
        let repeated = nextOfKind[message.kind].flatMap { $0 <= nextDelivered + Self.aftermath ? $0 : nil }
        found.append((TraceSpan(message.sent + message.propagation, repeated ?? nextDelivered), cause))
      } else {
        found += delays(of: message, until: nextOfKind[message.kind] ?? nextDelivered)
        if message.arrived != nil { (nextDelivered, nextOfKind[message.kind]) = (message.sent, message.sent) }
      }
    }
    byNodePair[[sender, receiver]] = found
    return found
  }

  /// Nil if the message arrived, or may still do so.
  func causeOfLoss(_ message: TracedMessage) -> RootCause? {
    guard message.arrived == nil else { return nil }
    let (from, to) = (names.name(of: message.from, at: message.sent), names.name(of: message.to, at: message.sent))
    switch message.loss {
    case .partition: return RootCause(.partition, "a partition dropped messages from \(from) to \(to)")
    case .link: return RootCause(.loss, "the link lost a message from \(from) to \(to)")
    case .inboxFull: return RootCause(.cpu, "the input queue of \(to) was full")
    case .receiverDown:
      let crashes = trace.crashes.filter { .node($0.node) == message.to }
      let due = (message.left ?? message.sent) + message.propagation
      return (crashes.last { $0.at <= due } ?? crashes.first).map(cause)
    case nil:
      // A crash discards the messages queued in the NIC and in the connections.
      return trace.crashes.first { $0.at >= message.sent && [message.from, message.to].contains(.node($0.node)) }
        .map(cause)
    }
  }

  /// The stages in which a message was delayed. A stage that it never completed counts until `limit`.
  func delays(of message: TracedMessage, until limit: Instant) -> [Obstacle] {
    var found: [Obstacle] = []
    func add(_ start: Instant, _ end: Instant, _ cause: @autoclosure () -> RootCause?) {
      if end - start >= Self.shortest, let cause = cause() { found.append((TraceSpan(start, end), cause)) }
    }
    func busyCPU(_ party: Party) -> RootCause {
      RootCause(.cpu, "the CPU of \(names.name(of: party, at: message.sent)) was busy")
    }
    add(message.sent, message.ready, busyCPU(message.from))
    add(message.ready, message.left ?? limit, causeAtNIC(message))
    guard let left = message.left else { return found }
    if let (extra, cause) = addedDelay(of: message) { add(left, left + extra, cause) }
    if message.wasQueued { add(left + message.propagation, message.arrived ?? limit, causeOnLink(message)) }
    if let arrived = message.arrived, let turn = message.receivedIn.map({ trace.turns[$0] }) {
      let resumed = trace.pauses.last { $0.node == turn.node && $0.end <= turn.at }?.end ?? arrived
      add(max(arrived, resumed), turn.at, busyCPU(message.to))
    }
    return found
  }

  func causeAtNIC(_ message: TracedMessage) -> RootCause? {
    message.host.map { host in
      RootCause(
        .nicQueue, "\(names.name(of: .nic(host), at: message.sent)) was busy",
        queue: (.nic(host), TraceSpan(message.ready, message.left ?? end)))
    }
  }

  /// By how much the delay of a message's link had risen since the start of the run.
  func addedDelay(of message: TracedMessage) -> (extra: TimeSpan, cause: RootCause)? {
    guard let link = message.link else { return nil }
    let extra = message.propagation - settings.initialDelays[link.from.slot][link.to.slot]
    guard extra > .zero else { return nil }
    return (extra, RootCause(.linkDelay, "the delay of \(names.name(of: .link(link), at: message.sent)) had risen"))
  }

  /// A delay that has at least doubled also holds up TCP's acks, and the messages behind those that it affected.
  func causeOfSlowRoundTrip(_ message: TracedMessage) -> RootCause? {
    guard let link = message.link, let left = message.left else { return nil }
    let id = slowedMessages.last { id in
      guard let other = trace.messages[id].link, let start = trace.messages[id].left else { return false }
      return (other == link || (other.from, other.to) == (link.to, link.from)) && start <= message.arrived ?? left
        && left < start + trace.messages[id].propagation * 2
    }
    return id.flatMap { addedDelay(of: trace.messages[$0])?.cause }
  }

  /// Why a queued message took longer than its link's delay: the link was full, or lost packets, or else TCP held it back.
  func causeOnLink(_ message: TracedMessage) -> RootCause? {
    guard let link = message.link, let left = message.left else { return nil }
    let span = TraceSpan(left + message.propagation, message.arrived ?? end)
    let samples = trace.traffic.samples[link] ?? []
    func totals(at time: Instant) -> (busy: TimeSpan, losses: UInt64) {
      samples.prefix(samples.prefixLength { $0.at <= time }).last.map { ($0.busy, $0.losses) } ?? (.zero, 0)
    }
    let name = names.name(of: .link(link), at: left)
    let busy = totals(at: left + span.length).busy - totals(at: left).busy
    if max(busy, message.linkTime) * 2 >= span.length {
      return RootCause(.linkQueue, "\(name) was full", queue: (.link(link), span))
    }
    if totals(at: span.end).losses > totals(at: left - max(span.length, Self.aftermath)).losses {
      // Retransmissions count too, and their cause may lie in the other direction.
      return RootCause(.loss, "packets on \(name), or their acks, were lost")
    }
    return causeOfSlowRoundTrip(message) ?? RootCause(.tcpWindow, "TCP held it back, although \(name) had capacity")
  }
}
