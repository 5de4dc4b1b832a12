import Raft
import RaftKeyValue
import RaftNetworkModel
import RaftStorage
import RaftStorageModel

/// Durable writes, disk faults, and starts from a disk; see ``DiskHost``.
extension Simulation {
  /// How often faults of disks had an effect.
  package var diskFaultCounts: DiskFaultCounts { disks.faultCounts }
  /// The counters of the logs on file-backed disks.
  package var storageCounts: StorageCounts { disks.storageCounts }
  /// A mutant of the hosts' handling of record-based disks, used only to test the checkers.
  package var diskDefect: DiskDefect? {
    get { disks.defect }
    set { disks.defect = newValue }
  }

  /// Makes every durable write take this much longer.
  package mutating func slowDisk(_ node: NodeID, by delay: TimeSpan) { machines[node.slot].disk.extraDelay = delay }

  /// Stops or resumes the disk's durable writes.
  package mutating func stallDisk(_ node: NodeID, _ isStalled: Bool) {
    machines[node.slot].disk.isStalled = isStalled
    guard !isStalled, machines[node.slot].isUp else { return }
    startDisk(node.slot, at: now)
    crashIfDoomed(node.slot)
  }

  /// Fills a disk up to its reserve, or frees space again. Writes still succeed, and the server is notified as by a
  /// real log.
  package mutating func fillDisk(_ node: NodeID, _ isNearlyFull: Bool) {
    guard machines[node.slot].disk.isNearlyFull != isNearlyFull else { return }
    machines[node.slot].disk.isNearlyFull = isNearlyFull
    guard machines[node.slot].status == .running else { return }
    reportFreeSpace(node.slot)
    endTurn(node.slot)
  }

  /// Tells a server whether its disk has free space; a paused machine learns it on resuming.
  mutating func reportFreeSpace(_ slot: Int) {
    let machine = machines.pointer(to: slot)
    machine.pointee.process.server.setStorageNearlyFull(
      machine.pointee.disk.isNearlyFull, at: machine.pointee.clock.local(now))
  }

  /// Decides what the next crash does to writes in flight.
  package mutating func setDiskTail(_ node: NodeID, _ tail: DiskTail) { machines[node.slot].disk.nextTail = tail }

  /// Makes the next start find the disk unreadable.
  package mutating func failNextRead(_ node: NodeID) { machines[node.slot].disk.failsNextRead = true }

  /// Makes the durable write that ends next fail: a random prefix of its records is on the medium, and the machine fails
  /// permanently.
  package mutating func failNextWrite(_ node: NodeID) { machines[node.slot].disk.failsNextWrite = true }

  /// Flips one bit of the stored data, which the next start detects unless it is overwritten first; false if the disk
  /// is empty.
  @discardableResult
  package mutating func corruptDisk(_ node: NodeID) -> Bool {
    node.slot < machineCount && disks.corrupt(&machines[node.slot], &random)
  }

  /// Erases the disk of a machine that is down, including its identity: the machine never starts again, and one with
  /// another node ID may replace it. False if the machine is not down.
  @discardableResult
  package mutating func wipeDisk(_ node: NodeID) -> Bool {
    let slot = node.slot
    guard slot < machineCount, machines[slot].status == .down else { return false }
    machines[slot].disk.wipe()
    return true
  }

  /// Arms a crash for the next time that a durable write reaches this point; cleared if the machine goes down first.
  /// False if the machine is not up.
  @discardableResult
  package mutating func crashAtNextDiskWrite(_ node: NodeID, _ point: DiskCrashPoint) -> Bool {
    let slot = node.slot
    guard slot < machineCount, machines[slot].isUp else { return false }
    machines[slot].disk.crashPoint = point
    return true
  }

  /// Repairs a disk, and clears the faults that have not fired yet.
  package mutating func repairDisk(_ node: NodeID) {
    machines[node.slot].disk.extraDelay = .zero
    machines[node.slot].disk.failsNextWrite = false
    machines[node.slot].disk.failsNextRead = false
    machines[node.slot].disk.crashPoint = nil
    machines[node.slot].disk.files?.disarm()
    stallDisk(node, false)
    fillDisk(node, false)
  }

