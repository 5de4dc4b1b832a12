/// The file system interface that the storage needs: the files of one directory.
///
/// It is used generically, so that the same log runs on a real disk and on one that injects a power loss at every step.
/// Content is durable only after ``synchronize(_:)``, and names only after ``synchronizeDirectory()``.
package protocol FileSystem: Sendable {
  /// An open file, closed when its last reference is released.
  associatedtype File: Sendable

  /// The directory's path, for messages.
  var path: String { get }
  /// The names of the files, sorted.
  mutating func list() throws(StorageError) -> [String]
  /// Creates a file, which must not exist, and opens it for reading and writing.
  mutating func create(_ name: String) throws(StorageError) -> File
  /// Opens an existing file.
  mutating func open(_ name: String, _ access: FileAccess) throws(StorageError) -> File
  /// The size of a file in bytes.
  mutating func size(of file: File) throws(StorageError) -> Int
  /// Reads into the buffer from `offset`, and returns the number of bytes read: zero at the end of the file.
  mutating func read(
    _ file: File, at offset: Int, into bytes: UnsafeMutableRawBufferPointer
  ) throws(StorageError) -> Int
  /// Writes a prefix of the bytes at `offset`, and returns the number of bytes written.
  mutating func write(_ bytes: UnsafeRawBufferPointer, to file: File, at offset: Int) throws(StorageError) -> Int
  /// Extends a file to at least this size and preallocates its space. Unwritten ranges read as zeros.
  mutating func allocate(_ bytes: Int, for file: File) throws(StorageError)
  /// Makes a file's content durable (fsync). After an error, the state of all unsynced writes is unknown.
  mutating func synchronize(_ file: File) throws(StorageError)
  /// Renames a file, replacing any file with the new name.
  mutating func rename(_ name: String, to newName: String) throws(StorageError)
  /// Removes a file.
  mutating func remove(_ name: String) throws(StorageError)
  /// Makes the directory entries durable (fsync of the directory).
  mutating func synchronizeDirectory() throws(StorageError)
  /// Opens or creates a file, and locks it against other processes while it is open.
  mutating func lock(_ name: String) throws(StorageError) -> File
  /// The free space in bytes.
  mutating func availableBytes() throws(StorageError) -> Int
  /// The underlying file on a real disk, if other threads may also read it while it is open; nil by default.
  func onDisk(_ file: File) -> OpenFile?
}

/// The access mode of an open file.
package enum FileAccess: Hashable, Sendable {
  /// Read-only.
  case read
  /// Reading and writing.
  case write
}

extension FileSystem {
  package func onDisk(_ file: File) -> OpenFile? { nil }

  /// Writes all the bytes, however many calls that takes.
  mutating func writeAll(_ bytes: UnsafeRawBufferPointer, to file: File, at offset: Int) throws(StorageError) {
    var done = 0
    while done < bytes.count {
      done += try write(UnsafeRawBufferPointer(rebasing: bytes[done...]), to: file, at: offset + done)
    }
  }

  /// Reads until the buffer is full or the file ends, and returns the number of bytes read.
  mutating func readAll(
    _ file: File, at offset: Int, into bytes: UnsafeMutableRawBufferPointer
  ) throws(StorageError) -> Int {
    var done = 0
    while done < bytes.count {
      let rest = UnsafeMutableRawBufferPointer(rebasing: bytes[done...])
      let count = try read(file, at: offset + done, into: rest)
      if count == 0 { break }
      done += count
    }
    return done
  }

  /// The bytes of a file from `offset` on, at most `limit`.
  package mutating func bytes(of file: File, at offset: Int = 0, limit: Int) throws(StorageError) -> [UInt8] {
    var bytes = [UInt8](repeating: 0, count: max(0, min(limit, try size(of: file) - offset)))
    // A closure that throws would lose the error's type.
    var outcome = Result<Int, StorageError>.success(0)
    bytes.withUnsafeMutableBytes { buffer in
      do throws(StorageError) {
        outcome = .success(try readAll(file, at: offset, into: buffer))
      } catch {
        outcome = .failure(error)
      }
    }
    let count = try outcome.get()
    if count < bytes.count { bytes.removeSubrange(count...) }
    return bytes
  }

  /// Writes an array, see ``writeAll(_:to:at:)``.
  package mutating func writeAll(_ bytes: [UInt8], to file: File, at offset: Int) throws(StorageError) {
    var outcome = Result<Void, StorageError>.success(())
    bytes.withUnsafeBytes { buffer in
      do throws(StorageError) {
        try writeAll(buffer, to: file, at: offset)
      } catch {
        outcome = .failure(error)
      }
    }
    try outcome.get()
  }
}
