import Raft
import RaftStorage
import RaftStorageModel

/// What hosts do when a disk fails, and when they start from one. It counts the faults that had an effect.
///
/// A file-backed disk runs the real log under every fault that its files can have. Machines are passed `inout` so that they
/// are not copied.
struct DiskHost {
  typealias Recovered = (state: DurableState, snapshot: SnapshotBytes?, breach: InvariantBreach?)

  private static var durableIsFound: String { "what was durable is found" }

  private(set) var faultCounts = DiskFaultCounts()
  private(set) var storageCounts = StorageCounts()
  var defect: DiskDefect?
  /// For the times of durable writes.
  var syncRandom: RandomSource

  init(seed: UInt64) { syncRandom = RandomSource(seed: seed, stream: 0xD15C) }

  // MARK: Faults

  /// Loses or tears the writes in flight.
  mutating func crash(_ machine: inout Machine, _ random: inout RandomSource, at now: Instant) {
    machine.disk.stopWork(at: now)
    switch machine.disk.crash(&random, &storageCounts) {
    case .lost: faultCounts.lostTails += 1
    case .torn: faultCounts.tornTails += 1
    case nil: break
    }
  }

  mutating func countCrash(at point: DiskCrashPoint) { faultCounts.countCrash(point) }

  /// Flips one bit of the stored data; false if there is none.
  mutating func corrupt(_ machine: inout Machine, _ random: inout RandomSource) -> Bool {
    let isDamaged = machine.disk.files?.flipBit(&random) ?? (machine.disk.contents.damageAnything(&random) != nil)
    if isDamaged { faultCounts.corruptions += 1 }
    return isDamaged
  }

  // MARK: Writing

  /// Ends a durable write.
  @inline(__always)
  mutating func endWrite(of machine: inout Machine, _ random: inout RandomSource, at now: Instant) -> InvariantBreach? {
    if machine.disk.isArmed { return endArmedWrite(of: &machine, &random, at: now) }
    machine.disk.complete(&machine.durable, &machine.saved)
    return machine.disk.contents.gap == nil ? nil : Self.gap(on: &machine, at: now)
  }

  /// The breach by a write that is not contiguous with what the server had stored.
  @inline(never)
  private static func gap(on machine: inout Machine, at now: Instant) -> InvariantBreach? {
    guard let gap = machine.disk.contents.gap else { return nil }
    return InvariantBreach(
      property: "writes follow on each other",
      text: "the stored log of \(machine.id) ends at \(gap.end), and the next write begins at \(gap.write)", at: now)
  }

  /// The end of a durable write on files, or of one for which a fault is armed.
  @inline(never)
  private mutating func endArmedWrite(of machine: inout Machine, _ random: inout RandomSource, at now: Instant)
    -> InvariantBreach?
  {
    if let files = machine.disk.files { return endWrite(on: files, of: &machine, &random, at: now) }
    guard machine.disk.failsNextWrite else {
      machine.disk.complete(&machine.durable, &machine.saved)
      if machine.disk.crashPoint == .afterWrite { machine.isDoomed = true }
      return nil
    }
    faultCounts.writesFailed += 1
    if defect == .ignoresWriteFailures {
      machine.disk.failUnnoticed(&random, &machine.durable, &machine.saved)
    } else {
      machine.disk.fail(&random)
      machine.hasWriteFailure = true
    }
    return nil
  }

  private mutating func endWrite(
    on files: FileDisk, of machine: inout Machine, _ random: inout RandomSource, at now: Instant
  ) -> InvariantBreach? {
    // Writes that were queued when the power failed are lost with the machine.
    if machine.isDoomed { return nil }
    if machine.disk.failsNextWrite { files.armFailure(&random) }
    switch machine.disk.write(on: files, &machine.durable, &machine.saved, &storageCounts) {
    case .durable:
      if let gap = Self.gap(on: &machine, at: now) { return gap }
      if machine.disk.crashPoint == .afterWrite { machine.isDoomed = true }
      return random.nextBool(probability: 0.25) ? look(at: files, of: &machine, &random, at: now) : nil
    case .powerLost:
      machine.isDoomed = true
      return nil
    case .failed(let error):
      machine.disk.hasFailed = true
      guard machine.disk.failsNextWrite else {
        return InvariantBreach(
          property: "a sound disk takes every write", text: "a durable write fails with: \(error)", at: now)
      }
      machine.disk.failsNextWrite = false
      machine.hasWriteFailure = true
      faultCounts.writesFailed += 1
      return look(at: files, of: &machine, &random, at: now)
    }
  }

