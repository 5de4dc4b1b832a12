/// What was done to the name of a file and is not durable yet.
enum NameChange: Hashable, Sendable {
  /// A file was made; until its name is durable it lies under `hidden` in another directory.
  case create(String, hidden: String)
  /// The first name became the second.
  case rename(String, String)
  /// A file was removed.
  case remove(String)

  /// Does the same to a set of names.
  func apply(to names: inout Set<String>) {
    switch self {
    case .create(let name, _): names.insert(name)
    case .rename(let name, let newName):
      names.remove(name)
      names.insert(newName)
    case .remove(let name): names.remove(name)
    }
  }
}

/// What was written to a file and is not durable yet, in order.
struct UnsyncedWrites: Sendable {
  /// Keeps the file open: its number is not given to another one meanwhile.
  private let file: OpenFile
  private var writes: [(offset: Int, bytes: [UInt8])] = []
  /// The end of the last byte that was written.
  private(set) var end = 0

  init(_ file: OpenFile) { self.file = file }

  mutating func add(_ bytes: UnsafeRawBufferPointer, at offset: Int) {
    writes.append((offset, Array(bytes)))
    end = max(end, offset + bytes.count)
  }

  /// Copies what was written to its place in bytes that were read from `offset` on.
  func copy(to found: UnsafeMutableRawBufferPointer, from offset: Int) {
    for write in writes {
      let start = max(write.offset, offset)
      let end = min(write.offset + write.bytes.count, offset + found.count)
      guard start < end else { continue }
      UnsafeMutableRawBufferPointer(rebasing: found[(start - offset)..<(end - offset)])
        .copyBytes(from: write.bytes[(start - write.offset)..<(end - write.offset)])
    }
  }

  /// Writes all of it to the file.
  func write(to disk: DiskFiles) throws(StorageError) {
    var disk = disk
    for write in writes { try disk.writeAll(write.bytes, to: file, at: write.offset) }
  }
}
