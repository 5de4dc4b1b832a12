/// A mutating file operation; the power may fail during any of them.
package enum FileOperation: String, Hashable, Sendable, CaseIterable {
  case create
  case write
  /// Preallocating space for a file.
  case allocate = "allocate space for"
  /// An fsync of a file.
  case synchronize
  case rename
  case remove
  /// An fsync of the directory.
  case synchronizeDirectory = "synchronize the directory"
}
