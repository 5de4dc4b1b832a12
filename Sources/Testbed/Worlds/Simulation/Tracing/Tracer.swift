import Raft
import RaftKeyValue
import RaftNetworkModel
import RaftWorkload

/// Fills a ``SimulationTrace``, and changes nothing in the simulation. Hot paths call it only while a span is being traced.
final class Tracer {
  /// What it reads of the simulation.
  struct Scene {
    let machines: MachineTable
    let groups: ContiguousArray<Group>
    let clients: ClientSites
    let now: Instant
  }

  /// The data collected for a node's next turn.
  private struct NodeState {
    var lastTurn: Int?
    var log = SimulationTrace.LogState()
    var inputs: [Int] = []
    var syncStart = Instant.zero
    var sync: SimulationTrace.Sync?
    var hadTimeout = false
    /// Requests that it received and has not answered.
    var requests: [Int] = []
    /// Requests that it answered on receipt, by the index of the reply among the turn's.
    var answered: [Int: Int] = [:]
    /// The requests of the traced replies that the present turn has yet to send.
    var replying: ArraySlice<Int?> = []
  }

  let trace: SimulationTrace
  /// By the node's slot.
  private var nodes: [Int: NodeState] = [:]
  /// The message that is being sent.
  private var sending: Int?
  /// The message that is being delivered, and its receiver's outputs before it.
  private var delivering: (id: Int, outputs: Int, replies: Int)?
  /// The messages in flight, by their slots in the event queue.
  private var inFlight: [Int: Int] = [:]
  /// How many messages earlier spans had. A NIC queue may outlast a span, so it counts from the first one.
  private var discarded = 0

  init(_ trace: SimulationTrace) { self.trace = trace }

  /// Discards the present span, and begins one with the nodes in these slots.
  func beginSpan(slots: [Int], _ scene: Scene) {
    discarded += trace.messages.count
    trace.reset(at: scene.now)
    nodes = Dictionary(uniqueKeysWithValues: slots.map { ($0, NodeState(log: scene.machines.logState(of: $0))) })
    sending = nil
    inFlight = [:]
  }

  // MARK: Turns

  @inline(never)
  func willDeliver(_ place: Int, to slot: Int, _ machines: MachineTable) {
    guard let id = inFlight.removeValue(forKey: place), trace.messages[id].receivedIn == nil,
      nodes[slot]?.inputs.contains(id) != true
    else { return }
    delivering = (id, machines.pendingOutputs(of: slot), machines[slot].process.effects.replies.count)
    trace.messages[id].before = machines.logState(of: slot)
  }

  /// Records what the message changed.
  @inline(never)
  func didDeliver(to slot: Int, _ machines: MachineTable) {
    guard let (id, outputs, replies) = delivering.take() else { return }
    trace.messages[id].after = machines.logState(of: slot)
    trace.messages[id].hadEffect = machines.pendingOutputs(of: slot) > outputs
    nodes[slot, default: .init()].inputs.append(id)
    guard trace.messages[id].kind == .clientRequest else { return }
    if machines[slot].process.effects.replies.count > replies {
      nodes[slot]?.answered[replies] = id
    } else {
      nodes[slot]?.requests.append(id)
    }
  }

  @inline(never)
  func recordTimeout(of slot: Int) { nodes[slot, default: .init()].hadTimeout = true }

  /// Records the turn whose effects are about to be executed.
  @inline(never)
  func recordTurn(of slot: Int, _ scene: Scene) {
    let machines = scene.machines
    var state = nodes[slot] ?? .init()
    let (turn, log) = (trace.turns.count, machines.logState(of: slot))
    let isSyncReported = machines[slot].reported == machines[slot].durable
    var peers = machines.peers(of: slot)
    // Equal arrays share their storage.
    if let last = state.lastTurn, trace.turns[last].peers == peers { peers = trace.turns[last].peers }
    trace.turns.append(
      SimulationTrace.Turn(
        node: machines[slot].id, at: scene.now, previous: state.lastTurn, inputs: state.inputs,
        sync: isSyncReported ? state.sync.take() : nil, hadTimeout: state.hadTimeout,
        role: machines[slot].process.isFleet ? nil : machines[slot].process.server.node.role, before: state.log,
        after: log, peers: peers, backlog: scene.backlog(of: slot), isDiskFull: machines[slot].disk.isNearlyFull))
    for id in state.inputs { trace.messages[id].receivedIn = turn }
    // A retry that is rejected on receipt overtakes the attempt that waits; all other replies keep the order of requests.
    for (position, addressed) in machines[slot].process.effects.replies.enumerated() {
      guard addressed.to != Resharder.address,
        trace.records(addressed.reply.client, at: scene.clients[Int(addressed.to.clients)].site)
      else { continue }
      let waiting = state.requests.firstIndex { id in
        trace.messages[id].client == addressed.reply.client && trace.messages[id].sequence == addressed.reply.sequence
      }
      state.replying.append(state.answered[position] ?? waiting.map { state.requests.remove(at: $0) })
    }
    nodes[slot] = NodeState(
      lastTurn: turn, log: log, syncStart: state.syncStart, sync: state.sync, requests: state.requests,
      replying: state.replying)
  }

