import Foundation
import Raft
import RaftStorageModel
import Testing

@testable import RaftStorage

@Suite("Volatile files: a killed process loses what a power loss would") struct VolatileFilesTests {
  /// The same directory twice: on a real disk with deferred writes, and in memory.
  private struct Twins {
    var real: VolatileFiles
    var model = MemoryFiles()
    private static let names = ["a", "b", "c"]

    init(_ path: String) throws { real = try VolatileFiles(DiskFiles(directory: path)) }

    /// Applies one random operation to both.
    mutating func step(_ random: inout RandomSource) throws {
      let name = Twins.names[Int(random.next(below: 3))]
      let isThere = try model.list().contains(name)
      switch random.next(below: 8) {
      case 0 where isThere:
        let other = Twins.names[Int(random.next(below: 3))]
        guard other != name else { return }
        try real.rename(name, to: other)
        try model.rename(name, to: other)
      case 1 where isThere:
        try real.remove(name)
        try model.remove(name)
      case 2:
        try real.synchronizeDirectory()
        try model.synchronizeDirectory()
      case 3...4 where isThere:
        try real.synchronize(real.open(name, .write))
        try model.synchronize(model.open(name, .write))
      case _ where isThere:
        let offset = Int(random.next(below: 2000))
        let bytes = [UInt8](repeating: UInt8(random.next(below: 255) + 1), count: Int(random.next(below: 1200)))
        try real.writeAll(bytes, to: real.open(name, .write), at: offset)
        try model.writeAll(bytes, to: model.open(name, .write), at: offset)
      default:
        _ = try real.create(name)
        _ = try model.create(name)
      }
    }

    /// The contents of both, by file name.
    func contents() throws -> (real: [String: [UInt8]], model: [String: [UInt8]]) {
      (try VolatileFilesTests.contents(of: real), try VolatileFilesTests.contents(of: model))
    }
  }

  private static func contents<Files: FileSystem>(of files: Files) throws -> [String: [UInt8]] {
    var files = files
    var result: [String: [UInt8]] = [:]
    for name in try files.list() { result[name] = try files.bytes(of: files.open(name, .read), limit: 10_000) }
    return result
  }

  @Test("Reads include data that is not durable; a restart finds only durable data")
  func losesExactlyWhatWasNotSynchronized() throws {
    for seed in 1...60 as ClosedRange<UInt64> {
      try DirectoryTests.withDirectory { path in
        defer { try? FileManager.default.removeItem(atPath: path + ".unsynced") }
        var random = RandomSource(seed: seed)
        var twins = try Twins(path)
        for _ in 0..<40 {
          try twins.step(&random)
          let (real, model) = try twins.contents()
          #expect(real == model)
        }
        let found = try VolatileFilesTests.contents(of: DiskFiles(existing: path))
        let lost = twins.model.afterPowerLoss(.none, &random)
        #expect(try found == VolatileFilesTests.contents(of: lost))
      }
    }
  }

  @Test("The next start removes files that never got a durable name")
  func removesWhatNeverGotAName() throws {
    try DirectoryTests.withDirectory { path in
      defer { try? FileManager.default.removeItem(atPath: path + ".unsynced") }
      var files = try VolatileFiles(DiskFiles(directory: path))
      try files.synchronize(files.create("lost"))
      files = try VolatileFiles(DiskFiles(existing: path))
      _ = try files.lock("LOCK")
      #expect(try files.list() == ["LOCK"] && files.nursery.list().isEmpty)
    }
  }

  @Test("Across repeated kills, a restart finds everything reported durable, and nothing unknown")
  func oneLifeAfterAnother() throws {
    let lives = try VolatileFilesTests.lives(400)
    #expect(lives.violation == nil)
    #expect(lives.discarded > 2)
  }

  #if Mutants
    @Test("Acknowledging before fsync is detected")
    func acknowledgingBeforeSyncIsFound() throws {
      #expect(try VolatileFilesTests.lives(150, mutant: .acknowledgesBeforeSync).violation != nil)
    }
  #endif

  /// Repeatedly kills the process before a random operation. Returns the first violation found at a restart, and how
  /// many restarts discarded a torn batch.
  private static func lives(
    _ count: Int, mutant: StorageMutant? = nil
  ) throws -> (violation: String?, discarded: Int) {
    try DirectoryTests.withDirectory { path in
      defer { try? FileManager.default.removeItem(atPath: path + ".unsynced") }
      var random = RandomSource(seed: 7)
      _ = try Member.setUp(VolatileFiles(DiskFiles(directory: path)))
      var possible = [Model()]
      var discarded = 0
      for _ in 0..<count {
        let disk = try VolatileFiles(DiskFiles(existing: path), draws: random.split())
        do throws(StorageError) {
          let (log, recovered) = try Member.open(CutFiles(disk, operations: Int(random.next(below: 60))))
          let found = Model(recovered)
          guard possible.contains(found) else { return ("found \(found.hardState), end \(found.end)", discarded) }
          if recovered.discarded != nil { discarded += 1 }
          #if Mutants
            if let mutant { log.play(mutant) }
          #endif
          var life = MemberLife(log, found, random.split())
          do throws(StorageError) {
            while true { try life.step() }
          } catch {
            guard log.files.isOff else { throw error }
          }
          possible = life.possible
        } catch {
          // Killed during the start, or its storage is damaged.
          guard case .file(let failure) = error, failure.reason == .powerLost else { return ("\(error)", discarded) }
        }
      }
      return (nil, discarded)
    }
  }
}
