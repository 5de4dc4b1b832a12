/// Why a storage cannot be used, or cannot be used any longer.
///
/// Every error of a log that is open is terminal: what the medium holds after a failed write or sync is unknown, and a
/// later sync that succeeds says nothing about it. The host stops the server; a restart reads what is there.
package enum StorageError: Error, Hashable, Sendable, CustomStringConvertible {
  /// An operation of the file system failed.
  case file(FileError)
  /// Another process has the storage open.
  case locked(path: String)
  /// What is stored may not be started from.
  case refused(StorageOpenError)
  /// The disk has no space for the next segment. Durable data is intact.
  case full(needed: Int, available: Int)
  /// A write did not follow on the stored log: the node has broken the order of its writes.
  case outOfOrder(end: UInt64, first: UInt64)
  /// One write is larger than a segment can hold.
  case tooLarge(bytes: Int, limit: Int)
  /// The log failed earlier, and takes nothing more.
  case failedBefore

  /// Whether all that is wrong is that the disk is full.
  package var isFullDisk: Bool {
    switch self {
    case .file(let error): error.reason == .full
    case .full: true
    case .locked, .refused, .outOfOrder, .tooLarge, .failedBefore: false
    }
  }

  /// The value as a sentence.
  package var description: String {
    switch self {
    case .file(let error): error.description
    case .locked(let path): "another process has the storage \(path) open"
    case .refused(let refusal): refusal.description
    case .full(let needed, let available):
      "the disk is full: the next segment of the log needs \(needed) bytes, \(available) are available"
    case .outOfOrder(let end, let first):
      "a write starts at index \(first), but the stored log ends at \(end): expected at most \(end + 1)"
    case .tooLarge(let bytes, let limit): "a write takes \(bytes) bytes, more than the \(limit) that a segment can hold"
    case .failedBefore: "the log failed earlier, so its state on disk is unknown"
    }
  }
}
