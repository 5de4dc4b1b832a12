import Raft
import RaftStorageModel
import Testing

@testable import RaftStorage

@Suite("Damage: a flipped bit is rejected, or is in unused space") struct DamageTests {
  /// Storage with several segments and a snapshot, all acknowledged, and a model of its contents.
  private func stored(_ seed: UInt64) throws -> (files: MemoryFiles, model: Model) {
    var member = try Member.start(try Member.setUp(DefectiveFiles()), RandomSource(seed: seed))
    for _ in 0..<30 { try member.step() }
    while member.log.isStaging { try member.flush() }
    // What is left is a log that still has several segments.
    while member.log.segments.count < 3 || member.log.place < 4 {
      let write = Write(
        sequence: WriteSequence(member.sequence + 1), hardState: nil, firstIndex: member.model.end.next,
        entries: [Entry(term: member.model.hardState.term, payload: .command([UInt8](repeating: 0, count: 1200)))])
      member.sequence += 1
      try member.log.append(write)
      member.model.take(write)
      try member.flush()
    }
    return (member.log.files.base, member.model)
  }

  /// Opens damaged storage. Returns any violation, and whether the storage was rejected.
  private func open(_ files: DefectiveFiles, _ model: Model) -> (violation: String?, refused: Bool) {
    do throws(StorageError) {
      let recovered = try Member.open(files).recovered
      return (Model(recovered) == model ? nil : "another state is believed", false)
    } catch {
      guard case .refused = error else { return ("\(error)", false) }
      return (nil, true)
    }
  }

  private func flipAll(_ defect: StorageDefect?, seed: UInt64) throws -> (violation: String?, refused: Int, tried: Int)
  {
    let (files, model) = try stored(seed)
    var random = RandomSource(seed: seed)
    var (refused, tried) = (0, 0)
    var names = files
    for name in try names.list() where !name.hasPrefix("spare-") {
      for offset in 0..<(files.content(of: name)?.count ?? 0) {
        // Flip each bit of a sector's prefix and of a record's start; in other bytes one bit, and occasionally all.
        let bits: [UInt8] =
          offset % 512 < 40 && offset / 512 % 4 == 1
          ? (0..<8).map { 1 << $0 } : [random.nextBool(probability: 0.1) ? 0xFF : 1 << UInt8(random.next(below: 8))]
        for flip in bits {
          var damaged = files
          damaged.damage(name, at: offset, flipping: flip)
          let outcome = open(DefectiveFiles(damaged, defect: defect), model)
          tried += 1
          if outcome.refused { refused += 1 }
          if let violation = outcome.violation { return ("\(name) at \(offset): \(violation)", refused, tried) }
        }
      }
    }
    return (nil, refused, tried)
  }

  @Test func everyByteOfAStorage() throws {
    let (violation, refused, tried) = try flipAll(nil, seed: 3)
    #expect(violation == nil)
    // The rest is space that no batch has reached.
    #expect(refused * 2 > tried)
  }

  @Test(arguments: [StorageDefect.ignoresChecksums, .truncatesAtDamage])
  func aDefectAcceptsAFlippedBit(defect: StorageDefect) throws {
    #expect(try flipAll(defect, seed: 3).violation != nil)
  }

  @Test func theMessageNamesFileOffsetFoundAndExpected() throws {
    let (files, _) = try stored(4)
    var names = files
    let name = try #require(try names.list().first { $0.hasPrefix("wal-") })
    var damaged = files
    damaged.damage(name, at: 700, flipping: 4)
    let error = #expect(throws: StorageError.self) { try Member.open(DefectiveFiles(damaged)) }
    guard case .refused(.fileDamaged(let damage)) = error else {
      Issue.record("no damage was reported")
      return
    }
    #expect(damage.file == name && damage.offset == 512)
    #expect(damage.description.contains("found checksum 0x") && damage.description.contains("that of the sector"))
  }

