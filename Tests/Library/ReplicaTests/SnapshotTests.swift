import Foundation
import Raft
import RaftStorage
import Testing

@testable import RaftKeyValue
@testable import RaftReplica

@Suite("Snapshots through the server") struct ServerSnapshotTests {
  func settings(in kind: TableKind = .memory) -> ServerSettings {
    var settings = ServerSettings()
    settings.state.tables = kind.source
    settings.snapshotEvery = 20
    settings.keepEntries = 4
    return settings
  }

  func put(_ number: UInt64) -> RaftKeyValue.Operation { .put(Key("k\(number % 7)"), Array("\(number)".utf8)) }

  @Test(arguments: TableKind.available) func aServerCompactsItsLogAndKeepsATail(in kind: TableKind) throws {
    var group = try ServerGroup(settings: settings(), in: kind)
    group.elect(0)
    for number in 1...100 as ClosedRange<UInt64> {
      group.ask(0, put(number), sequence: number)
      group.deliver()
    }
    let node = group.servers[0].node
    #expect(node.snapshot.last.index > LogIndex(60))
    #expect(node.firstIndex == LogIndex(node.snapshot.last.index.rawValue - 3))
  }

  @Test func theLogIsRetainedForALiveLaggingFollowerUpToALimit() throws {
    for isBounded in [false, true] {
      var settings = settings()
      if isBounded { settings.maximumRetainedBytes = 100 }
      var group = try ServerGroup(settings: settings)
      group.elect(0)
      group.silent = [2]
      for number in 1...100 as ClosedRange<UInt64> {
        group.ask(0, put(number), sequence: number)
        group.deliver()
      }
      let node = group.servers[0].node
      #expect(node.snapshot.last.index > LogIndex(60))
      let usual = LogIndex(node.snapshot.last.index.rawValue - 3)
      #expect(node.firstIndex == (isBounded ? usual : node.matchIndex(of: NodeID(2)).next))
    }
  }

  @Test(arguments: TableKind.available)
  func aLaggingFollowerInstallsASnapshotAndContinuesFromIt(in kind: TableKind) throws {
    var group = try ServerGroup(settings: settings(), in: kind)
    group.elect(0)
    group.silent = [2]
    for number in 1...100 as ClosedRange<UInt64> {
      group.ask(0, put(number), sequence: number)
      group.deliver()
    }
    #expect(group.servers[2].store.keyCount == 0)
    group.silent = []
    for _ in 0..<20 { group.advance(0, by: .milliseconds(200)) }
    #expect(group.servers[2].node.snapshot.last.index >= LogIndex(60))
    #expect(group.servers[2].store.digest == group.servers[0].store.digest)
    // The snapshot included the session: a retry of the last command is not executed again.
    group.elect(2)
    group.ask(2, put(100), sequence: 100)
    group.deliver()
    #expect(group.outcomes(100).last == .done(.stored))
    #expect(group.servers[2].store.digest == group.servers[0].store.digest)
  }

  @Test func aNearlyFullDiskTriggersCompaction() throws {
    var settings = settings()
    settings.snapshotEvery = 1_000_000
    var group = try ServerGroup(settings: settings)
    group.elect(0)
    for number in 1...30 as ClosedRange<UInt64> {
      group.ask(0, put(number), sequence: number)
      group.deliver()
    }
    #expect(group.servers[0].node.snapshot.last.index == .zero)
    group.servers[0].setStorageNearlyFull(true, at: group.now)
    group.settle(0)
    #expect(group.servers[0].node.snapshot.last.index > LogIndex(29))
  }

  @Test func fewLargeCommandsTriggerCompactionAsManySmallOnesDo() throws {
    var settings = settings()
    (settings.snapshotEvery, settings.keepEntries) = (1_000_000, 1_000)
    (settings.snapshotAfterBytes, settings.keepBytes) = (100_000, 30_000)
    var group = try ServerGroup(settings: settings)
    group.elect(0)
    var snapshots: Set<LogIndex> = []
    for number in 1...100 as ClosedRange<UInt64> {
      // Always the same keys: the state stays at 70,000 bytes.
      group.ask(0, .put(Key("k\(number % 7)"), [UInt8](repeating: 1, count: 10_000)), sequence: number)
      group.deliver()
      snapshots.insert(group.servers[0].node.snapshot.last.index)
      let held = group.servers[0].node.lastPosition.index.rawValue - group.servers[0].node.firstIndex.rawValue + 1
      #expect(held <= 13)
    }
    #expect((9...11).contains(snapshots.count))
    // A larger state is snapshotted only when the log has grown to the size of the state.
    snapshots = []
    for number in 101...400 as ClosedRange<UInt64> {
      group.ask(0, .put(Key("k\(number % 50)"), [UInt8](repeating: 1, count: 10_000)), sequence: number)
      group.deliver()
      snapshots.insert(group.servers[0].node.snapshot.last.index)
    }
    #expect((6...9).contains(snapshots.count))
  }

