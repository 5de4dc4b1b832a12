import RaftStorage

/// In-memory files, with an optional storage mutant applied on top.
package struct DefectiveFiles: FileSystem {
  package var base: MemoryFiles
  package var defect: StorageDefect?

  package init(_ base: MemoryFiles = MemoryFiles(), defect: StorageDefect? = nil) {
    self.base = base
    self.defect = defect
  }

  package var path: String { base.path }

  package mutating func list() throws(StorageError) -> [String] { try base.list() }

  package mutating func create(_ name: String) throws(StorageError) -> MemoryFiles.File { try base.create(name) }

  package mutating func open(_ name: String, _ access: FileAccess) throws(StorageError) -> MemoryFiles.File {
    try base.open(name, access)
  }

  package mutating func size(of file: MemoryFiles.File) throws(StorageError) -> Int { try base.size(of: file) }

  package mutating func read(
    _ file: MemoryFiles.File, at offset: Int, into bytes: UnsafeMutableRawBufferPointer
  ) throws(StorageError) -> Int {
    let count = try base.read(file, at: offset, into: bytes)
    if defect == .ignoresChecksums || defect == .truncatesAtDamage, SegmentHeader.number(file.name) != nil,
      offset % Sector.bytes == 0
    {
      misread(UnsafeMutableRawBufferPointer(rebasing: bytes[..<count]), at: offset / Sector.bytes)
    }
    return count
  }

  /// Alters the sectors that were read to simulate the defect.
  private func misread(_ bytes: UnsafeMutableRawBufferPointer, at first: Int) {
    for place in 0..<bytes.count / Sector.bytes {
      let sector = bytes.baseAddress! + place * Sector.bytes
      guard case .damaged(_, let computed) = Sector.condition(UnsafeRawPointer(sector), at: first + place) else {
        continue
      }
      if defect == .truncatesAtDamage {
        sector.initializeMemory(as: UInt8.self, repeating: 0, count: bytes.count - place * Sector.bytes)
        return
      }
      sector.put(computed, at: 0)
    }
  }

  package mutating func write(
    _ bytes: UnsafeRawBufferPointer, to file: MemoryFiles.File, at offset: Int
  ) throws(StorageError) -> Int { try base.write(bytes, to: file, at: offset) }

  package mutating func allocate(_ bytes: Int, for file: MemoryFiles.File) throws(StorageError) {
    try base.allocate(bytes, for: file)
  }

  package mutating func synchronize(_ file: MemoryFiles.File) throws(StorageError) {
    if defect == .acknowledgesBeforeSync { return }
    if defect == .leavesSnapshotUnsynchronized, file.name == FileName.unfinishedSnapshot { return }
    do throws(StorageError) {
      try base.synchronize(file)
    } catch {
      guard defect == .retriesFailedSync, !base.isOff else { throw error }
      try base.synchronize(file)
    }
  }

  package mutating func rename(_ name: String, to newName: String) throws(StorageError) {
    try base.rename(name, to: newName)
  }

  package mutating func remove(_ name: String) throws(StorageError) { try base.remove(name) }

  package mutating func synchronizeDirectory() throws(StorageError) {
    if defect != .neverSynchronizesDirectory { try base.synchronizeDirectory() }
  }

  package mutating func lock(_ name: String) throws(StorageError) -> MemoryFiles.File { try base.lock(name) }

  package mutating func availableBytes() throws(StorageError) -> Int { try base.availableBytes() }
}
