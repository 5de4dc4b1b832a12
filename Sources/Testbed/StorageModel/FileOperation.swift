/// An operation that changes what is on a disk: each of them may be the last one before the power fails.
package enum FileOperation: String, Hashable, Sendable, CaseIterable {
  /// Making a file.
  case create
  /// Writing into a file.
  case write
  /// Setting room aside for a file.
  case allocate = "allocate space for"
  /// Making a file's content durable.
  case synchronize
  /// Giving a file another name.
  case rename
  /// Removing a file.
  case remove
  /// Making the names durable.
  case synchronizeDirectory = "synchronize the directory"
}
