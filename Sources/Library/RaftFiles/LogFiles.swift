/// The files of one directory, in which a replica keeps its log and its snapshots.
///
/// ``DirectoryFiles`` are those of a real disk. A type of your own can encrypt what they hold, or keep it elsewhere; a `FilesTrial` of
/// `RaftTesting` loses power in each of its operations. What a log rests on:
///
/// * Nothing is durable before ``synchronize(_:)`` of the file, and no name before ``synchronizeDirectory()``.
/// * A file can be written at any place, again and again, and is read as it was written last. What was never written reads as zeros.
/// * A loss of power may leave any part of what was written since the last synchronisation, down to the single sector of 512 bytes,
///   and no other part of the file changes.
/// * ``rename(_:to:)`` is all or nothing.
///
/// One thread at a time uses the files. An error ends the replica, since what the files hold is unknown then; only ``LogFilesError/full``
/// in ``create(_:)``, ``write(_:to:at:)`` and ``allocate(_:for:)`` may be passing.
public protocol LogFiles: Sendable {
  /// A file that is open until the last reference to it is gone.
  associatedtype File: Sendable

  /// What messages call the directory.
  var path: String { get }
  /// The names of the files.
  func list() throws -> [String]
  /// Makes a file and opens it; throws ``LogFilesError/exists`` when it is there.
  func create(_ name: String) throws -> File
  /// Opens a file for reading and writing; throws ``LogFilesError/missing`` when there is none.
  func open(_ name: String) throws -> File
  /// The bytes of a file.
  func size(of file: File) throws -> Int
  /// Reads at most as many bytes as fit, from a place on, and returns how many; none at the end of the file.
  func read(_ file: File, at offset: Int, into bytes: UnsafeMutableRawBufferPointer) throws -> Int
  /// Writes some of the bytes, at least one, to a place, and returns how many.
  func write(_ bytes: UnsafeRawBufferPointer, to file: File, at offset: Int) throws -> Int
  /// Makes a file at least this many bytes long, and sets room aside for all of them.
  func allocate(_ bytes: Int, for file: File) throws
  /// Makes durable what was written to a file.
  func synchronize(_ file: File) throws
  /// Gives a file another name, whoever had that.
  func rename(_ name: String, to newName: String) throws
  /// Removes a file.
  func remove(_ name: String) throws
  /// Makes the names durable.
  func synchronizeDirectory() throws
  /// Opens a file, made when it is not there, and keeps others from using the directory as long as it is open; throws
  /// ``LogFilesError/locked`` when another one does.
  func lock(_ name: String) throws -> File
  /// How many more bytes the files can take.
  func availableBytes() throws -> Int
}

/// Why an operation of ``LogFiles`` failed. Any other error counts like ``other(_:)``.
public enum LogFilesError: Error, Hashable, Sendable {
  /// There is no such file.
  case missing
  /// There is such a file already.
  case exists
  /// There is no room.
  case full
  /// Somebody else uses the directory.
  case locked
  /// Anything else, in words.
  case other(String)
}
