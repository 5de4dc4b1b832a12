import Raft
@_exported public import RaftFiles
import RaftStorage
import RaftStorageModel

/// Tests custom log storage: data must read back as written, and a log must survive power loss during any operation.
///
/// ```swift
/// try FilesTrial { disk in EncryptedFiles(disk, key: key) }.run(seeds: 1...10)
/// ```
public struct FilesTrial<Files: LogFiles>: Sendable {
  private let make: @Sendable (SimulatedFiles) throws -> Files

  /// The number of writes per history.
  private static var steps: Int { 30 }

  /// Tests the storage that `make` builds on top of a simulated disk. `make` is called again after each power loss, as
  /// on a restart.
  public init(_ make: @escaping @Sendable (SimulatedFiles) throws -> Files) { self.make = make }

  /// Runs one history per seed, and repeats it for each operation at which power can fail. Returns the number of
  /// power losses tested.
  ///
  /// Throws a ``TrialFailure`` for the first defect found.
  @discardableResult
  public func run(seeds: ClosedRange<UInt64>) throws -> Int {
    var losses = 0
    for seed in seeds {
      if let (expected, found) = try ContentCheck(try make(SimulatedFiles())).difference(seed: seed) {
        throw failure(.readsWrong, seed, "no power loss", expected, found)
      }
      var point = 0
      while try losePower(after: point, seed) { point += 1 }
      losses += point
    }
    return losses
  }

  /// Runs a history until a power loss, then recovers. Returns whether the power failed before the history ended.
  private func losePower(after point: Int, _ seed: UInt64) throws -> Bool {
    let disk = SimulatedFiles()
    var possible = [LogContent()]
    do throws(StorageError) {
      let files = try made(on: disk)
      try LogLife.setUp(files)
      disk.failPower(after: point)
      var life = try LogLife(files, RandomSource(seed: seed))
      for _ in 0..<FilesTrial.steps {
        defer { possible = life.possible }
        try life.step()
      }
    } catch {
      guard disk.powerFailedIn != nil else {
        throw failure(.failsLog, seed, "no power loss", "a log that can be written", "\(error)")
      }
    }
    let survivals: [MemoryFiles.Survival] = [.none, .all, .drawn, .drawn]
    for (draw, survival) in survivals.enumerated() {
      var random = RandomSource(seed: seed, stream: UInt64(point * survivals.count + draw))
      let expected = possible.map(\.text).joined(separator: " or ")
      let found: String
      do throws(StorageError) {
        let content = try LogLife.content(of: try made(on: disk.afterPowerLoss(survival, &random)))
        if possible.contains(content) { continue }
        found = content.text
      } catch {
        found = "\(error)"
      }
      let operation = disk.powerFailedIn.map { "\($0.rawValue)" } ?? "nothing"
      throw failure(.losesWrites, seed, "the power fails in operation \(point + 1): \(operation)", expected, found)
    }
    return disk.powerFailedIn != nil
  }

  private func made(on disk: SimulatedFiles) throws(StorageError) -> Files {
    do {
      return try make(disk)
    } catch {
      throw .file(FileError(operation: "open", file: "the directory", reason: .other("\(error)")))
    }
  }

  private func failure(
    _ defect: TrialFailure.Defect, _ seed: UInt64, _ plan: String, _ expected: String, _ found: String
  ) -> TrialFailure {
    TrialFailure(
      defect: defect, machine: "\(Files.self)", seed: seed, plan: [plan], reduction: "the first loss that shows it",
      expected: expected, found: found)
  }
}

/// Writes to a file at random, and compares what it reads with the expected contents.
private struct ContentCheck<Files: LogFiles> {
  private let files: Files

  init(_ files: Files) { self.files = files }

  /// The first mismatch between the data read and the data expected.
  func difference(seed: UInt64) throws -> (expected: String, found: String)? {
    var random = RandomSource(seed: seed, stream: 0xF11E)
    var files = CustomFiles(files)
    let file = try files.create("trial")
    try files.allocate(4_096, for: file)
    var content = [UInt8](repeating: 0, count: 4_096)
    for _ in 0..<50 {
      let offset = Int(random.next(below: UInt64(content.count)))
      let bytes = (0..<1 + random.next(below: 700)).map { _ in UInt8(random.next(below: 256)) }
      try files.writeAll(bytes, to: file, at: offset)
      if offset + bytes.count > content.count {
        content += [UInt8](repeating: 0, count: offset + bytes.count - content.count)
      }
      content.replaceSubrange(offset..<offset + bytes.count, with: bytes)
      let start = Int(random.next(below: UInt64(content.count)))
      let found = try files.bytes(of: file, at: start, limit: 1_000)
      let expected = Array(content[start..<min(start + 1_000, content.count)])
      guard found == expected else {
        let place = zip(found, expected).enumerated().first { $1.0 != $1.1 }?.offset ?? min(found.count, expected.count)
        func byte(_ bytes: [UInt8]) -> String { place < bytes.count ? "\(bytes[place])" : "the end" }
        return ("\(byte(expected)) at byte \(start + place) of a file", byte(found))
      }
    }
    return nil
  }
}
