import Raft
import RaftKeyValue
import RaftStorage
import RaftStorageModel
import RaftWorkload
import Testing

@testable import RaftSimulation

/// The real log under simulated servers, with small segments and frequent snapshots so that files are created and
/// deleted.
@Suite("File-backed disks") struct FileDiskTests {
  static func settings(spares: Int, sectors: Int) -> StorageSettings {
    var settings = StorageSettings()
    settings.segmentBytes = sectors * 512
    settings.reserveBytes = 0
    settings.spareSegments = spares
    return settings
  }

  static func group(seed: UInt64 = 1, spares: Int = 1, sectors: Int = 4, stop: TimeSpan = .seconds(6)) throws
    -> Simulation
  {
    var server = ServerSettings()
    server.snapshotEvery = 10
    server.keepEntries = 3
    return try makeBusyGroup(
      seed: seed, stop: stop, server: server, storage: settings(spares: spares, sectors: sectors))
  }

  @Test("Without faults, file-backed and record-backed disks give the same run")
  func sameRun() throws {
    var files = try Self.group()
    var server = ServerSettings()
    server.snapshotEvery = 10
    server.keepEntries = 3
    var records = try makeBusyGroup(stop: .seconds(6), server: server)
    files.drain()
    records.drain()
    #expect(files.fingerprint == records.fingerprint && files.eventCount == records.eventCount)
    let counts = files.storageCounts
    #expect(counts.segmentsStarted > 10 && counts.segmentsRetired > 10 && counts.snapshotsPlaced > 5)
    #expect(counts.looks > 10)
    for number in 0..<3 as Range<UInt32> {
      let (one, other) = (files.contents(NodeID(number)), records.contents(NodeID(number)))
      #expect(one.state == other.state && one.snapshot == other.snapshot)
    }
  }

  @Test("A snapshot of several chunks takes several durable writes, interleaved with log writes")
  func largeSnapshots() throws {
    let identity = StorageIdentity(cluster: ClusterID(high: 1, low: 2), node: NodeID(0), incarnation: 1)
    let bootstrap = Configuration(voters: [NodeID(0)])
    var settings = Self.settings(spares: 1, sectors: 4)
    settings.snapshotChunkBytes = 1_024
    let disk = try FileDisk(identity, bootstrap: bootstrap, settings: settings, defect: nil)
    var (contents, counts) = (DiskContents(DurableState(bootstrap: bootstrap), identity: identity), StorageCounts())
    var random = RandomSource(seed: 1)
    func write(_ index: UInt64) -> SimulatedDisk.Request {
      .write(
        Write(
          sequence: WriteSequence(index), hardState: nil, firstIndex: LogIndex(index),
          entries: [Entry(term: Term(1), payload: .command([UInt8(index)]))]))
    }
    let save = SnapshotSave(
      description: SnapshotDescription(
        last: LogPosition(index: LogIndex(2), term: Term(1)), configuration: bootstrap),
      bytes: [UInt8](repeating: 7, count: 150_000), replacesLog: false)
    // Three chunks; the snapshot takes effect with the last one.
    var bases: [LogIndex] = []
    for requests in [[write(1), write(2), write(3), .snapshot(save)], [write(4)], []] as [ContiguousArray] {
      _ = try disk.write(requests, &contents, &counts)
      bases.append(contents.base)
      let found = try disk.afterPowerLoss(.none, &random)
      #expect(contents.equals(found))
    }
    #expect(bases == [.zero, .zero, LogIndex(2)])
    #expect(contents.entries.count == 2 && !disk.isStaging && counts.snapshotsContinued == 2)
  }

  @Test("A zero-latency disk finishes a snapshot without further writes")
  func instantDisks() throws {
    var server = ServerSettings()
    server.snapshotEvery = 10
    var settings = Self.settings(spares: 1, sectors: 4)
    settings.snapshotChunkBytes = 1_024
    var simulation = try makeGroup(server: server, storage: settings)
    guard simulation.electLeader() != nil else { throw NobodyLeads() }
    try simulation.addClients(
      makeClients(
        servers: [NodeID(0), NodeID(1), NodeID(2)], arrival: .closed(clients: 1, think: .zero), keys: 20, value: 10_000,
        stop: .seconds(5)))
    simulation.run(until: simulation.now + .seconds(6))
    simulation.drain()
    let (counts, violation, agree) = (simulation.storageCounts, simulation.violation, simulation.replicasAgree())
    #expect(counts.snapshotsContinued > 5 && counts.snapshotsPlaced > 5 && violation == nil && agree)
    // Nothing is left half done, although the writes have stopped.
    for slot in 0..<3 {
      let isStaging = simulation.machines[slot].disk.hasWork
      #expect(!isStaging)
    }
  }

