import RaftSystem

/// An operation of a file system that failed.
package struct FileError: Error, Hashable, Sendable, CustomStringConvertible {
  /// Why it failed, as far as the log cares.
  package enum Reason: Hashable, Sendable {
    /// There is no such file.
    case missing
    /// There is such a file already.
    case exists
    /// The disk is full.
    case full
    /// Another process has the lock.
    case locked
    /// The file ends before the bytes that were asked for.
    case ended
    /// The machine lost power in this operation; only simulated disks say so.
    case powerLost
    /// Any other error, by its number in `errno`.
    case system(Int32)
    /// Any other error of files that are no real ones.
    case other(String)
  }

  /// What was tried.
  package var operation: String
  /// The file's name, or the directory's path.
  package var file: String
  /// Why it failed.
  package var reason: Reason

  /// Creates an error.
  package init(operation: String, file: String, reason: Reason) {
    self.operation = operation
    self.file = file
    self.reason = reason
  }

  /// The value as a sentence.
  package var description: String { "cannot \(operation) \(file): \(reason.text)" }
}

extension FileError.Reason {
  /// The value in words.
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