  /// Arms a power loss in a file operation of a machine's disk, counted from the next one; cleared if the machine goes
  /// down first. False if the machine is not up, or its disk is not file-backed.
  @discardableResult
  package mutating func crashInsideDiskWrite(_ node: NodeID, operation: Int) -> Bool {
    let slot = node.slot
    guard slot < machineCount, machines[slot].isUp, let files = machines[slot].disk.files else { return false }
    files.base.powerFailsAt = files.base.operations + operation
    return true
  }

  /// Whether a bit of a file-backed disk has flipped since the last start. If it is in unused space the next start
  /// recovers normally; otherwise that start fails.
  package func hasFlippedBit(_ node: NodeID) -> Bool { machines[node.slot].disk.files?.isFlipped ?? false }

  /// Clears a machine's crash point if it has not fired.
  package mutating func forgetCrashPoint(_ node: NodeID) {
    machines[node.slot].disk.crashPoint = nil
    machines[node.slot].disk.files?.base.powerFailsAt = nil
  }

  /// Whether the next durable write of a node's disk fails.
  package func isArmedToFail(_ node: NodeID) -> Bool { machines[node.slot].disk.failsNextWrite }

  /// Whether a node's disk holds corrupted data.
  package func isDamaged(_ node: NodeID) -> Bool { machines[node.slot].disk.contents.isDamaged }

  /// Whether a durable write of a node's disk has failed: nothing on it can be relied on.
  package func hasFailedWrite(_ node: NodeID) -> Bool { machines[node.slot].disk.hasFailed }

  /// Why a machine failed; nil unless its status is ``MachineStatus/failed``.
  package func failure(_ node: NodeID) -> MachineFailure? { machines[node.slot].failure }

  // MARK: Writing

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

  private mutating func submitWrites(_ slot: Int) {
    let (machine, effects) = (machines.pointer(to: slot), machines[slot].process.effectsPointer)
    if machine.pointee.process.isFleet { return encodeObserverSnapshot(slot) }
    for place in effects.pointee.writes.indices { machine.pointee.disk.submit(.write(effects.pointee.writes[place])) }
    for place in effects.pointee.frozen.indices {
      if let model = groups[machine.pointee.group.slot].snapshots {
        let save = effects.pointee.frozen[place].modelled(by: model)
        machine.pointee.disk.writeInBackground(save, until: now + machine.pointee.times.disk(bytes: save.content.count))
      } else if let save = try? effects.pointee.frozen[place].encoded() {
        // Encoding takes no simulated time here; the model charges for the write.
        machine.pointee.disk.submit(.snapshot(save))
      } else {
        machine.pointee.process.server.snapshotGivenUp()
      }
    }
    for place in effects.pointee.snapshots.indices {
      machine.pointee.disk.submit(.snapshot(effects.pointee.snapshots[place]))
    }
  }