  @Test func aMissingSegmentOrSnapshotIsRejected() throws {
    let (files, _) = try stored(5)
    var names = files
    for name in try names.list() where name.hasPrefix("wal-") || name.hasPrefix("snapshot-") {
      var damaged = files
      try damaged.remove(name)
      let isLast = try name == names.list().last { $0.hasPrefix("wal-") }
      // A missing last segment is undetectable: nothing else refers to it.
      if !isLast { #expect(throws: StorageError.self) { try Member.open(DefectiveFiles(damaged)) } }
    }
  }

  /// A bit flip in unused space is harmless, even after the log has grown up to it.
  @Test func damagePastTheEndIsNeverMistakenForLogDamage() throws {
    func entry(_ index: UInt64) -> Write {
      Write(
        sequence: WriteSequence(index), hardState: nil, firstIndex: LogIndex(index),
        entries: [Entry(term: Term(1), payload: .command([1]))])
    }
    let first = try Member.open(try Member.setUp(DefectiveFiles())).log
    try first.append(entry(1))
    _ = try first.flush()
    var files = first.files
    // The header, the first batch, and two sectors before this one.
    files.base.damage(SegmentHeader.name(1), at: 4 * Sector.bytes + 9, flipping: 1)
    let second = try Member.open(files).log
    for index in 2...3 as ClosedRange<UInt64> {
      try second.append(entry(index))
      _ = try second.flush()
    }
    var random = RandomSource(seed: 1)
    let found = second.files.base.afterPowerLoss(.none, &random)
    #expect(try Member.open(DefectiveFiles(found)).recovered.state.entries.count == 3)
  }

  /// The same, with the damage in a recycled segment.
  @Test func damageInARecycledSegmentIsBlanked() throws {
    func entry(_ index: UInt64, bytes: Int) -> Write {
      Write(
        sequence: WriteSequence(index), hardState: nil, firstIndex: LogIndex(index),
        entries: [Entry(term: Term(1), payload: .command([UInt8](repeating: 1, count: bytes)))])
    }
    let first = try Member.open(try Member.setUp(DefectiveFiles())).log
    // Sectors 1 to 3 of the first segment, and a batch that fits only in the second.
    for (index, bytes) in [(1, 1_200), (2, 6_500)] as [(UInt64, Int)] {
      try first.append(entry(index, bytes: bytes))
      _ = try first.flush()
    }
    #expect(first.segmentNumbers == 1...2)
    var files = first.files
    files.base.damage(SegmentHeader.name(1), at: 6 * Sector.bytes + 9, flipping: 1)
    let second = try Member.open(files).log
    // The first segment is recycled as the third.
    try second.append(
      SnapshotSave(
        description: SnapshotDescription(
          last: LogPosition(index: LogIndex(2), term: Term(1)), configuration: Model.bootstrap),
        bytes: [7], replacesLog: false))
    _ = try second.flush()
    try second.append(entry(3, bytes: 2_300))
    _ = try second.flush()
    #expect(second.segmentNumbers == 2...3)
    var random = RandomSource(seed: 1)
    let found = second.files.base.afterPowerLoss(.none, &random)
    #expect(try Member.open(DefectiveFiles(found)).recovered.state.entries.count == 1)
  }

  /// A failing disk damages many sectors, and start-up must not fsync once for each.
  @Test func allDamagePastTheEndIsBlankedWithOneFsync() throws {
    let sound = try Member.setUp(DefectiveFiles())
    var damaged = sound
    for sector in [3, 5, 6] { damaged.base.damage(SegmentHeader.name(1), at: sector * Sector.bytes + 9, flipping: 1) }
    let spent = try [sound, damaged].map { try Member.open($0).log.files.base.operations - $0.base.operations }
    #expect(spent[1] == spent[0] + 4)
  }

  @Test func aBatchFollowedByAnotherIsNeverConsideredTorn() throws {
    let member = try Member.start(try Member.setUp(DefectiveFiles()), RandomSource(seed: 6))
    for index in 1...3 as ClosedRange<UInt64> {
      try member.log.append(
        Write(
          sequence: WriteSequence(index), hardState: nil, firstIndex: LogIndex(index),
          entries: [Entry(term: Term(1), payload: .command([1]))]))
      _ = try member.log.flush()
    }
    // The second batch's only sector is lost as a whole: zeros.
    var files = member.log.files.base
    let name = SegmentHeader.name(1)
    for offset in 1024..<1536 {
      files.damage(name, at: offset, flipping: try #require(files.content(of: name))[offset])
    }
    let error = #expect(throws: StorageError.self) { try Member.open(DefectiveFiles(files)) }
    #expect("\(try #require(error))".contains("byte 1024: found an end of the log after batch 1"))
  }
}
