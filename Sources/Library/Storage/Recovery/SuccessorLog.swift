import Raft

/// Creates a member of a new group in place of a member of an old one. The new log has its own directory, which nothing
/// refers to until the node file is replaced.
package struct SuccessorLog<Files: FileSystem>: Sendable {
  /// The directory of the node's file.
  package var folder: Files
  /// The new log's directory, which is empty.
  package var log: Files
  private let file: FileReplacement
  private let text: [UInt8]
  private let identity: StorageIdentity

  /// Describes the new member without creating anything; `text` is the content of the new node file.
  package init(folder: Files, log: Files, _ file: FileReplacement, text: String, identity: StorageIdentity) {
    self.folder = folder
    self.log = log
    self.file = file
    self.text = Array(text.utf8)
    self.identity = identity
  }

  /// Writes the new log and prepares the new node file; the old node file stays in effect.
  package mutating func prepare<Source: StateSource>(
    _ state: SnapshotDescription, term: Term, _ content: inout Source, settings: StorageSettings
  ) throws(StorageError) {
    // The log comes first: a prepared node file implies that everything it refers to exists.
    try WriteAheadLog<Files>.setUp(
      in: &log, identity: identity, from: state, term: term, &content, settings: settings)
    try file.prepare(text, in: &folder)
  }

  /// Replaces the node file with that of the new group.
  package mutating func commit() throws(StorageError) { try file.commit(in: &folder) }
}
