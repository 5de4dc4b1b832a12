/// The directory in which a replica keeps its log and snapshots.
///
/// ``DirectoryFiles`` uses a disk. Your own type can encrypt the data or store it elsewhere; test it with `FilesTrial`
/// from `RaftTesting`, which injects a power loss into each operation. The log relies on this contract:
///
/// - Content is durable only after ``synchronize(_:)``, and names only after ``synchronizeDirectory()``.
/// - Any offset can be overwritten, and reads return the last write. Unwritten ranges read as zeros.
/// - A power loss may keep any subset of the 512-byte sectors written since the last fsync. The rest of the file does
///   not change.
/// - ``rename(_:to:)`` is atomic.
///
/// Only one thread at a time uses the files. An error stops the replica, because their content is then unknown. Only
/// ``LogFilesError/full`` from ``create(_:)``, ``write(_:to:at:)`` or ``allocate(_:for:)`` may be transient.
public protocol LogFiles: Sendable {
  /// An open file, closed when its last reference is released.
  associatedtype File: Sendable

  /// The directory's name in error messages.
  var path: String { get }
  /// The names of the files.
  func list() throws -> [String]
  /// Creates and opens a file; throws ``LogFilesError/exists`` if it exists.
  func create(_ name: String) throws -> File
  /// Opens a file for reading and writing; throws ``LogFilesError/missing`` if it does not exist.
  func open(_ name: String) throws -> File
  /// The size of a file in bytes.
  func size(of file: File) throws -> Int
  /// Reads into the buffer from an offset, and returns the number of bytes read: zero at the end of the file.
  func read(_ file: File, at offset: Int, into bytes: UnsafeMutableRawBufferPointer) throws -> Int
  /// Writes a non-empty prefix of the bytes at an offset, and returns the number of bytes written.
  func write(_ bytes: UnsafeRawBufferPointer, to file: File, at offset: Int) throws -> Int
  /// Extends a file to at least this size and preallocates its space.
  func allocate(_ bytes: Int, for file: File) throws
  /// Makes a file's content durable (fsync).
  func synchronize(_ file: File) throws
  /// Atomically renames a file, replacing any file with the new name.
  func rename(_ name: String, to newName: String) throws
  /// Removes a file.
  func remove(_ name: String) throws
  /// Makes the directory entries durable (fsync of the directory).
  func synchronizeDirectory() throws
  /// Opens or creates a lock file, which excludes other processes from the directory while it is open. Throws
  /// ``LogFilesError/locked`` if the lock is already held.
  func lock(_ name: String) throws -> File
  /// The free space in bytes.
  func availableBytes() throws -> Int
}

/// Why an operation of ``LogFiles`` failed. Errors of other types are treated like ``other(_:)``.
public enum LogFilesError: Error, Hashable, Sendable {
  /// There is no such file.
  case missing
  /// The file already exists.
  case exists
  /// There is no free space.
  case full
  /// Another process holds the directory's lock.
  case locked
  /// Any other error, with its description.
  case other(String)
}