  /// Checks that everything reported durable would survive a power loss now.
  private mutating func look(
    at files: FileDisk, of machine: inout Machine, _ random: inout RandomSource, at now: Instant
  ) -> InvariantBreach? {
    if files.isFlipped { return nil }
    storageCounts.looks += 1
    guard let loss = machine.disk.look(at: files, &random) else { return nil }
    return InvariantBreach(
      property: Self.durableIsFound, text: "if the power of \(machine.id) failed, \(loss)", at: now)
  }

  // MARK: Starting

  /// Reads what a server starts from; throws if the disk is unusable.
  mutating func recover(_ machine: inout Machine, _ random: inout RandomSource, at now: Instant) throws(MachineFailure)
    -> Recovered
  {
    if let files = machine.disk.files { return try recover(&machine, from: files, &random, at: now) }
    if machine.disk.failsNextRead {
      machine.disk.failsNextRead = false
      faultCounts.unreadableStarts += 1
      throw .diskUnreadable
    }
    if machine.disk.hasFailed { throw .durableWriteFailed }
    do throws(StorageOpenError) {
      if try readRecords(of: &machine) { faultCounts.tornRecordsDiscarded += 1 }
    } catch {
      throw recordRefusal(error)
    }
    return (machine.disk.state, machine.disk.snapshotContent, nil)
  }

  private mutating func recover(
    _ machine: inout Machine, from files: FileDisk, _ random: inout RandomSource, at now: Instant
  ) throws(MachineFailure) -> Recovered {
    if machine.disk.hasFailed { throw .durableWriteFailed }
    files.base.isUnreadable = exchange(&machine.disk.failsNextRead, with: false)
    let (recovered, loss): (RecoveredStorage, String?)
    do throws(StorageError) {
      (recovered, loss) = try machine.disk.start(from: files, &random, &storageCounts)
    } catch {
      guard case .refused(let refusal) = error else {
        faultCounts.unreadableStarts += 1
        throw .diskUnreadable
      }
      throw recordRefusal(refusal)
    }
    if recovered.discarded != nil { faultCounts.tornRecordsDiscarded += 1 }
    let breach = loss.map { [id = machine.id] in
      InvariantBreach(property: Self.durableIsFound, text: "on \(id) \($0)", at: now)
    }
    return (recovered.state, recovered.snapshot, breach)
  }

  /// Validates the disk's identity and contents; returns whether a torn record was discarded.
  private func readRecords(of machine: inout Machine) throws(StorageOpenError) -> Bool {
    if defect == .reusesIdentity, machine.disk.contents.identity == nil {
      machine.disk.contents = DiskContents(DurableState(bootstrap: machine.bootstrap), identity: machine.identity)
    }
    try StorageIdentity.recover(expected: machine.identity, found: machine.disk.contents.identity)
    if defect == .dropsDamage { machine.disk.contents.dropDamage(bootstrap: machine.bootstrap) }
    if defect == .ignoresChecksums { machine.disk.contents.believeDamage() }
    return try machine.disk.contents.recover()
  }

  /// Counts the reason for a failed start, and converts it to a machine failure.
  private mutating func recordRefusal(_ refusal: StorageOpenError) -> MachineFailure {
    switch refusal {
    case .identityMissing: faultCounts.wipedStartsRefused += 1
    case .recordDamaged, .fileDamaged: faultCounts.corruptionsDetected += 1
    case .identityMismatch, .alreadySetUp, .foreignDirectory, .rejected: break
    }
    return .storage(refusal)
  }
}