  @inline(never)
  func recordSyncStart(of slot: Int, at time: Instant) { nodes[slot, default: .init()].syncStart = time }

  @inline(never)
  func recordSyncEnd(of slot: Int, at now: Instant) {
    let start = nodes[slot]?.syncStart ?? .zero
    nodes[slot, default: .init()].sync = SimulationTrace.Sync(start: start, end: now)
  }

  // MARK: Messages

  /// Records what a node hands to its NIC.
  @inline(never)
  func recordSend(_ event: SimulatedEvent, from slot: Int, _ bytes: Int, ready: Instant, _ scene: Scene) {
    let machines = scene.machines
    func message(to receiver: TracedMessage.Party) -> TracedMessage {
      TracedMessage(
        kind: .clientReply, from: .node(machines[slot].id), to: receiver, group: machines[slot].group, bytes: bytes,
        sentIn: nodes[slot]?.lastTurn, sent: scene.now, ready: ready, host: machines[machines[slot].host].id)
    }
    var traced: TracedMessage
    switch event {
    case .deliver(let envelope, _, _):
      traced = message(to: .node(envelope.receiver))
      traced.describe(envelope.message)
    case .reply(let reply, _, let to) where trace.records(reply.client, at: scene.clients[Int(to)].site):
      traced = message(to: .clients(scene.clients[Int(to)].site))
      traced.describe(reply)
      if let request = nodes[slot]?.replying.popFirst() ?? nil { trace.messages[request].reply = trace.messages.count }
    default: return recordUntracedSend()
    }
    sending = trace.messages.count
    trace.messages.append(traced)
  }

  /// Records a request that the clients in `slot` hand to the network.
  @inline(never)
  func recordRequest(_ event: SimulatedEvent, from slot: Int, _ bytes: Int, _ scene: Scene) {
    let (site, now) = (scene.clients[slot].site, scene.now)
    guard case .request(let request, let server, _, _, _) = event, trace.records(request.client, at: site) else {
      return recordUntracedSend()
    }
    sending = trace.messages.count
    trace.messages.append(
      TracedMessage(
        kind: .clientRequest, from: .clients(site), to: .node(server), group: scene.machines[server.slot].group,
        bytes: bytes, client: request.client, sequence: request.sequence, isRead: request.operation.isRead, sent: now,
        ready: now, leaving: now, loss: scene.machines[server.slot].isUp ? nil : .receiverDown))
  }

  /// The message that is sent next is none of the trace's.
  func recordUntracedSend() { sending = nil }

  /// Identifies the message being sent while it waits in a NIC queue; -1 if it is not traced.
  var sendingTag: Int {
    get { sending.map { $0 + discarded } ?? -1 }
    set { sending = newValue >= discarded ? newValue - discarded : nil }
  }

  /// Changes the message being sent, if it is traced.
  @inline(never)
  func changeSending(_ change: (inout TracedMessage) -> Void) {
    if let sending { change(&trace.messages[sending]) }
  }

  /// Logs any message that enters the network, traced or not, and takes the slot `place` of the event queue.
  @inline(never)
  func recordTransfer(
    _ event: SimulatedEvent, _ place: Int, from: EndpointID, to: EndpointID, _ bytes: Int, at departure: Instant,
    over network: Network, _ scene: Scene
  ) {
    recordTransmission(place, from: from, to: to, at: departure, over: network)
    let link = TrafficLog.Link(from: network.sites[from.slot], to: network.sites[to.slot])
    func transfer(_ kind: TrafficLog.Kind, from sender: NodeID?, to receiver: NodeID?) -> TrafficLog.Transfer {
      TrafficLog.Transfer(
        from: sender.map { .node($0) } ?? .clients(link.from), to: receiver.map { .node($0) } ?? .clients(link.to),
        host: sender.map { scene.machines.host(of: $0.slot).pointee.id }, link: link, kind: kind, bytes: bytes,
        left: departure)
    }
    let logged: TrafficLog.Transfer? =
      switch event {
      case .deliver(let envelope, _, _):
        transfer(scene.trafficKind(of: envelope), from: envelope.sender, to: envelope.receiver)
      case .request(_, let server, _, _, _): transfer(.requests, from: nil, to: server)
      case .reply(_, let server, _): transfer(.replies, from: server, to: nil)
      default: nil
      }
    trace.traffic.recordDeparture(logged, slot: place, over: network, at: scene.now)
  }

