/// A directory operation that is not durable yet.
enum NameChange: Hashable, Sendable {
  /// A file was created. Until its name is durable, it is stored as `hidden` in another directory.
  case create(String, hidden: String)
  /// A file was renamed from the first name to the second.
  case rename(String, String)
  /// A file was removed.
  case remove(String)

  /// Applies the change to a set of names.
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

/// The writes to a file that are not durable yet, in order.
struct UnsyncedWrites: Sendable {
  /// Keeps the file open, so that its inode number is not reused.
  private let file: OpenFile
  private var writes: [(offset: Int, bytes: [UInt8])] = []
  /// The offset after the highest byte written.
  private(set) var end = 0

  init(_ file: OpenFile) { self.file = file }

  mutating func add(_ bytes: UnsafeRawBufferPointer, at offset: Int) {
    writes.append((offset, Array(bytes)))
    end = max(end, offset + bytes.count)
  }

  /// Overlays the unsynced writes on bytes that were read at `offset`.
  func copy(to found: UnsafeMutableRawBufferPointer, from offset: Int) {
    for write in writes {
      let start = max(write.offset, offset)
      let end = min(write.offset + write.bytes.count, offset + found.count)
      guard start < end else { continue }
      UnsafeMutableRawBufferPointer(rebasing: found[(start - offset)..<(end - offset)])
        .copyBytes(from: write.bytes[(start - write.offset)..<(end - write.offset)])
    }
  }

  /// Applies all the writes to the file on disk.
  func write(to disk: DiskFiles) throws(StorageError) {
    var disk = disk
    for write in writes { try disk.writeAll(write.bytes, to: file, at: write.offset) }
  }
}
