import RaftTesting
import Testing

/// Files whose bytes are obfuscated on disk. Unwritten ranges are zeros there, and must still read as zeros.
private struct VeiledFiles: LogFiles {
  /// A deliberately injected bug.
  enum Defect { case none, veilsZeros, forgetsToSynchronize }

  let disk: SimulatedFiles
  var defect = Defect.none

  private func veil(_ byte: UInt8) -> UInt8 { defect == .veilsZeros ? byte ^ 0x5A : byte == 0 ? 0 : 0 &- byte }

  func read(_ file: SimulatedFiles.File, at offset: Int, into bytes: UnsafeMutableRawBufferPointer) throws -> Int {
    let count = try disk.read(file, at: offset, into: bytes)
    for place in 0..<count { bytes[place] = veil(bytes[place]) }
    return count
  }
  func write(_ bytes: UnsafeRawBufferPointer, to file: SimulatedFiles.File, at offset: Int) throws -> Int {
    try bytes.map(veil).withUnsafeBytes { try disk.write($0, to: file, at: offset) }
  }
  func synchronize(_ file: SimulatedFiles.File) throws {
    if defect != .forgetsToSynchronize { try disk.synchronize(file) }
  }

  var path: String { "veiled" }
  func list() throws -> [String] { try disk.list() }
  func create(_ name: String) throws -> SimulatedFiles.File { try disk.create(name) }
  func open(_ name: String) throws -> SimulatedFiles.File { try disk.open(name) }
  func size(of file: SimulatedFiles.File) throws -> Int { try disk.size(of: file) }
  func allocate(_ bytes: Int, for file: SimulatedFiles.File) throws { try disk.allocate(bytes, for: file) }
  func rename(_ name: String, to newName: String) throws { try disk.rename(name, to: newName) }
  func remove(_ name: String) throws { try disk.remove(name) }
  func synchronizeDirectory() throws { try disk.synchronizeDirectory() }
  func lock(_ name: String) throws -> SimulatedFiles.File { try disk.lock(name) }
  func availableBytes() throws -> Int { try disk.availableBytes() }
}

@Suite("User-defined log files") struct FilesTrialTests {
  @Test("A log on correct files survives a power loss in every operation")
  func sound() throws {
    #expect(try FilesTrial { VeiledFiles(disk: $0) }.run(seeds: 1...3) > 150)
  }

  @Test("Files that lose fsynced data, or return non-zero bytes for unwritten ranges, are detected")
  func defects() throws {
    let lossy = #expect(throws: TrialFailure.self) {
      try FilesTrial { VeiledFiles(disk: $0, defect: .forgetsToSynchronize) }.run(seeds: 1...3)
    }
    #expect(lossy?.defect == .losesWrites)
    let wrong = #expect(throws: TrialFailure.self) {
      try FilesTrial { VeiledFiles(disk: $0, defect: .veilsZeros) }.run(seeds: 1...3)
    }
    #expect(wrong?.defect == .readsWrong)
  }
}
