import Raft
import RaftStorageModel
import Testing

@testable import RaftStorage

@Suite("Torn batches: the remains of one are never mistaken for part of another") struct TornBatchTests {
  private func write(_ sequence: UInt64, byte: UInt8) -> Write {
    let entry = Entry(term: Term(1), payload: .command([UInt8](repeating: byte, count: 1200)))
    return Write(sequence: WriteSequence(sequence), hardState: nil, firstIndex: LogIndex(1), entries: [entry])
  }

  /// Overwrites a range of a file with the same range of `source`.
  private func copy(_ range: Range<Int>, from source: [UInt8], to files: inout MemoryFiles) throws {
    let name = SegmentHeader.name(1)
    for offset in range {
      files.damage(name, at: offset, flipping: try #require(files.content(of: name))[offset] ^ source[offset])
    }
  }

  @Test func sectorsOfTwoTornBatchesAtOneOffsetDoNotFormABatch() throws {
    let blank = try Member.setUp(DefectiveFiles())
    let empty = try #require(blank.base.content(of: SegmentHeader.name(1)))
    let first = try Member.open(blank).log
    try first.append(write(1, byte: 1))
    _ = try first.flush()
    // The first sector of the first batch never reached the disk, the other two did.
    var files = first.files.base
    let whole = try #require(files.content(of: SegmentHeader.name(1)))
    try copy(512..<1024, from: empty, to: &files)
    let (second, recovered) = try Member.open(DefectiveFiles(files))
    #expect(recovered.state.entries.isEmpty)
    #expect(recovered.discarded == DiscardedTail(file: SegmentHeader.name(1), offset: 512))
    // Of the second batch, only the first sector did.
    try second.append(write(1, byte: 2))
    _ = try second.flush()
    files = second.files.base
    try copy(1024..<2048, from: whole, to: &files)
    let (third, again) = try Member.open(DefectiveFiles(files))
    #expect(again.state.entries.isEmpty && again.discarded?.offset == 512)
    // A third, complete batch is recovered.
    try third.append(write(1, byte: 3))
    _ = try third.flush()
    #expect(try Member.open(third.files).recovered.state.entries == Array(write(1, byte: 3).entries))
  }

  @Test func theStartOfOneTornBatchBeforeTheRestOfALaterOneIsNoDamage() throws {
    let blank = try Member.setUp(DefectiveFiles())
    let empty = try #require(blank.base.content(of: SegmentHeader.name(1)))
    let first = try Member.open(blank).log
    try first.append(write(1, byte: 1))
    _ = try first.flush()
    // Of the first batch, only the first sector reached the disk.
    var files = first.files.base
    try copy(1024..<2048, from: empty, to: &files)
    let torn = try #require(files.content(of: SegmentHeader.name(1)))
    let (second, recovered) = try Member.open(DefectiveFiles(files))
    #expect(recovered.state.entries.isEmpty && recovered.discarded?.offset == 512)
    // Of the second batch, all but the first sector did.
    try second.append(write(1, byte: 2))
    _ = try second.flush()
    files = second.files.base
    try copy(512..<1024, from: torn, to: &files)
    let (third, again) = try Member.open(DefectiveFiles(files))
    #expect(again.state.entries.isEmpty && again.discarded?.offset == 512)
    try third.append(write(1, byte: 3))
    _ = try third.flush()
    #expect(try Member.open(third.files).recovered.state.entries == Array(write(1, byte: 3).entries))
  }
}
