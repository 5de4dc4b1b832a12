import DequeModule
import Raft
import RaftKeyValue
import RaftNetworkModel

/// The CPU model.
///
/// A server works in turns, like an event loop on real sockets: it reads a bounded batch of inputs, ends the turn, and
/// sends its output. A turn starts when the CPU is free and input is waiting. The server sees all of the inputs once
/// their service times have passed. Execution and sending then occupy the CPU, and each message leaves when the CPU is
/// done with it. Input that arrives meanwhile waits for the next turn. So an idle server handles each message
/// separately, and a busy one batches. With service times of zero nothing waits.
extension Simulation {
  /// Starts a machine's next turn, and executes it immediately if it takes no time.
  mutating func serve(_ slot: Int) {
    let slot = machines[slot].host
    let machine = machines.pointer(to: slot)
    while machine.pointee.status == .running, !machine.pointee.isTurnScheduled {
      let end = isWeighted ? beginWeightedTurn(slot) : beginTurn(slot)
      if end > now {
        machine.pointee.isTurnScheduled = true
        machine.pointee.turnEnd = end
        queue.schedule(at: end, .cpu(slot, incarnation: machine.pointee.incarnation))
        return
      }
      runTurn(slot)
      if !machines.hasWork(slot) { return }
    }
  }

  /// Takes the inputs of the next turn, and returns when the server sees them.
  @inline(__always)
  private mutating func beginTurn(_ slot: Int) -> Instant {
    let machine = machines.pointer(to: slot)
    let size = min(machine.pointee.inbox.count, machine.pointee.inputsPerTurn)
    var service: Int64 = 0
    if !machine.pointee.times.hasInstantCPU {
      service = machine.pointee.times.perTurn
      for place in 0..<size { service += machine.pointee.times.cpu(bytes: Int(machine.pointee.inbox[place].bytes)) }
    }
    let span = TimeSpan(nanoseconds: service)
    let end = max(now, machine.pointee.cpuFree) + span
    machine.pointee.turnSize = size
    machine.pointee.cpuFree = end
    machine.pointee.counters.cpuBusy = machine.pointee.counters.cpuBusy + span
    machine.pointee.counters.cpuSlack = machine.pointee.counters.cpuSlack + machine.pointee.times.slack(inputs: size)
    return end
  }

  /// Ends a scheduled turn, once the CPU has processed its inputs.
  mutating func endScheduledTurn(_ slot: Int) {
    machines[slot].isTurnScheduled = false
    runTurn(slot)
    if machines.hasWork(slot) { serve(slot) }
  }

  private mutating func runTurn(_ slot: Int) {
    if machines[slot].isShared { return runSharedTurn(slot) }
    let machine = machines.pointer(to: slot)
    let local = machine.pointee.clock.local(now)
    if machine.pointee.hasDiskNews, !tellDiskNews(slot) { return }
    var left = machine.pointee.turnSize
    machine.pointee.turnSize = 0
    while left > 0, let arrival = machine.pointee.inbox.popFirst() {
      left -= 1
      machine.pointee.inboxLoad -= Int(arrival.count)
      dispatchArrival(Int(arrival.place), slot, waited: now - max(arrival.since, machine.pointee.resumedAt), at: local)
    }
    endTurn(slot)
  }

  /// Reports disk results since the last turn to a server; false if that triggered the machine's crash point.
  mutating func tellDiskNews(_ slot: Int) -> Bool {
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
      if isTracing { traceTimeout(slot) }
      machine.pointee.process.advance(to: local)
    }
    if machine.pointee.process.isTransferringState {
      machine.pointee.process.setEgressStatus(
        EgressStatus(isBusy: host.pointee.nic.isBusy(at: now), bytesSent: machines.nicBytes(slot)))
    }
    machine.pointee.process.endTurn(at: local)
    emit(slot)
    if crashIfDoomed(slot) { return }
    // A disk with zero service time completes within the turn, which then includes the resulting effects.
    while machine.pointee.hasDiskNews, !host.pointee.isTurnScheduled, machine.pointee.status == .running,
      host.pointee.cpuFree <= now
    {
      guard tellDiskNews(slot) else { return }
      machine.pointee.process.server.endTurn(at: local)
      emit(slot)
      if crashIfDoomed(slot) { return }
    }
    if machine.pointee.hasDiskNews, !host.pointee.isTurnScheduled { serve(slot) }
    fingerprintState(of: slot)
    if isWeighted { planTransferPoll(slot) }
    armTimer(slot)
  }

  /// Executes a server's effects. Messages are popped from a reversed list, so that they are moved and not copied.
  private mutating func emit(_ slot: Int) {
    let (machine, host) = (machines.pointer(to: slot), machines.host(of: slot))
    observe(slot)
    if isTracing { traceTurn(slot) }
    if isWeighted { return emitWeighted(slot) }
    let began = max(now, host.pointee.cpuFree)
    var ready = began
    if machine.pointee.process.effects.operations > 0 {
      let count = machine.pointee.process.effects.operations + machine.pointee.process.effects.additionalKeys
      let cost = machine.pointee.times.perOperation * Int64(count)
      ready = ready + TimeSpan(nanoseconds: cost)
    }
    persist(slot, at: ready)
    let effects = machine.pointee.process.effectsPointer
    effects.pointee.messages.turnRound()
    while let envelope = effects.pointee.messages.popLast() {
      guard machines.contains(envelope.receiver) else { continue }
      let target = envelope.receiver.slot
      let bytes = MessageSizes.bytes(envelope)
      ready = ready + TimeSpan(nanoseconds: machine.pointee.times.cpu(bytes: bytes))
      let message = SimulatedEvent.deliver(
        consume envelope, bytes: UInt32(truncatingIfNeeded: bytes), incarnation: machines[target].incarnation)
      send(message, slot, to: machines[target].endpoint, bytes, ready: ready)
    }
    effects.pointee.replies.turnRound()
    while var addressed = effects.pointee.replies.popLast() {
      if host.pointee.nic.replyBytes > 0 { admitReply(&addressed, slot) }
      let bytes = MessageSizes.bytes(addressed)
      ready = ready + TimeSpan(nanoseconds: machine.pointee.times.cpu(bytes: bytes))
      let address = addressed.to
      let reply = (consume addressed).reply
      if address == Simulation.moverAddress {
        sendToMover(consume reply, slot, bytes, ready: ready)
        continue
      }
      let target = address.clients
      let message = SimulatedEvent.reply(consume reply, from: machine.pointee.id, to: target)
      send(message, slot, to: clients.endpoints[Int(target)], bytes, ready: ready)
    }
    host.pointee.counters.cpuBusy = host.pointee.counters.cpuBusy + (ready - began)
    host.pointee.cpuFree = ready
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
    } else if !machines[slot].isTurnScheduled {
      // A turn in progress would handle the deadline and set the timer itself.
      serve(slot)
    }
  }
}
