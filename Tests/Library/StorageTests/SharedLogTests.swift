import Raft
import RaftStorageModel
import Testing

@testable import RaftStorage

/// The log that many groups share.
@Suite("A log for many groups") struct SharedLogTests {
  private static let groups = 5
  private static let identity = StorageIdentity(cluster: ClusterID(high: 1, low: 2), node: NodeID(0), incarnation: 7)
  private static var settings: StorageSettings {
    var settings = StorageSettings()
    (settings.segmentBytes, settings.reserveBytes, settings.snapshotChunkBytes) = (4_096, 0, 1_000)
    return settings
  }

  private static func models(in shared: borrowing SharedLog) throws(StorageError) -> [Model] {
    var models: [Model] = []
    for group in 0..<Self.groups {
      models.append(Model(try shared.state(of: GroupID(UInt16(group)), bootstrap: Model.bootstrap)))
    }
    return models
  }

  /// A group's next write or snapshot.
  private static func request(
    _ model: Model, _ sequence: UInt64, _ random: inout RandomSource
  ) -> (write: Write?, save: SnapshotSave?) {
    let covered = model.snapshot.last.index
    if random.next(below: 8) == 0 {
      let replacesLog = random.nextBool(probability: 0.3)
      let last = replacesLog ? model.end + 3 : covered + Int(random.next(below: UInt64(model.end - covered + 1)))
      let bytes = (0..<random.next(below: 2_000)).map { UInt8(truncatingIfNeeded: $0 &+ sequence) }
      return (
        nil,
        SnapshotSave(
          description: SnapshotDescription(
            last: LogPosition(index: last, term: Term(3)), configuration: Configuration(voters: [NodeID(0)])),
          bytes: bytes, replacesLog: replacesLog)
      )
    }
    // Occasionally overwrite the end of the log.
    let first = model.end.next.rawValue - min(UInt64(model.entries.count), random.next(below: 3))
    let entries = (0..<random.next(below: 4)).map { place in
      Entry(term: Term(3), payload: .command([UInt8](repeating: UInt8(sequence & 0xFF), count: Int(place) * 90)))
    }
    let state = random.nextBool(probability: 0.5) ? HardState(term: Term(3), vote: nil, commit: covered) : nil
    return (
      Write(sequence: WriteSequence(sequence), hardState: state, firstIndex: LogIndex(first), entries: entries[...]),
      nil
    )
  }

  @Test(
    "Every group recovers its durable writes after power loss at any point", arguments: 1...60 as ClosedRange<UInt64>)
  func crashes(seed: UInt64) throws {
    var random = RandomSource(seed: seed)
    var files = MemoryFiles()
    try WriteAheadLog.setUp(in: &files, identity: Self.identity, bootstrap: Model.bootstrap, settings: Self.settings)
    var possible = [[Model](repeating: Model(), count: Self.groups)]
    for life in 0..<6 {
      let (log, recovered) = try WriteAheadLog.open(in: &files, identity: Self.identity, settings: Self.settings)
      var shared = try SharedLog(recovered, groups: Self.groups)
      var models = try Self.models(in: shared)
      #expect(possible.contains(models), "seed \(seed), life \(life)")
      possible = [models]
      log.files.powerFailsAt = log.files.operations + Int(random.next(below: 120))
      var (sequence, turns) = (UInt64(0), UInt64(0))
      do throws(StorageError) {
        while true {
          for _ in 0...random.next(below: 4) {
            let group = Int(random.next(below: UInt64(Self.groups)))
            sequence += 1
            let (write, save) = Self.request(models[group], sequence, &random)
            if let write {
              models[group].take(write)
              try shared.add([write], of: GroupID(UInt16(group)))
            }
            if let save {
              models[group].take(save)
              let id = GroupID(UInt16(group))
              if random.nextBool(probability: 0.5) {
                try shared.add(save, of: id)
              } else {
                try shared.add(save, as: try GroupSections.section(for: save, of: id), of: id)
              }
            }
          }
          possible.append(models)
          if let write = shared.takeWrite() { try log.append(write) }
          if let (description, states) = shared.shorten(beyond: 10_000) {
            try log.append(SnapshotSave(description: description, content: try states.encoded(), replacesLog: false))
          }
          let flushed = try log.flush()
          turns += 1
          #expect(flushed.through == WriteSequence(turns))
          if let save = flushed.snapshot { shared.wasShortened(to: save.content.count) }
          var count = 0
          while shared.popDurable(through: flushed.through) != nil { count += 1 }
          #expect(count > 0)
          possible = [models]
          let found = try Self.models(in: shared)
          #expect(found == models)
        }
      } catch {
        guard log.files.isOff else { throw error }
      }
      files = log.files.afterPowerLoss(.drawn, &random)
    }
  }

  @Test("Entries from before a restart count towards the compaction threshold")
  func restarts() throws {
    func write(_ sequence: UInt64) -> Write {
      Write(
        sequence: WriteSequence(sequence), hardState: nil, firstIndex: LogIndex(sequence),
        entries: [Entry(term: Term(1), payload: .command([UInt8](repeating: 1, count: 900)))])
    }
    var entries: [Entry] = []
    for start in 1...5 as ClosedRange<UInt64> {
      let state = DurableState(
        hardState: HardState(), snapshot: SnapshotDescription(last: .zero, configuration: Model.bootstrap),
        entries: entries)
      var log = try SharedLog(RecoveredStorage(state: state, snapshot: nil), groups: 1)
      try log.add([write(start)], of: .first)
      let next = log.takeWrite()
      entries += try #require(next).entries
      let isLong = log.shorten(beyond: 4_000) != nil
      #expect(isLong == (start == 5))
    }
  }

  @Test("An out-of-range group and a malformed section are rejected")
  func damage() throws {
    var sections = GroupSections()
    let write = Write(
      sequence: WriteSequence(1), hardState: nil, firstIndex: LogIndex(1),
      entries: [Entry(term: Term(1), payload: .empty)])
    sections.add([write], of: GroupID(4))
    let bytes = sections.take()
    func open(_ bytes: [UInt8], groups: Int) throws(StorageError) {
      let state = DurableState(
        hardState: HardState(), snapshot: SnapshotDescription(last: .zero, configuration: Model.bootstrap),
        entries: [Entry(term: Term(1), payload: .command(bytes))])
      _ = try GroupStates(RecoveredStorage(state: state, snapshot: nil), count: groups)
    }
    try open(bytes, groups: 5)
    #expect {
      try open(bytes, groups: 4)
    } throws: { error in
      "\(error)".contains("found group 4, expected at most 3")
    }
    for count in 1..<bytes.count {
      #expect(throws: StorageError.self) { try open(Array(bytes[..<count]), groups: 5) }
    }
  }
}
