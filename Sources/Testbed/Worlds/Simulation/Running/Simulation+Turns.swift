import Raft
import RaftKeyValue
import RaftNetworkModel
import RaftWire
import RaftWorkload

/// Messages reach a machine, and its server handles them in turns; see ``SimulatedCPU``.
extension Simulation {
  // MARK: Arriving

  /// Queues a message from the event queue's slab for a machine's CPU.
  @inline(__always)
  mutating func arrive(_ place: Int, _ bytes: UInt32, at slot: Int) {
    let machine = machines.host(of: slot)
    machines[slot].counters.messagesIn += 1
    machines[slot].counters.bytesIn += Int(bytes)
    let count = isWeighted ? countArrival(place, Int(bytes), at: slot) : 1
    // Fast path: nothing is ahead of it, so it gets its own turn immediately.
    if machine.pointee.times.hasInstantCPU, !isWeighted, machine.pointee.cpu.isIdle(at: now),
      machines[slot].status == .running, !machines[slot].hasDiskNews
    {
      deliver(place, slot, waited: .zero, at: machines[slot].clock.local(now))
      endTurn(slot)
      return
    }
    let mayOvertake = setup.server.maximumQueueing != nil && machine.pointee.status == .running
    let message = queue.payload(place)
    guard
      machine.pointee.cpu.enqueue(
        place, bytes: bytes, count: count, at: now, isUrgent: { mayOvertake && message.pointee.isUrgent })
    else {
      machines[slot].counters.overflowed += count
      if isTracing { tracer?.recordArrival(place, loss: .inboxFull, over: network, at: now) }
      _ = queue.remove(place)
      return
    }
    if !machine.pointee.cpu.isInTurn { serve(slot) }
  }

  /// Delivers a message to the machine's process.
  @inline(__always)
  private mutating func deliver(_ place: Int, _ slot: Int, waited: TimeSpan, at local: Instant) {
    let process = machines[slot].process
    if isTracing { tracer?.willDeliver(place, to: slot, machines) }
    defer { if isTracing { tracer?.didDeliver(to: slot, machines) } }
    switch queue.remove(place) {
    case .deliver(let envelope, _, _): process.receive(envelope, at: local)
    case .request(let request, _, let from, let bytes, _):
      let address = ClientAddress(
        clients: from, weight: isWeighted ? Int(bytes) / FrameEncoder.size(ofRequest: request) : 1)
      if let limit = setup.server.maximumQueueing {
        var delay = waited
        let backlog = machines.host(of: slot).pointee.nic.replyBytes
        if backlog > 0, request.operation.isRead { delay = delay + .nanoseconds(nicTime(slot, bytes: backlog)) }
        if delay > limit { return process.reject(request, from: address, delay: delay, limit: limit) }
      }
      process.receive(request, from: address, at: local)
    case .order(let request, _, _, _): process.receive(request, from: Resharder.address, at: local)
    case .reply, .answer, .mover, .depart, .tcp, .cpu, .timer, .disk, .clients: break
    }
  }

  // MARK: Turns

  /// Starts a machine's next turn, and executes it immediately if it takes no time.
  mutating func serve(_ slot: Int) {
    let slot = machines[slot].host
    let machine = machines.pointer(to: slot)
    while machine.pointee.status == .running, !machine.pointee.cpu.isInTurn {
      let (limit, times) = (machine.pointee.inputsPerTurn, machine.pointee.times)
      let end = isWeighted ? beginWeightedTurn(slot) : machine.pointee.cpu.beginTurn(limit: limit, times, at: now)
      if end > now {
        machine.pointee.cpu.scheduleTurn(until: end)
        return queue.schedule(at: end, .cpu(slot, incarnation: machine.pointee.incarnation))
      }
      runTurn(slot)
      if !machines.hasWork(slot) { return }
    }
  }

  /// Ends a scheduled turn, once the CPU has processed its inputs.
  mutating func endScheduledTurn(_ slot: Int) {
    machines[slot].cpu.endScheduledTurn()
    runTurn(slot)
    if machines.hasWork(slot) { serve(slot) }
  }