  /// Records that a copy of the message being sent enters the network, and takes the slot `place` of the event queue.
  @inline(never)
  func recordTransmission(_ place: Int, from: EndpointID, to: EndpointID, at departure: Instant, over network: Network)
  {
    inFlight[place] = sending
    let (source, target) = (network.sites[from.slot], network.sites[to.slot])
    let model = network.path(from: from, to: to)
    let wait = network.wait(from: source, to: target, at: departure)
    changeSending { message in
      message.left = departure
      message.propagation = model.delay
      message.wasQueued = wait > .zero
      message.link = TrafficLog.Link(from: source, to: target)
      message.linkTime = wait + (model.bandwidth?.time(forBytes: message.bytes) ?? .zero)
      if network.isBlocked(from: from, to: to) { message.loss = message.loss ?? .partition }
    }
  }

  /// Records that the message in a slot of the event queue reached its receiver, or why it did not.
  @inline(never)
  func recordArrival(_ place: Int, loss: TracedMessage.Loss?, over network: Network, at now: Instant) {
    trace.traffic.recordArrival(slot: place, over: network, at: now)
    guard let id = inFlight[place], loss == .inboxFull || trace.messages[id].arrived == nil else { return }
    trace.messages[id].arrived = loss == nil ? now : nil
    trace.messages[id].loss = loss
  }

  @inline(never)
  func recordOperations(_ records: ContiguousArray<OperationRecord>) {
    trace.operations += records.filter { trace.records($0.client, at: $0.site) }
    for record in records where record.outcome == .ok {
      trace.successes.append((record.ended, record.site, record.kind))
    }
  }

  /// Crashes are rare, so they are recorded also outside a span.
  func recordCrash(of slot: Int, wasStopped: Bool, among all: [NodeID], _ scene: Scene) {
    let machines = scene.machines
    let (node, site) = (machines[slot].id, machines[slot].site)
    trace.crashes.append(
      SimulationTrace.Crash(
        node: node, at: scene.now, site: site, host: machines.host(of: slot).pointee.id,
        wasLeaving: machines[slot].isLeaving, wasStopped: wasStopped,
        wasLastAtSite: !all.contains { machines[$0.slot].site == site && machines[$0.slot].isUp }))
    trace.endPause(of: node, at: scene.now)
    nodes[slot] = nil
  }
}

extension Tracer.Scene {
  /// See ``SimulationTrace/Turn/backlog``.
  fileprivate func backlog(of slot: Int) -> Int {
    if case .secretary = machines[slot].process { return 0 }
    let (group, applied) = (machines[slot].group.slot, machines.logState(of: slot).applied)
    guard applied < groups[group].commits.older || machines[slot].bytesInAtLaunch != nil else { return 0 }
    return max(0, groups[group].highestCommitIndex(machines) - applied)
  }

  fileprivate func trafficKind(of envelope: Envelope) -> TrafficLog.Kind {
    var isBehind: Bool { machines[envelope.receiver.slot].isUp && backlog(of: envelope.receiver.slot) > 0 }
    switch envelope.message {
    case .appendEntries, .relayAppend: return isBehind ? .catchUp : .replication
    case .feedEntries: return isBehind ? .catchUp : .feed
    case .installSnapshot, .feedSnapshot: return .snapshot
    default: return .control
    }
  }
}

extension MachineTable {
  fileprivate func logState(of slot: Int) -> SimulationTrace.LogState {
    switch self[slot].process {
    case .member(let server):
      return server.pointee.withNode { node in
        SimulationTrace.LogState(
          term: node.pointee.term, last: node.pointee.lastPosition.index, durable: node.pointee.durableIndex,
          commit: node.pointee.commitIndex, applied: node.pointee.appliedIndex)
      }
    case .secretary(let server): return SimulationTrace.LogState(commit: server.pointee.node.held.committed)
    case .observer(let server):
      let applied = server.pointee.applied.index
      return SimulationTrace.LogState(last: applied, durable: applied, commit: applied, applied: applied)
    }
  }

  fileprivate func peers(of slot: Int) -> SimulationTrace.Peers {
    switch self[slot].process {
    case .secretary: return .init()
    case .observer(let server): return .init(upstream: server.pointee.node.source)
    case .member(let server):
      guard server.pointee.node.role == .leader else { return .init(upstream: server.pointee.node.leader) }
      let configuration = server.pointee.node.configuration
      return .init(
        voters: configuration.members.filter(configuration.isVoter),
        leaseHolders: server.pointee.node.leaseHolders.filter(contains))
    }
  }

  fileprivate func pendingOutputs(of slot: Int) -> Int {
    guard case .member(let server) = self[slot].process else { return 0 }
    return server.pointee.withNode { $0.pointee.effects.reads.count + $0.pointee.effects.messages.count }
  }
}
