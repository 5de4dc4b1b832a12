import Raft
import RaftKeyValue
import RaftStorage
import RaftStorageModel

/// File-backed disks: the real log under every fault that its files can have.
extension Simulation {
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

  /// The end of a durable write on files.
  @inline(never)
  mutating func endWrite(on files: FileDisk, _ slot: Int) {
    let machine = machines + slot
    // Writes that were queued when the power failed are lost with the machine.
    if machine.pointee.isDoomed { return }
    if machine.pointee.disk.failsNextWrite { files.armFailure(&random) }
    switch machine.pointee.disk.write(on: files, &machine.pointee.durable, &machine.pointee.saved, &storageCounts) {
    case .durable:
      if machine.pointee.disk.contents.gap != nil { reportGap(slot) }
      if machine.pointee.disk.crashPoint == .afterWrite { machine.pointee.isDoomed = true }
      if random.nextBool(probability: 0.25) { look(at: files, slot) }
    case .powerLost: machine.pointee.isDoomed = true
    case .failed(let error):
      machine.pointee.disk.hasFailed = true
      guard machine.pointee.disk.failsNextWrite else {
        return haltOverStorage(slot, "a sound disk takes every write", "a durable write fails with: \(error)")
      }
      machine.pointee.disk.failsNextWrite = false
      machine.pointee.hasWriteFailure = true
      diskFaultCounts.writesFailed += 1
      look(at: files, slot)
    }
  }

  /// Checks that everything reported durable would survive a power loss now.
  private mutating func look(at files: FileDisk, _ slot: Int) {
    if files.isFlipped { return }
    storageCounts.looks += 1
    if let breach = machines[slot].disk.look(at: files, &random) {
      haltOverStorage(slot, Simulation.durableIsFound, "if the power of \(machines[slot].id) failed, \(breach)")
    }
  }

  /// Starts a server from a machine's files; throws if that is not possible.
  mutating func recover(_ slot: Int, from files: FileDisk, at local: Instant) throws(MachineFailure) -> Server {
    let machine = machines + slot
    if machine.pointee.disk.hasFailed { throw .durableWriteFailed }
    files.base.isUnreadable = machine.pointee.disk.failsNextRead
    machine.pointee.disk.failsNextRead = false
    let (recovered, breach): (RecoveredStorage, String?)
    do throws(StorageError) {
      (recovered, breach) = try machine.pointee.disk.start(from: files, &random, &storageCounts)
    } catch {
      guard case .refused(let refusal) = error else {
        diskFaultCounts.unreadableStarts += 1
        throw .diskUnreadable
      }
      throw recordRefusal(refusal)
    }
    if let breach { haltOverStorage(slot, Simulation.durableIsFound, "on \(machine.pointee.id) \(breach)") }
    if recovered.discarded != nil { diskFaultCounts.tornRecordsDiscarded += 1 }
    return try startServer(slot, recovered.state, recovered.snapshot, at: local)
  }

  private static var durableIsFound: String { "what was durable is found" }

  private mutating func haltOverStorage(_ slot: Int, _ property: String, _ text: String) {
    if violation == nil { halt(InvariantBreach(property: property, text: text, at: now)) }
  }
}