  /// A group whose leader holds a large snapshot in a file, and whose third server lacks all of it.
  private func groupWithFiles(in path: String) throws -> ServerGroup {
    var settings = settings()
    settings.snapshotDirectory = SnapshotDirectory(try DiskFiles(directory: path), mostInMemory: 10_000)
    settings.maximumRetainedBytes = 0
    var group = try ServerGroup(settings: settings)
    group.elect(0)
    group.silent = [2]
    for number in 1...100 as ClosedRange<UInt64> {
      group.ask(0, .put(Key("k\(number)"), [UInt8](repeating: UInt8(number), count: 5_000)), sequence: number)
      group.deliver()
    }
    group.silent = []
    return group
  }

  @Test func aLargeSnapshotGoesFromFileToFile() throws {
    try withFolder { path in
      var group = try groupWithFiles(in: path)
      for _ in 0..<20 { group.advance(0, by: .milliseconds(200)) }
      #expect(group.servers[2].node.snapshot.last == group.servers[0].node.snapshot.last)
      #expect(group.servers[2].store.digest == group.servers[0].store.digest)
      #expect(try DiskFiles(existing: path).list().count >= 2, "one of the leader, and one of who was given it")
      group = try ServerGroup(1)
      #expect(try DiskFiles(existing: path).list().isEmpty)
    }
  }

  @Test func aSnapshotCorruptedOnDiskStopsItsServer() throws {
    try withFolder { path in
      var group = try groupWithFiles(in: path)
      for name in try DiskFiles(existing: path).list() { #expect(truncate(path + "/" + name, 1_000) == 0) }
      for _ in 0..<20 { group.advance(0, by: .milliseconds(200)) }
      #expect(group.servers[0].failureReason?.contains("expected") == true)
      #expect(group.servers[0].node.fault == .stateMachineFailed && group.servers[2].store.keyCount == 0)
    }
  }

  private func withFolder(_ body: (String) throws -> Void) throws {
    let path = FileManager.default.temporaryDirectory.appendingPathComponent("eraft-server-\(UUID().uuidString)").path
    defer { try? FileManager.default.removeItem(atPath: path) }
    try body(path)
  }

  @Test(arguments: TableKind.available) func aSnapshotThatIsNotDurableCompactsNothing(in kind: TableKind) throws {
    var group = try ServerGroup(1, settings: settings(), in: kind)
    group.elect(0)
    for number in 1...18 as ClosedRange<UInt64> { group.ask(0, put(number), sequence: number) }
    // The command that triggers a snapshot is committed; the snapshot itself never reaches the disk.
    group.servers[0].receive(
      ClientRequest(
        client: ClientID(1), sequence: SequenceNumber(19), operation: put(19), consistency: .linearizable),
      from: ClientAddress(1), at: group.now)
    group.servers[0].endTurn(at: group.now)
    if let last = group.servers[0].effects.writes.last {
      group.servers[0].writesCompleted(through: last.sequence, at: group.now)
    }
    group.servers[0].endTurn(at: group.now)
    #expect(group.servers[0].effects.frozen.count == 1)
    #expect(group.servers[0].node.firstIndex == LogIndex(1))
  }

  @Test(arguments: TableKind.available)
  func aServerStartsFromItsSnapshotAndRejectsADamagedOne(in kind: TableKind) throws {
    var store = Store(in: kind.source)
    for number in 1...30 as ClosedRange<UInt64> {
      _ = store.apply(
        Command(client: ClientID(1), sequence: SequenceNumber(number), operation: put(number)), at: LogIndex(number))
    }
    var bytes = Array(store.snapshot().joined())
    let state = DurableState(
      hardState: HardState(term: Term(3), vote: nil, commit: LogIndex(30)),
      snapshot: SnapshotDescription(
        last: LogPosition(index: LogIndex(30), term: Term(2)), configuration: Configuration(voters: [NodeID(0)])),
      entries: [])
    func start(_ bytes: [UInt8]?) throws -> ReplicaServer<Store> {
      try ReplicaServer<Store>(
        id: NodeID(0), state: state, snapshot: bytes.map { SnapshotBytes($0) }, raft: Settings(),
        settings: settings(in: kind),
        random: RandomSource(seed: 1), incarnation: 2, now: .zero)
    }
    #expect(try start(bytes).store.digest == store.digest)
    #expect(throws: ServerStartError.snapshotMissing(last: LogIndex(30))) { try start(nil) }
    bytes[bytes.count / 2] ^= 4
    #expect(throws: ServerStartError.self) { try start(bytes) }
  }
}