  /// Starts a durable write when the disk is idle and something waits.
  private mutating func startDisk(_ slot: Int, at time: Instant) {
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
      savedSyncShare: isWeighted ? messageModel[machine.pointee.group].savedSyncShare : 0, &disks.syncRandom)
    let end = machine.pointee.disk.start(timing, at: time)
    if isTracing { tracer?.recordSyncStart(of: slot, at: time) }
    if end <= now {
      endDurableWrite(slot)
      // A snapshot may take several durable writes.
      if machine.pointee.disk.hasWork { startDisk(slot, at: time) }
    } else {
      queue.schedule(at: end, .disk(slot, incarnation: machine.pointee.incarnation))
    }
  }

  /// Makes the queued writes of all replicas of a shared machine durable with one fsync. The host's disk always takes part, so it
  /// records the busy time.
  @inline(never)
  private mutating func startSharedDisk(_ host: Int, at time: Instant) {
    let machine = machines.pointer(to: host)
    guard machine.pointee.disk.isIdle, !machine.pointee.disk.isStalled else { return }
    var (bytes, hasWork, idleShare) = (0, false, 1.0)
    for slot in machine.pointee.replicas {
      bytes += machines[slot].disk.waitingBytes
      hasWork = hasWork || machines[slot].disk.hasWork
      if isWeighted { idleShare *= 1 - messageModel[machines[slot].group].savedSyncShare }
    }
    guard hasWork else { return }
    var end = time
    let timing = machine.pointee.disk.schedule(
      bytes: bytes, machine.pointee.times, at: time, savedSyncShare: 1 - idleShare, &disks.syncRandom)
    for slot in machine.pointee.replicas where slot == host || machines[slot].disk.hasWork {
      end = max(end, machines[slot].disk.start(timing, at: time))
      if isTracing { tracer?.recordSyncStart(of: slot, at: time) }
    }
    queue.schedule(at: end, .disk(host, incarnation: machine.pointee.incarnation))
  }

  /// A durable write has ended.
  mutating func completeDisk(_ slot: Int) {
    if machines[slot].isShared {
      for replica in machines[slot].replicas where !machines[replica].disk.isIdle { endDurableWrite(replica) }
    } else {
      endDurableWrite(slot)
    }
    startDisk(slot, at: now)
    if crashIfDoomed(slot) { return }
    if !machines[slot].cpu.isInTurn { serve(slot) }
  }

  @inline(__always)
  private mutating func endDurableWrite(_ slot: Int) {
    if isTracing { tracer?.recordSyncEnd(of: slot, at: now) }
    if let breach = disks.endWrite(of: &machines[slot], &random, at: now) { halt(breach) }
  }

  /// Crashes a machine if it has reached its crash point, and returns whether it did.
  @inline(__always)
  @discardableResult
  mutating func crashIfDoomed(_ slot: Int) -> Bool {
    guard machines[slot].isDoomed else { return false }
    crashAtPoint(slot)
    return true
  }

  @inline(never)
  private mutating func crashAtPoint(_ slot: Int) {
    if let point = machines[slot].disk.crashPoint { disks.countCrash(at: point) }
    crash(machines[slot].id)
  }

  /// Ends the turn in which a durable write was reported to the server, and crashes before any message is sent.
  @inline(never)
  mutating func crashBeforeMessages(_ slot: Int) {
    let machine = machines.pointer(to: slot)
    machine.pointee.process.server.endTurn(at: machine.pointee.clock.local(now))
    submitWrites(slot)
    machine.pointee.process.server.effects.removeAll()
    crashAtPoint(slot)
  }

  // MARK: Starting

  /// How long a member that is down would take to load its snapshot and its log. The disk reads ahead of the CPU, unless the
  /// files are still `isCached`. Applying the log comes after that, in the server's turns.
  package func loadTime(of node: NodeID, isCached: Bool) -> TimeSpan {
    let machine = machines.pointer(to: node.slot)
    let (model, contents) = (machine.pointee.model, machine.pointee.disk.contents)
    // A start that will fail does so immediately.
    guard model.loadPerKey + model.loadPerKibibyte > .zero, !machine.pointee.disk.failsNextRead, !contents.isDamaged
    else { return .zero }
    var bytes = Double(machine.pointee.disk.snapshotContent?.count ?? 0)
    // A modelled snapshot has only a size.
    let keysPerByte = Double(store(of: node).keyCount) / Double(store(of: node).estimatedSnapshotBytes)
    var items = bytes * keysPerByte + Double(contents.entries.count)
    bytes += Double(contents.entries[...].cost)
    if let snapshots = groups[machine.pointee.group.slot].snapshots, contents.base <= snapshots.skipIndex {
      (items, bytes) = (items + snapshots.skippedTail.entries, bytes + Double(snapshots.skippedTail.bytes))
    }
    let seconds = items * model.loadPerKey.seconds + bytes / 1_024 * model.loadPerKibibyte.seconds
    // Longer than any run.
    let cpu = TimeSpan(seconds: min(seconds, 1e9))
    return isCached ? cpu : max(cpu, machine.pointee.times.transfer(bytes: Int(bytes)))
  }

  /// Starts a server from a machine's disk; throws if that is not possible.
  mutating func recover(_ slot: Int, at local: Instant) throws(MachineFailure) -> ReplicaServer<Store> {
    let (state, snapshot, breach) = try disks.recover(&machines[slot], &random, at: now)
    halt(breach)
    do throws(ServerStartError) {
      return try makeServer(
        machines[slot].id, of: machines[slot].group, at: machines[slot].site, on: machines[slot].model, state,
        snapshot: snapshot, incarnation: machines[slot].incarnation, now: local)
    } catch {
      throw .server(error)
    }
  }
}
