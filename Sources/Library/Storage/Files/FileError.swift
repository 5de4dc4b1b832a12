import RaftSystem

/// A failed file system operation.
package struct FileError: Error, Hashable, Sendable, CustomStringConvertible {
  /// The causes of failure that the log distinguishes.
  package enum Reason: Hashable, Sendable {
    /// There is no such file.
    case missing
    /// The file already exists.
    case exists
    /// The disk is full.
    case full
    /// Another process has the lock.
    case locked
    /// The file ends before the requested bytes.
    case ended
    /// The machine lost power during this operation; only simulated disks report it.
    case powerLost
    /// Any other error, with its `errno`.
    case system(Int32)
    /// Any other error from files that are not on a real file system.
    case other(String)
  }

  /// The operation that failed.
  package var operation: String
  /// The file's name, or the directory's path.
  package var file: String
  package var reason: Reason

  package init(operation: String, file: String, reason: Reason) {
    self.operation = operation
    self.file = file
    self.reason = reason
  }

  package var description: String { "cannot \(operation) \(file): \(reason.text)" }
}

extension FileError.Reason {
  /// A readable description.
  package var text: String {
    switch self {
    case .missing: "no such file"
    case .exists: "the file already exists"
    case .full: "the disk is full"
    case .locked: "another process has it locked"
    case .ended: "unexpected end of file"
    case .powerLost: "the power failed"
    case .system(let code): SystemError.reason(code)
    case .other(let text): text
    }
  }
}
