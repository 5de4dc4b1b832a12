import Raft
import RaftStorageModel
import Testing

@testable import RaftStorage

@Suite("Backups: intact, or rejected with the location of the damage") struct BackupTests {
  private static let description = BackupDescription(
    cluster: ClusterID(high: 3, low: 4), last: LogPosition(index: LogIndex(77), term: Term(5)))

  private func state(_ count: Int) -> [UInt8] { (0..<count).map { UInt8(truncatingIfNeeded: $0 &* 7 ^ $0 >> 8) } }

  /// Writes a backup in pieces that are not aligned with its chunks.
  private func write(_ state: [UInt8], in files: inout MemoryFiles) throws(StorageError) {
    var writer = try BackupWriter("b", Self.description, mark: 1, in: &files)
    for start in stride(from: 0, to: state.count, by: 50_001) {
      try writer.append(Array(state[start..<min(start + 50_001, state.count)]), in: &files)
    }
    let bytes = try writer.finish(in: &files)
    #expect(bytes == files.content(of: "b")?.count)
  }

  private func read(_ reader: BackupReader<MemoryFiles>) throws(StorageError) -> [UInt8] {
    var (reader, bytes) = (reader, [UInt8]())
    while let piece = try reader.next() { bytes += piece }
    return bytes
  }

  @Test(arguments: [1, 65_535, 65_536, 65_537, 131_072, 200_000])
  func whatWasWrittenIsRead(count: Int) throws {
    var files = MemoryFiles()
    try write(state(count), in: &files)
    let reader = try BackupReader("b", in: files)
    #expect(reader.description == Self.description && reader.count == count)
    #expect(try read(reader) == state(count))
    #expect(try files.list() == ["b"])
  }

  @Test func anExistingFileIsNotOverwritten() throws {
    var files = MemoryFiles()
    try write(state(10), in: &files)
    #expect(throws: StorageError.file(FileError(operation: "create", file: "b", reason: .exists))) {
      try write(state(20), in: &files)
    }
    #expect(try read(BackupReader("b", in: files)) == state(10))
  }

  @Test(arguments: [40, 65_600]) func everyDamagedByteAndEveryTruncationIsDetected(count: Int) throws {
    var files = MemoryFiles()
    try write(state(count), in: &files)
    let whole = try #require(files.content(of: "b"))
    func isRefused(_ bytes: [UInt8]) throws -> Bool {
      var damaged = MemoryFiles()
      let file = try damaged.create("b")
      try damaged.writeAll(bytes, to: file, at: 0)
      do throws(StorageError) {
        _ = try BackupReader("b", in: damaged)
        return false
      } catch {
        guard case .refused(.fileDamaged(let damage)) = error else { return false }
        return damage.file == "b" && damage.offset <= bytes.count
      }
    }
    // Every byte of a short file; with two chunks, a sample of the bytes and the start of the second chunk.
    let second = 56 + 8 + 65_536
    let places = count < 100 ? Array(whole.indices) : [56, 60, 30_000, second - 1, second, second + 4, second + 8]
    for place in places {
      var bytes = whole
      bytes[place] ^= 0x10
      #expect(try isRefused(bytes), "byte \(place)")
      #expect(try isRefused(Array(whole[..<place])), "cut at \(place)")
    }
    #expect(try isRefused(whole + [0]))
  }

  @Test func aCrashLeavesNoneOrAllOfIt() throws {
    var (point, isWhole) = (0, false)
    while !isWhole {
      var files = MemoryFiles()
      files.powerFailsAt = point
      do throws(StorageError) {
        try write(state(70_000), in: &files)
        isWhole = true
      } catch {
        #expect(files.isOff)
      }
      for (draw, survival) in [MemoryFiles.Survival.none, .all, .drawn, .drawn, .drawn].enumerated() {
        var random = RandomSource(seed: 3, stream: UInt64(point * 8 + draw))
        var found = files.afterPowerLoss(survival, &random)
        let isThere = try found.list().contains("b")
        #expect(isThere || !isWhole)
        if isThere { #expect(try read(BackupReader("b", in: found)) == state(70_000)) }
      }
      point += 1
    }
    #expect(point > 5)
  }
}
