import Raft
import RaftKeyValue
import RaftStorage
import RaftStorageModel

/// Disk faults, and how machines handle them.
extension Simulation {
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
    let machine = machines + slot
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
    let slot = node.slot
    guard slot < machineCount else { return false }
    let isDamaged =
      machines[slot].disk.files?.flipBit(&random)
      ?? (machines[slot].disk.contents.damageAnything(&random) != nil)
    guard isDamaged else { return false }
    diskFaultCounts.corruptions += 1
    return true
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

  /// The end of a durable write for which a fault is armed.
  @inline(never)
  mutating func endArmedWrite(_ slot: Int) {
    let machine = machines + slot
    if let files = machine.pointee.disk.files { return endWrite(on: files, slot) }
    if machine.pointee.disk.failsNextWrite {
      diskFaultCounts.writesFailed += 1
      if diskDefect == .ignoresWriteFailures {
        machine.pointee.disk.failUnnoticed(&random, &machine.pointee.durable, &machine.pointee.saved)
      } else {
        machine.pointee.disk.fail(&random)
        machine.pointee.hasWriteFailure = true
      }
      return
    }
    machine.pointee.disk.complete(&machine.pointee.durable, &machine.pointee.saved)
    if machine.pointee.disk.crashPoint == .afterWrite { machine.pointee.isDoomed = true }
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
    if let point = machines[slot].disk.crashPoint { diskFaultCounts.countCrash(point) }
    crash(machines[slot].id)
  }

  /// Ends the turn in which a durable write was reported to the server, and crashes before any message is sent.
  @inline(never)
  mutating func crashBeforeMessages(_ slot: Int) {
    let machine = machines + slot
    machine.pointee.process.server.endTurn(at: machine.pointee.clock.local(now))
    submitWrites(slot)
    machine.pointee.process.server.effects.removeAll()
    crashAtPoint(slot)
  }

  // MARK: Starting

  /// Starts a server from a machine's disk; throws if that is not possible.
  mutating func recover(_ slot: Int, at local: Instant) throws(MachineFailure) -> Server {
    let machine = machines + slot
    if let files = machine.pointee.disk.files { return try recover(slot, from: files, at: local) }
    if machine.pointee.disk.failsNextRead {
      machine.pointee.disk.failsNextRead = false
      diskFaultCounts.unreadableStarts += 1
      throw .diskUnreadable
    }
    if machine.pointee.disk.hasFailed { throw .durableWriteFailed }
    do throws(StorageOpenError) {
      if try readStorage(slot) { diskFaultCounts.tornRecordsDiscarded += 1 }
    } catch {
      throw recordRefusal(error)
    }
    return try startServer(
      slot, machine.pointee.disk.state, machine.pointee.disk.snapshotContent, at: local)
  }

  /// Counts the reason for a failed start, and converts it to a machine failure.
  mutating func recordRefusal(_ refusal: StorageOpenError) -> MachineFailure {
    switch refusal {
    case .identityMissing: diskFaultCounts.wipedStartsRefused += 1
    case .recordDamaged, .fileDamaged: diskFaultCounts.corruptionsDetected += 1
    case .identityMismatch, .alreadySetUp, .foreignDirectory, .rejected: break
    }
    return .storage(refusal)
  }

  /// Starts a server from the state that was recovered from a machine's disk.
  func startServer(
    _ slot: Int, _ state: DurableState, _ snapshot: SnapshotBytes?, at local: Instant
  ) throws(MachineFailure) -> Server {
    do throws(ServerStartError) {
      return try makeServer(
        machines[slot].id, of: machines[slot].group, at: machines[slot].site, on: machines[slot].model, state,
        snapshot: snapshot,
        incarnation: machines[slot].incarnation,
        now: local)
    } catch {
      throw .server(error)
    }
  }

  /// Validates the disk's identity and contents; returns whether a torn record was discarded.
  private mutating func readStorage(_ slot: Int) throws(StorageOpenError) -> Bool {
    let machine = machines + slot
    if diskDefect == .reusesIdentity, machine.pointee.disk.contents.identity == nil {
      machine.pointee.disk.contents = DiskContents(
        DurableState(bootstrap: machine.pointee.bootstrap), identity: machine.pointee.identity)
    }
    try StorageIdentity.recover(expected: machine.pointee.identity, found: machine.pointee.disk.contents.identity)
    if diskDefect == .dropsDamage { machine.pointee.disk.contents.dropDamage(bootstrap: machine.pointee.bootstrap) }
    if diskDefect == .ignoresChecksums { machine.pointee.disk.contents.believeDamage() }
    return try machine.pointee.disk.contents.recover()
  }
}
