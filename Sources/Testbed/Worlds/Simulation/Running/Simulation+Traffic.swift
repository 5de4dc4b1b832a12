import DequeModule
import Raft
import RaftKeyValue
import RaftNetworkModel
import RaftStorage
import RaftWorkload

/// Message arrival and disk writes.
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
    if machine.pointee.times.hasInstantCPU, !isWeighted, machine.pointee.cpuFree <= now, machine.pointee.inbox.isEmpty,
      !machine.pointee.isTurnScheduled, machines[slot].status == .running, !machines[slot].hasDiskNews
    {
      dispatchArrival(place, slot, waited: .zero, at: machines[slot].clock.local(now))
      endTurn(slot)
      return
    }
    if machine.pointee.inbox.isEmpty { machine.pointee.inboxLoad = 0 }
    guard machine.pointee.inboxLoad < Simulation.inboxLimit else {
      machines[slot].counters.overflowed += count
      if isTracing { traceArrival(place, loss: .inboxFull) }
      _ = queue.remove(place)
      return
    }
    let arrival = Machine.Arrival(
      place: UInt32(truncatingIfNeeded: place), bytes: bytes, since: now, count: UInt32(truncatingIfNeeded: count))
    machine.pointee.inboxLoad += count
    if let oldest = machine.pointee.inbox.first, now - oldest.since > Machine.overtakingDelay,
      setup.server.maximumQueueing != nil, machine.pointee.status == .running, queue.payload(place).pointee.isUrgent
    {
      machine.pointee.insertAheadOfBacklog(arrival)
    } else {
      machine.pointee.inbox.append(arrival)
    }
    if !machine.pointee.isTurnScheduled { serve(slot) }
  }

  /// Delivers a message to the machine's process.
  @inline(__always)
  mutating func dispatchArrival(_ place: Int, _ slot: Int, waited: TimeSpan, at local: Instant) {
    if isTracing { return deliverTraced(place, slot, waited: waited, at: local) }
    deliver(place, slot, waited: waited, at: local)
  }

  @inline(__always)
  mutating func deliver(_ place: Int, _ slot: Int, waited: TimeSpan, at local: Instant) {
    let process = machines[slot].process
    switch queue.remove(place) {
    case .deliver(let envelope, _, _): process.receive(envelope, at: local)
    case .request(let request, _, let from, let bytes, _):
      let address = ClientAddress(clients: from, weight: isWeighted ? Int(bytes) / MessageSizes.bytes(request) : 1)
      if let limit = setup.server.maximumQueueing {
        var delay = waited
        let backlog = machines.host(of: slot).pointee.nic.replyBytes
        if backlog > 0, request.operation.isRead { delay = delay + .nanoseconds(nicTime(slot, bytes: backlog)) }
        if delay > limit { return process.reject(request, from: address, delay: delay, limit: limit) }
      }
      process.receive(request, from: address, at: local)
    case .order(let request, _, _, _): process.receive(request, from: Simulation.moverAddress, at: local)
    case .reply, .answer, .mover, .depart, .tcp, .cpu, .timer, .disk, .clients: break
    }
  }

  /// Turns a read's reply into a rejection if the replies before it need more than twice the bound on queueing. Admission
  /// alone overshoots the bound by the reads of a round trip, which are worth sending.
  @inline(never)
  mutating func admitReply(_ addressed: inout AddressedReply, _ slot: Int) {
    let delay = TimeSpan.nanoseconds(nicTime(slot, bytes: machines.host(of: slot).pointee.nic.replyBytes))
    addressed.rejectIfQueued(for: delay, limit: setup.server.maximumQueueing)
  }

  // MARK: Disks

  /// Gives a server's writes and snapshots to its disk, from `time` on.
  @inline(__always)
  mutating func persist(_ slot: Int, at time: Instant) {
    let effects = machines[slot].process.effectsPointer
    if !effects.pointee.writes.isEmpty || !effects.pointee.frozen.isEmpty || !effects.pointee.snapshots.isEmpty {
      submitWrites(slot)
    }
    machines[slot].disk.finishBackgroundWrite(at: time)
    if machines[slot].disk.hasWork { startDisk(slot, at: time) }
  }

  mutating func submitWrites(_ slot: Int) {
    let machine = machines.pointer(to: slot)
    if machine.pointee.process.isFleet { return encodeObserverSnapshot(slot) }
    for place in machine.pointee.process.server.effects.writes.indices {
      machine.pointee.disk.submit(.write(machine.pointee.process.server.effects.writes[place]))
    }
    for place in machine.pointee.process.server.effects.frozen.indices {
      if let model = groups[machine.pointee.group.slot].snapshots {
        let save = machine.pointee.process.server.effects.frozen[place].modelled(by: model)
        machine.pointee.disk.writeInBackground(save, until: now + machine.pointee.times.disk(bytes: save.content.count))
        continue
      }
      // Encoding takes no simulated time here; the model charges for the write.
      guard let save = try? machine.pointee.process.server.effects.frozen[place].encoded() else {
        machine.pointee.process.server.snapshotGivenUp()
        continue
      }
      machine.pointee.disk.submit(.snapshot(save))
    }
    for place in machine.pointee.process.server.effects.snapshots.indices {
      machine.pointee.disk.submit(.snapshot(machine.pointee.process.server.effects.snapshots[place]))
    }
  }

  /// Starts a durable write when the disk is idle and something waits.
  mutating func startDisk(_ slot: Int, at time: Instant) {
    let machine = machines.pointer(to: slot)
    if machine.pointee.isShared { return startSharedDisk(machine.pointee.host, at: time) }
    guard machine.pointee.disk.hasWork, machine.pointee.disk.isIdle, !machine.pointee.disk.isStalled,
      !machine.pointee.disk.hasFailed
    else { return }
    if machine.pointee.disk.crashPoint == .beforeWrite {
      machine.pointee.isDoomed = true
      return
    }
    let timing = machine.pointee.disk.schedule(
      bytes: machine.pointee.disk.waitingBytes, machine.pointee.times, at: time,
      savedSyncShare: isWeighted ? messageModel[machine.pointee.group].savedSyncShare : 0, &diskRandom)
    let end = machine.pointee.disk.start(timing, at: time)
    if isTracing { traceSyncStart(slot, at: time) }
    if end <= now {
      endDurableWrite(slot)
      // A snapshot may take several durable writes.
      if machine.pointee.disk.hasWork { startDisk(slot, at: time) }
    } else {
      queue.schedule(at: end, .disk(slot, incarnation: machine.pointee.incarnation))
    }
  }

  /// A durable write has ended.
  mutating func completeDisk(_ slot: Int) {
    if machines[slot].isShared { endSharedWrite(slot) } else { endDurableWrite(slot) }
    startDisk(slot, at: now)
    if crashIfDoomed(slot) { return }
    if !machines[slot].isTurnScheduled { serve(slot) }
  }

  @inline(__always)
  mutating func endDurableWrite(_ slot: Int) {
    let machine = machines.pointer(to: slot)
    if isTracing { traceSyncEnd(slot) }
    if machine.pointee.disk.isArmed { return halt(disks.endArmedWrite(of: &machine.pointee, &random, at: now)) }
    machine.pointee.disk.complete(&machine.pointee.durable, &machine.pointee.saved)
    if machine.pointee.disk.contents.gap != nil { halt(DiskHost.gap(on: &machine.pointee, at: now)) }
  }
}
