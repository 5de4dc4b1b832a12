import Raft
import RaftKeyValue
import RaftNetworkModel
import RaftWorkload

/// Fills the ``trace``. The hot paths call these only while ``isTracing``; none of them changes the simulation.
extension Simulation {
  /// Starts or ends a span of the trace; either discards the span before.
  package mutating func setTracing(_ isOn: Bool) {
    guard let trace, isOn != isTracing else { return }
    isTracing = isOn
    trace.reset(at: now)
    guard isOn else { return }
    for slot in Array(0..<machineCount) + fleet.map(\.slot) {
      trace.nodes[slot] = SimulationTrace.NodeState(log: logState(slot))
    }
  }

  private func logState(_ slot: Int) -> SimulationTrace.LogState {
    switch machines[slot].process {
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

  /// See ``SimulationTrace/Turn/backlog``.
  private func backlog(of node: NodeID) -> Int {
    if case .secretary = machines[node.slot].process { return 0 }
    let (group, applied) = (machines[node.slot].group, logState(node.slot).applied)
    guard applied < groups[group.slot].commits.older || !hasCaughtUp(node) else { return 0 }
    return max(0, Int(highestCommitIndex(of: group).rawValue) - Int(applied.rawValue))
  }

  private func tracedPeers(_ slot: Int) -> SimulationTrace.Peers {
    switch machines[slot].process {
    case .secretary: return .init()
    case .observer(let server): return .init(upstream: server.pointee.node.source)
    case .member(let server):
      guard server.pointee.node.role == .leader else { return .init(upstream: server.pointee.node.leader) }
      let configuration = server.pointee.node.configuration
      return .init(
        voters: configuration.members.filter(configuration.isVoter), leaseHolders: leaseHolders(of: machines[slot].id))
    }
  }

  // MARK: Turns

  /// Delivers a message like `deliver`, and records what it changed.
  @inline(never)
  mutating func deliverTraced(_ place: Int, _ slot: Int, waited: TimeSpan, at local: Instant) {
    guard let trace, let id = trace.inFlight.removeValue(forKey: place), trace.messages[id].receivedIn == nil,
      trace.nodes[slot]?.inputs.contains(id) != true
    else { return deliver(place, slot, waited: waited, at: local) }
    let (outputs, replies) = (pendingOutputs(slot), machines[slot].process.effects.replies.count)
    trace.messages[id].before = logState(slot)
    deliver(place, slot, waited: waited, at: local)
    trace.messages[id].after = logState(slot)
    trace.messages[id].hadEffect = pendingOutputs(slot) > outputs
    trace.nodes[slot, default: .init()].inputs.append(id)
    guard trace.messages[id].kind == .clientRequest else { return }
    if machines[slot].process.effects.replies.count > replies {
      trace.nodes[slot]?.answered[replies] = id
    } else {
      trace.nodes[slot]?.requests.append(id)
    }
  }

  private func pendingOutputs(_ slot: Int) -> Int {
    guard case .member(let server) = machines[slot].process else { return 0 }
    return server.pointee.withNode { $0.pointee.effects.reads.count + $0.pointee.effects.messages.count }
  }

  @inline(never)
  func traceTimeout(_ slot: Int) { trace?.nodes[slot, default: .init()].hadTimeout = true }

  /// Records the turn whose effects are about to be executed.
  @inline(never)
  func traceTurn(_ slot: Int) {
    guard let trace else { return }
    var state = trace.nodes[slot] ?? .init()
    let (turn, log) = (trace.turns.count, logState(slot))
    let isSyncReported = machines[slot].reported == machines[slot].durable
    var peers = tracedPeers(slot)
    // Equal arrays share their storage.
    if let last = state.lastTurn, trace.turns[last].peers == peers { peers = trace.turns[last].peers }
    trace.turns.append(
      SimulationTrace.Turn(
        node: machines[slot].id, at: now, previous: state.lastTurn, inputs: state.inputs,
        sync: isSyncReported ? state.sync.take() : nil, hadTimeout: state.hadTimeout,
        role: machines[slot].process.isFleet ? nil : machines[slot].process.server.node.role, before: state.log,
        after: log, peers: peers, backlog: backlog(of: machines[slot].id), isDiskFull: machines[slot].disk.isNearlyFull)
    )
    for id in state.inputs { trace.messages[id].receivedIn = turn }
    // A retry that is rejected on receipt overtakes the attempt that waits; all other replies keep the order of requests.
    for (position, addressed) in machines[slot].process.effects.replies.enumerated() {
      guard addressed.to != Simulation.moverAddress,
        trace.records(addressed.reply.client, at: clients[Int(addressed.to.clients)].site)
      else { continue }
      let waiting = state.requests.firstIndex { id in
        trace.messages[id].client == addressed.reply.client && trace.messages[id].sequence == addressed.reply.sequence
      }
      state.replying.append(state.answered[position] ?? waiting.map { state.requests.remove(at: $0) })
    }
    (state.lastTurn, state.log, state.inputs, state.hadTimeout, state.answered) = (turn, log, [], false, [:])
    trace.nodes[slot] = state
  }

  @inline(never)
  func traceSyncStart(_ slot: Int, at time: Instant) { trace?.nodes[slot, default: .init()].syncStart = time }

  @inline(never)
  func traceSyncEnd(_ slot: Int) {
    let start = trace?.nodes[slot]?.syncStart ?? .zero
    trace?.nodes[slot, default: .init()].sync = SimulationTrace.Sync(start: start, end: now)
  }

  // MARK: Messages

  /// Records what a node hands to its NIC.
  @inline(never)
  func traceSend(_ event: SimulatedEvent, _ slot: Int, _ bytes: Int, ready: Instant) {
    guard let trace else { return }
    trace.sending = nil
    func message(to receiver: TracedMessage.Party) -> TracedMessage {
      TracedMessage(
        kind: .clientReply, from: .node(machines[slot].id), to: receiver, group: machines[slot].group, bytes: bytes,
        sentIn: trace.nodes[slot]?.lastTurn, sent: now, ready: ready, host: machines[machines[slot].host].id)
    }
    var traced: TracedMessage
    switch event {
    case .deliver(let envelope, _, _):
      traced = message(to: .node(envelope.receiver))
      traced.describe(envelope.message)
    case .reply(let reply, _, let to) where trace.records(reply.client, at: clients[Int(to)].site):
      traced = message(to: .clients(clients[Int(to)].site))
      traced.describe(reply)
      if let request = trace.nodes[slot]?.replying.popFirst() ?? nil {
        trace.messages[request].reply = trace.messages.count
      }
    default: return
    }
    trace.sending = trace.messages.count
    trace.messages.append(traced)
  }

  /// Records a request that the clients in `slot` hand to the network.
  @inline(never)
  func traceRequest(_ event: SimulatedEvent, from slot: Int, _ bytes: Int) {
    guard let trace else { return }
    trace.sending = nil
    guard case .request(let request, let server, _, _, _) = event, trace.records(request.client, at: clients[slot].site)
    else {
      return
    }
    trace.sending = trace.messages.count
    trace.messages.append(
      TracedMessage(
        kind: .clientRequest, from: .clients(clients[slot].site), to: .node(server), group: machines[server.slot].group,
        bytes: bytes, client: request.client, sequence: request.sequence, isRead: request.operation.isRead, sent: now,
        ready: now, leaving: now, loss: machines[server.slot].isUp ? nil : .receiverDown))
  }

  /// Identifies the message being sent while it waits in a NIC queue; -1 if it is not traced.
  var sendingTag: Int {
    @inline(never) get { trace.flatMap { trace in trace.sending.map { $0 + trace.discarded } } ?? -1 }
    @inline(never) nonmutating set {
      guard let trace else { return }
      trace.sending = newValue >= trace.discarded ? newValue - trace.discarded : nil
    }
  }

  /// Changes the message being sent, if it is traced.
  @inline(never)
  func traceSending(_ change: (inout TracedMessage) -> Void) {
    if let trace, let id = trace.sending { change(&trace.messages[id]) }
  }

  /// Logs any message that enters the network, traced or not.
  @inline(never)
  func traceTransfer(_ event: SimulatedEvent, from: EndpointID, to: EndpointID, _ bytes: Int, at departure: Instant) {
    traceTransmission(from: from, to: to, at: departure)
    let link = TrafficLog.Link(from: network.sites[from.slot], to: network.sites[to.slot])
    func transfer(_ kind: TrafficLog.Kind, from sender: NodeID?, to receiver: NodeID?) -> TrafficLog.Transfer {
      TrafficLog.Transfer(
        from: sender.map { .node($0) } ?? .clients(link.from), to: receiver.map { .node($0) } ?? .clients(link.to),
        host: sender.map { machines[machines[$0.slot].host].id }, link: link, kind: kind, bytes: bytes, left: departure)
    }
    let logged: TrafficLog.Transfer? =
      switch event {
      case .deliver(let envelope, _, _):
        transfer(trafficKind(of: envelope), from: envelope.sender, to: envelope.receiver)
      case .request(_, let server, _, _, _): transfer(.requests, from: nil, to: server)
      case .reply(_, let server, _): transfer(.replies, from: server, to: nil)
      default: nil
      }
    trace?.traffic.recordDeparture(logged, slot: queue.nextSlot, over: network, at: now)
  }

  private func trafficKind(of envelope: Envelope) -> TrafficLog.Kind {
    var isBehind: Bool { machines[envelope.receiver.slot].isUp && backlog(of: envelope.receiver) > 0 }
    switch envelope.message {
    case .appendEntries, .relayAppend: return isBehind ? .catchUp : .replication
    case .feedEntries: return isBehind ? .catchUp : .feed
    case .installSnapshot, .feedSnapshot: return .snapshot
    default: return .control
    }
  }

  /// Records that the message being sent enters the network, and takes the next slot of the event queue.
  @inline(never)
  func traceTransmission(from: EndpointID, to: EndpointID, at departure: Instant) {
    guard let trace else { return }
    // The key mover's requests are not traced, and `sending` still refers to the previous message.
    if from == move?.endpoint { trace.sending = nil }
    trace.inFlight[queue.nextSlot] = trace.sending
    let (source, target) = (network.sites[from.slot], network.sites[to.slot])
    let model = network.path(from: from, to: to)
    let wait = network.wait(from: source, to: target, at: departure)
    let isBlocked = network.isBlocked(from: from, to: to)
    traceSending { message in
      (message.left, message.propagation, message.wasQueued) = (departure, model.delay, wait > .zero)
      message.link = TrafficLog.Link(from: source, to: target)
      message.linkTime = wait + (model.bandwidth?.time(forBytes: message.bytes) ?? .zero)
      if isBlocked { message.loss = message.loss ?? .partition }
    }
  }

  /// Records that the message in a slot of the event queue reached its receiver, or why it did not.
  @inline(never)
  func traceArrival(_ place: Int, loss: TracedMessage.Loss? = nil) {
    trace?.traffic.recordArrival(slot: place, over: network, at: now)
    guard let trace, let id = trace.inFlight[place] else { return }
    if loss == .inboxFull || trace.messages[id].arrived == nil {
      (trace.messages[id].arrived, trace.messages[id].loss) = (loss == nil ? now : nil, loss)
    }
  }

  @inline(never)
  func traceOperations(of slot: Int) {
    guard let trace else { return }
    trace.operations += clients[slot].records.filter { trace.records($0.client, at: $0.site) }
    for record in clients[slot].records where record.outcome == .ok {
      trace.successes.append((record.ended, record.site, record.kind))
    }
  }

  // MARK: Rare events, recorded whenever there is a trace

  func traceCrash(of node: NodeID, wasStopped: Bool) {
    guard let trace else { return }
    let site = machines[node.slot].site
    trace.crashes.append(
      SimulationTrace.Crash(
        node: node, at: now, site: site, host: machines[machines[node.slot].host].id,
        wasLeaving: machines[node.slot].isLeaving, wasStopped: wasStopped,
        wasLastAtSite: !(memberIDs + fleet).contains { machines[$0.slot].site == site && machines[$0.slot].isUp }))
    trace.endPause(of: node, at: now)
    trace.nodes[node.slot] = nil
  }
}
