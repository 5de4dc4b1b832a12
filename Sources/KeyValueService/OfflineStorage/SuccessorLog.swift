import Raft
import RaftStorage

/// A member of a new group that is made where a member of an old one is: with a directory of its own for its log, to which
/// nothing refers until the node's file changes.
package struct SuccessorLog<Files: FileSystem>: Sendable {
  /// The directory of the node's file.
  package var folder: Files
  /// The new log's directory, which is empty.
  package var log: Files
  private let file: FileReplacement
  private let text: [UInt8]
  private let identity: StorageIdentity

  /// Names what is to be made; `text` is the node's new file.
  package init(folder: Files, log: Files, _ file: FileReplacement, text: String, identity: StorageIdentity) {
    self.folder = folder
    self.log = log
    self.file = file
    self.text = Array(text.utf8)
    self.identity = identity
  }

  /// Makes everything ready; the node's file is still the old one.
  package mutating func prepare<Source: StateSource>(
    _ state: SnapshotDescription, term: Term, _ content: inout Source, settings: StorageSettings
  ) throws(StorageError) {
    // First the log: a file that waits says that all that it refers to is there.
    try WriteAheadLog<Files>.setUp(
      in: &log, identity: identity, from: state, term: term, &content, settings: settings)
    try file.prepare(text, in: &folder)
  }

  /// Makes the new member count: from then on the node's file is that of the new group.
  package mutating func commit() throws(StorageError) { try file.commit(in: &folder) }
}