  @Test("Power loss may occur in every file operation", arguments: 0...2)
  func everyOperation(spares: Int) throws {
    var seen: Set<FileOperation> = []
    for operation in 0..<40 {
      var simulation = try Self.group(spares: spares)
      let node = simulation.follower
      let armed = simulation.crashInsideDiskWrite(node, operation: operation)
      simulation.run(until: simulation.now + .seconds(4))
      let (status, crashes) = (simulation.status(node), simulation.storageCounts.crashes)
      #expect(armed && status == .down && crashes.values.reduce(0, +) == 1)
      seen.formUnion(crashes.keys)
      let restarted = simulation.restart(node)
      simulation.run(until: simulation.now + .seconds(2))
      simulation.drain()
      let (running, violation, agree) = (simulation.status(node), simulation.violation, simulation.replicasAgree())
      #expect(restarted && running == .running && violation == nil && agree, "\(operation): \(violation as Any)")
    }
    #expect(seen.isSuperset(of: [.create, .write, .synchronize, .rename, .synchronizeDirectory]))
    // Every new segment is preallocated, and old ones are removed unless they are recycled.
    if spares == 0 { #expect(seen == Set(FileOperation.allCases)) }
  }

  @Test("A crash point is disarmed when the machine goes down or it is cancelled")
  func forgotten() throws {
    var simulation = try Self.group()
    let node = simulation.follower
    simulation.crashInsideDiskWrite(node, operation: 30)
    simulation.crash(node)
    let whileDown = simulation.crashInsideDiskWrite(node, operation: 0)
    simulation.restart(node)
    simulation.crashInsideDiskWrite(node, operation: 30)
    simulation.forgetCrashPoint(node)
    simulation.drain()
    let (status, crashes, agree) = (
      simulation.status(node), simulation.storageCounts.crashes, simulation.replicasAgree()
    )
    #expect(!whileDown && status == .running && crashes.isEmpty && agree)
    var records = try makeBusyGroup()
    let ofRecords = records.crashInsideDiskWrite(NodeID(0), operation: 0)
    #expect(!ofRecords)
  }

  @Test("A flipped bit in a file is detected, unless it is in unused space")
  func flippedBits() throws {
    var (refused, harmless) = (0, 0)
    for seed in 1...40 as ClosedRange<UInt64> {
      var simulation = try Self.group(seed: seed, sectors: 40, stop: .seconds(2))
      let node = simulation.follower
      let flipped = simulation.corruptDisk(node)
      let isFlipped = simulation.hasFlippedBit(node)
      simulation.crash(node)
      let started = simulation.restart(node)
      simulation.drain()
      #expect(flipped && isFlipped && simulation.violation == nil)
      if started {
        harmless += 1
        let (isStillFlipped, count) = (simulation.hasFlippedBit(node), simulation.storageCounts.flipsWithoutHarm)
        #expect(!isStillFlipped && count == 1)
      } else {
        refused += 1
        guard case .storage(.fileDamaged)? = simulation.failure(node) else {
          return #expect(Bool(false), "\(seed): \(simulation.failure(node) as Any)")
        }
      }
    }
    #expect(refused > 10 && harmless > 0, "\(refused) \(harmless)")
  }

  @Test("A failed write or a full disk stops the machine, and durable data survives")
  func failures() throws {
    for seed in 1...12 as ClosedRange<UInt64> {
      // Without a spare segment, a full disk is detected immediately.
      var simulation = try Self.group(seed: seed, spares: 0)
      let node = simulation.follower
      simulation.failNextWrite(node)
      simulation.run(until: simulation.now + .seconds(3))
      let (status, failure, violation) = (
        simulation.status(node), simulation.failure(node), simulation.violation
      )
      #expect(status == .failed && failure == .durableWriteFailed && violation == nil, "\(seed)")
      let counts = (simulation.diskFaultCounts.writesFailed, simulation.storageCounts.looks)
      #expect(counts.0 == 1 && counts.1 > 0)
    }
  }

  @Test("A wiped disk has no identity, and an unreadable one is named")
  func refusals() throws {
    var simulation = try Self.group()
    let (wiped, unreadable) = (simulation.follower, NodeID(2))
    simulation.crash(wiped)
    simulation.wipeDisk(wiped)
    let returned = simulation.restart(wiped)
    guard !returned, case .storage(.identityMissing)? = simulation.failure(wiped) else {
      return #expect(Bool(false), "\(simulation.failure(wiped) as Any)")
    }
    simulation.crash(unreadable)
    simulation.failNextRead(unreadable)
    let restarted = simulation.restart(unreadable)
    #expect(!restarted && simulation.failure(unreadable) == .diskUnreadable)
    let counts = simulation.diskFaultCounts
    #expect(counts.wipedStartsRefused == 1 && counts.unreadableStarts == 1)
  }
}