  private mutating func runTurn(_ slot: Int) {
    if machines[slot].isShared { return runSharedTurn(slot) }
    let machine = machines.pointer(to: slot)
    let local = machine.pointee.clock.local(now)
    if machine.pointee.hasDiskNews, !tellDiskNews(slot) { return }
    while let (place, waited) = machine.pointee.cpu.nextInput(at: now) {
      deliver(place, slot, waited: waited, at: local)
    }
    endTurn(slot)
  }

  /// Hands out the inputs of a shared machine's turn, and ends the turn of each replica that has something to do.
  @inline(never)
  private mutating func runSharedTurn(_ host: Int) {
    let machine = machines.pointer(to: host)
    for slot in machine.pointee.replicas where machines[slot].status == .running && machines[slot].hasDiskNews {
      machines[slot].hasTurnInput = tellDiskNews(slot)
    }
    while let (place, waited) = machine.pointee.cpu.nextInput(at: now) {
      guard let slot = queue.payload(place).pointee.arrival?.receiver.slot, machines[slot].status == .running else {
        _ = queue.remove(place)
        continue
      }
      machines[slot].hasTurnInput = true
      deliver(place, slot, waited: waited, at: machines[slot].clock.local(now))
    }
    for slot in machine.pointee.replicas where machines[slot].status == .running {
      let hasTimerFired = machines[slot].timerArmed == .distantFuture
      // A state transfer uses every turn that finds the NIC idle.
      if exchange(&machines[slot].hasTurnInput, with: false) || hasTimerFired
        || machines[slot].process.isTransferringState
      {
        endTurn(slot)
      }
    }
  }

  /// Reports disk results since the last turn to a server; false if that triggered the machine's crash point.
  private mutating func tellDiskNews(_ slot: Int) -> Bool {
    let machine = machines.pointer(to: slot)
    let local = machine.pointee.clock.local(now)
    if machine.pointee.durable > machine.pointee.reported {
      machine.pointee.reported = machine.pointee.durable
      machine.pointee.process.server.writesCompleted(through: machine.pointee.durable, at: local)
    }
    if machine.pointee.disk.files != nil { reportFreeSpace(slot) }
    if !machine.pointee.saved.isEmpty {
      let saved = machine.pointee.saved
      machine.pointee.saved.removeAll()
      for save in saved { machine.pointee.process.server.snapshotSaved(save, at: local) }
    }
    if machine.pointee.hasWriteFailure {
      machine.pointee.hasWriteFailure = false
      machine.pointee.process.server.writeFailed(at: local)
    } else if machine.pointee.disk.crashPoint == .beforeMessages {
      crashBeforeMessages(slot)
      return false
    }
    return true
  }

  /// Ends a server's turn: fires an expired deadline, executes the effects at the times that the resources allow, and
  /// sets the timer.
  mutating func endTurn(_ slot: Int) {
    if directory.hasNews { refreshFleet() }
    let (machine, host) = (machines.pointer(to: slot), machines.host(of: slot))
    let local = machine.pointee.clock.local(now)
    if machine.pointee.process.deadline <= local {
      if isTracing { tracer?.recordTimeout(of: slot) }
      machine.pointee.process.advance(to: local)
    }
    if machine.pointee.process.isTransferringState {
      machine.pointee.process.setEgressStatus(
        EgressStatus(isBusy: host.pointee.nic.isBusy(at: now), bytesSent: machines.nicBytes(slot)))
    }
    reportQueues(to: slot, at: local)
    machine.pointee.process.endTurn(at: local)
    emit(slot)
    if crashIfDoomed(slot) { return }
    // A disk with zero service time completes within the turn, which then includes the resulting effects.
    while machine.pointee.hasDiskNews, !host.pointee.cpu.isInTurn, machine.pointee.status == .running,
      host.pointee.cpu.free <= now
    {
      guard tellDiskNews(slot) else { return }
      machine.pointee.process.server.endTurn(at: local)
      emit(slot)
      if crashIfDoomed(slot) { return }
    }
    if machine.pointee.hasDiskNews, !host.pointee.cpu.isInTurn { serve(slot) }
    fingerprintState(of: slot)
    if isWeighted { planTransferPoll(slot) }
    armTimer(slot)
  }

