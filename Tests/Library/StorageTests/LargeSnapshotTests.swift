import Foundation
import Raft
import RaftStorageModel
import Testing

@testable import RaftStorage

@Suite("Large snapshots: file-backed while they are created, stored and sent") struct LargeSnapshotTests {
  private static let description = SnapshotDescription(
    last: LogPosition(index: LogIndex(3), term: Term(1)), configuration: Configuration(voters: [NodeID(0), NodeID(4)]))

  /// Position-dependent bytes, and a snapshot of them that was written in parts of random size.
  private func snapshot(
    of count: Int, in directory: SnapshotDirectory, waitsForDisk: Bool = true
  ) throws -> (bytes: [UInt8], save: SnapshotSave) {
    var random = RandomSource(seed: UInt64(count))
    let bytes = (0..<count).map { UInt8(truncatingIfNeeded: $0 &* 31 ^ $0 >> 9) }
    var (builder, place) = (SnapshotBuilder(Self.description, in: directory, waitsForDisk: waitsForDisk), 0)
    while place < count {
      let end = min(count, place + 1 + Int(random.next(below: 200_000)))
      try builder.append(Array(bytes[place..<end]))
      place = end
      #expect(builder.count == place)
    }
    return (bytes, SnapshotSave(description: Self.description, content: try builder.finish(), replacesLog: false))
  }

  private func write(_ index: UInt64) -> Write {
    Write(
      sequence: WriteSequence(index), hardState: HardState(term: Term(1)), firstIndex: LogIndex(index),
      entries: [Entry(term: Term(1), payload: .command([UInt8(index)]))])
  }

  private func names(_ path: String) throws -> [String] { try DiskFiles(existing: path).list() }

  @Test(arguments: [1_001, 65_536, 131_072, 700_123], [true, false])
  func itReadsLikeAnInMemoryOneAndTheLogAdoptsItsFile(count: Int, waitsForDisk: Bool) throws {
    try DirectoryTests.withDirectory { path in
      try DirectoryTests.setUp(path)
      let log = try DirectoryTests.open(path).log
      let directory = SnapshotDirectory(log.files, mostInMemory: 1_000)
      let (bytes, save) = try snapshot(of: count, in: directory, waitsForDisk: waitsForDisk)
      #expect(save.content.stored != nil && save.content.count == count)
      for (offset, limit) in [
        (0, count), (0, 1), (65_535, 2), (65_536, 65_536), (count - 1, 5), (count, 1), (7, 300_000),
      ] {
        #expect(try save.content.part(from: offset, limit: limit) == Array(bytes.dropFirst(offset).prefix(limit)))
      }
      for index in 1...4 as ClosedRange<UInt64> { try log.append(write(index)) }
      try log.append(save)
      #expect(try log.flush().snapshot?.description == Self.description)
      #expect(!(try names(path).contains { $0.hasPrefix(FileName.draft) }))
      // The next snapshot replaces it; an open reader of this one can continue.
      var next = try snapshot(of: 5_000, in: directory).save
      next.description.last.index = LogIndex(4)
      try log.append(next)
      #expect(try log.flush().snapshot != nil)
      #expect(try names(path).filter { SnapshotFile.number($0) != nil }.count == 1)
      #expect(try save.content.joined == bytes)
    }
  }

  @Test func startUpLeavesItInItsFile() throws {
    try DirectoryTests.withDirectory { path in
      try DirectoryTests.setUp(path)
      let count = SnapshotDirectory.mostInMemory + 100_001
      var bytes: [UInt8] = []
      do {
        let log = try DirectoryTests.open(path).log
        for index in 1...4 as ClosedRange<UInt64> { try log.append(write(index)) }
        let save: SnapshotSave
        (bytes, save) = try snapshot(of: count, in: SnapshotDirectory(log.files))
        try log.append(save)
        _ = try log.flush()
      }
      let recovered = try DirectoryTests.open(path).recovered
      let content = try #require(recovered.snapshot)
      #expect(
        content.stored != nil && recovered.state.snapshot == Self.description && recovered.state.entries.count == 1)
      #expect(try content.joined == bytes)

      // Later disk corruption is detected on read.
      let files = try DiskFiles(existing: path)
      let name = try #require(try names(path).first { SnapshotFile.number($0) != nil })
      try files.writeAllForTest([bytes[9 << 20] ^ 1], name, at: 9 << 20)
      #expect(throws: StorageError.self) { try content.joined }
      #expect(try content.part(from: 0, limit: 1 << 20) == Array(bytes[..<(1 << 20)]))
      #expect(throws: StorageError.self) { try DirectoryTests.open(path) }
    }
  }

  @Test func anAbandonedSnapshotLeavesNoFile() throws {
    try DirectoryTests.withDirectory { path in
      try DirectoryTests.setUp(path)
      let before = try names(path)
      do {
        let directory = SnapshotDirectory(try DiskFiles(existing: path), mostInMemory: 1_000)
        let save = try snapshot(of: 100_000, in: directory).save
        #expect(try names(path).count == before.count + 1)
        withExtendedLifetime(save) {}
      }
      #expect(try names(path) == before)
      // A killed process cannot clean up, so the next start does.
      _ = try DiskFiles(existing: path).create(FileName.draft + "0000000000000001")
      #expect(try DirectoryTests.open(path).recovered.snapshot == nil)
      #expect(!(try names(path).contains { $0.hasPrefix(FileName.draft) }))
    }
  }

  @Test func thePowerMayFailAtEveryStepOfAdoptingIt() throws {
    try DirectoryTests.withDirectory { path in
      let (bytes, save) = try snapshot(
        of: 200_000, in: SnapshotDirectory(try DiskFiles(directory: path), mostInMemory: 1_000), waitsForDisk: false)
      let name = try #require(try names(path).first)
      let written = try Array(Data(contentsOf: URL(fileURLWithPath: path + "/" + name)))
      var (point, outcomes) = (0, Set<Bool>())
      while true {
        let log = try Member.open(try Member.setUp(DefectiveFiles())).log
        for index in 1...4 as ClosedRange<UInt64> { try log.append(write(index)) }
        _ = try log.flush()
        // The newly created file: none of it is durable yet.
        let file = try log.files.create(name)
        try log.files.writeAll(written, to: file, at: 0)
        log.files.base.powerFailsAt = log.files.base.operations + point
        do throws(StorageError) {
          try log.append(save)
          while log.isStaging { _ = try log.flush() }
        } catch {
          #expect(log.files.base.isOff)
        }
        for survival in [MemoryFiles.Survival.none, .all, .drawn] {
          var random = RandomSource(seed: UInt64(point))
          let files = log.files.base.afterPowerLoss(survival, &random)
          let recovered = try Member.open(DefectiveFiles(files)).recovered
          let isTaken = recovered.snapshot != nil
          outcomes.insert(isTaken)
          #expect(recovered.state.entries.count == (isTaken ? 1 : 4))
          #expect(try !isTaken || recovered.snapshot?.joined == bytes)
          #expect(isTaken || log.files.base.isOff)
        }
        guard log.files.base.isOff else { break }
        point += 1
      }
      #expect(point > 5 && outcomes == [true, false])
    }
  }
}

extension DiskFiles {
  fileprivate func writeAllForTest(_ bytes: [UInt8], _ name: String, at offset: Int) throws {
    var files = self
    try files.writeAll(bytes, to: try files.open(name, .write), at: offset)
  }
}
