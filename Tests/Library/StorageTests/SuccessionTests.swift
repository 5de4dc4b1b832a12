import Raft
import RaftStorageModel
import Testing

@testable import RaftStorage

/// Two members of a new group on the disks of two of an old one.
private struct Succession {
  static let cluster = ClusterID(high: 1, low: 1)
  static let state = SnapshotDescription(
    last: LogPosition(index: LogIndex(40), term: Term(6)), configuration: Configuration(voters: [NodeID(1), NodeID(2)]))
  static let content = (0..<2_000).map { UInt8(truncatingIfNeeded: $0 >> 3) }

  var members: [SuccessorLog<MemoryFiles>] = []

  init() throws(StorageError) {
    for number in 1...2 as ClosedRange<UInt32> {
      var folder = MemoryFiles()
      let file = try folder.create("node.yaml")
      try folder.writeAll(Array("old".utf8), to: file, at: 0)
      try folder.synchronize(file)
      try folder.synchronizeDirectory()
      members.append(
        SuccessorLog(
          folder: folder, log: MemoryFiles(), FileReplacement("node.yaml", mark: "m"), text: "new \(number)",
          identity: Succession.identity(number)))
    }
  }

  static func identity(_ number: UInt32) -> StorageIdentity {
    StorageIdentity(cluster: cluster, node: NodeID(number), incarnation: UInt64(number))
  }

  mutating func carryOut() throws(StorageError) {
    for place in members.indices {
      var content = StateInMemory(SnapshotBytes(Succession.content))
      try members[place].prepare(Succession.state, term: Term(8), &content, settings: Member.settings)
    }
    for place in members.indices { try members[place].commit() }
  }

  var isOff: Bool { members.contains { $0.folder.isOff || $0.log.isOff } }

  /// Cuts the power during an operation on one disk. The disks with the node files are numbered first, then those with
  /// the logs.
  mutating func failPower(of disk: Int, at point: Int) {
    if disk < 2 {
      members[disk].folder.powerFailsAt = members[disk].folder.operations + point
    } else {
      members[disk - 2].log.powerFailsAt = point
    }
  }
}

@Suite("Replacing a group: each node has either its old file or its new one, and intact storage")
struct SuccessionTests {
  /// Whether a member belongs to the new group. Fails the test on any intermediate state.
  private func isNew(_ folder: MemoryFiles, _ log: MemoryFiles, _ number: UInt32) throws -> Bool {
    let text = String(decoding: try #require(folder.content(of: "node.yaml")), as: UTF8.self)
    guard text != "old" else { return false }
    #expect(text == "new \(number)")
    #expect(folder.content(of: "node.yaml.before-m") == Array("old".utf8))
    let recovered = try WriteAheadLog<MemoryFiles>.open(
      log, identity: Succession.identity(number), settings: Member.settings
    ).recovered
    #expect(recovered.state.snapshot == Succession.state)
    #expect(recovered.state.hardState == HardState(term: Term(8), vote: nil, commit: LogIndex(40)))
    #expect((try recovered.snapshot?.joined) == Succession.content && recovered.state.entries.isEmpty)
    return true
  }

  @Test(arguments: 0..<4) func aCrashAtAnyOperationIsRecoverable(disk: Int) throws {
    var (point, isDone, halves) = (0, false, 0)
    while !isDone {
      var succession = try Succession()
      succession.failPower(of: disk, at: point)
      do throws(StorageError) {
        try succession.carryOut()
        isDone = true
      } catch {
        #expect(succession.isOff)
      }
      for (draw, survival) in [MemoryFiles.Survival.none, .all, .drawn, .drawn].enumerated() {
        var random = RandomSource(seed: 9, stream: UInt64((point * 4 + disk) * 8 + draw))
        var folders: [MemoryFiles] = []
        var logs: [MemoryFiles] = []
        for member in succession.members {
          folders.append(member.folder.afterPowerLoss(survival, &random))
          logs.append(member.log.afterPowerLoss(survival, &random))
        }
        var new = [try isNew(folders[0], logs[0], 1), try isNew(folders[1], logs[1], 2)]
        #expect(new == [true, true] || !isDone)
        guard new[0] != new[1] else { continue }
        // Once one node's new file is committed, the other's is staged and ready to commit.
        halves += 1
        let old = new[0] ? 1 : 0
        let waiting = try FileReplacement.waiting(for: "node.yaml", in: &folders[old])
        #expect(waiting == [FileReplacement("node.yaml", mark: "m")])
        try waiting.first?.commit(in: &folders[old])
        new[old] = try isNew(folders[old], logs[old], UInt32(old + 1))
        #expect(new == [true, true])
      }
      point += 1
    }
    #expect(point > 6)
    // A failure of the disk with the second node's file can fall between the two commits.
    #expect(halves > 0 || disk != 1)
  }

  @Test func stoppedStorageIsReadWithoutChanges() throws {
    var member = try Member.start(try Member.setUp(MemoryFiles()), RandomSource(seed: 4))
    for _ in 0..<40 { try member.step() }
    var files = member.log.files
    let (names, operations) = (try files.list(), files.operations)
    let before = names.map { files.content(of: $0) }
    let storage = try StoppedStorage(in: &files)
    #expect(storage.identity == Member.identity)
    #expect(Model(storage.recovered) == Model(try Member.open(files).recovered))
    #expect(storage.last.index == Model(storage.recovered).end)
    #expect(files.operations == operations)
    #expect(names.map { files.content(of: $0) } == before)
  }
}