  /// Executes a server's effects. Messages are popped from a reversed list, so that they are moved and not copied.
  private mutating func emit(_ slot: Int) {
    let (machine, host) = (machines.pointer(to: slot), machines.host(of: slot))
    observe(slot)
    if isTracing { tracer?.recordTurn(of: slot, scene) }
    if isWeighted { return emitWeighted(slot) }
    var ready = max(now, host.pointee.cpu.free)
    if machine.pointee.process.effects.operations > 0 {
      let count = machine.pointee.process.effects.operations + machine.pointee.process.effects.additionalKeys
      let cost = machine.pointee.times.perOperation * Int64(count)
      ready = ready + TimeSpan(nanoseconds: cost)
    }
    let executed = ready
    persist(slot, at: ready)
    let effects = machine.pointee.process.effectsPointer
    effects.pointee.messages.turnRound()
    while let envelope = effects.pointee.messages.popLast() {
      guard machines.contains(envelope.receiver) else { continue }
      let target = envelope.receiver.slot
      let bytes = FrameEncoder.size(of: envelope)
      ready = ready + TimeSpan(nanoseconds: machine.pointee.times.cpu(bytes: bytes))
      let message = SimulatedEvent.deliver(
        consume envelope, bytes: UInt32(truncatingIfNeeded: bytes), incarnation: machines[target].incarnation)
      send(message, slot, to: machines[target].endpoint, bytes, ready: ready)
    }
    effects.pointee.replies.turnRound()
    while var addressed = effects.pointee.replies.popLast() {
      if addressed.to != Resharder.address { stampReply(&addressed, slot, ready: executed) }
      let bytes = FrameEncoder.size(ofReply: addressed)
      ready = ready + TimeSpan(nanoseconds: machine.pointee.times.cpu(bytes: bytes))
      let address = addressed.to
      let reply = (consume addressed).reply
      if address == Resharder.address {
        guard let mover = resharder.endpoint else { continue }
        send(.answer(consume reply, from: machine.pointee.id), slot, to: mover, bytes, ready: ready)
        continue
      }
      let target = address.clients
      let message = SimulatedEvent.reply(consume reply, from: machine.pointee.id, to: target)
      send(message, slot, to: clients.endpoints[Int(target)], bytes, ready: ready)
    }
    host.pointee.cpu.occupy(until: ready, at: now)
    effects.pointee.removeAll()
  }

  // MARK: Timers

  /// Keeps one timer event in the queue for each machine; a postponed deadline is re-armed when the event fires.
  mutating func armTimer(_ slot: Int) {
    let deadline = min(machines[slot].clock.virtual(machines[slot].process.deadline), machines[slot].transferPoll)
    guard deadline < machines[slot].timerArmed else { return }
    let time = max(deadline, now + .nanoseconds(1))
    guard time < machines[slot].timerArmed else { return }
    machines[slot].timerArmed = time
    queue.schedule(at: time, .timer(slot, incarnation: machines[slot].incarnation))
  }

  mutating func onTimer(_ slot: Int) {
    guard machines[slot].timerArmed == now else { return }
    machines[slot].timerArmed = .distantFuture
    if now >= groups[machines[slot].group.slot].commits.nextSample { sampleCommitIndex(of: machines[slot].group) }
    guard machines[slot].status == .running else { return }
    if machines[slot].process.deadline > machines[slot].clock.local(now), machines[slot].transferPoll > now {
      armTimer(slot)
    } else if !machines[slot].cpu.isInTurn {
      // A turn in progress would handle the deadline and set the timer itself.
      serve(slot)
    }
  }
}
