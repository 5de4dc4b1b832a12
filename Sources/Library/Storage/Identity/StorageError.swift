/// Why storage cannot be opened, or has failed.
///
/// Every error on an open log is fatal: after a failed write or fsync the disk's contents are unknown, even if a later
/// fsync succeeds. The host stops the server, and a restart recovers what is on disk.
package enum StorageError: Error, Hashable, Sendable, CustomStringConvertible {
  /// A file system operation failed.
  case file(FileError)
  /// Another process has the storage open.
  case locked(path: String)
  /// The stored state is unsafe to start from.
  case refused(StorageOpenError)
  /// The disk has no space for the next segment. Durable data is intact.
  case full(needed: Int, available: Int)
  /// A write is not contiguous with the stored log: the node submitted its writes out of order.
  case outOfOrder(end: UInt64, first: UInt64)
  /// One write is larger than a segment can hold.
  case tooLarge(bytes: Int, limit: Int)
  /// The log failed earlier, and accepts no more writes.
  case failedBefore

  /// Whether the only problem is a full disk.
  package var isFullDisk: Bool {
    switch self {
    case .file(let error): error.reason == .full
    case .full: true
    case .locked, .refused, .outOfOrder, .tooLarge, .failedBefore: false
    }
  }

  /// A readable message.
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
