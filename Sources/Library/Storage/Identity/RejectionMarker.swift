/// A file that keeps a member from ever starting from its storage again. It holds the reason, as text.
///
/// Only peers can tell that a storage is an old copy or has lost what it acknowledged, and they may not be there to tell the
/// next start. The file's existence is what counts, so a write that is torn rejects the storage too.
package enum RejectionMarker {
  private static let longestReason = 4_096

  /// Marks a storage durably. The first reason stays.
  package static func write<Files: FileSystem>(_ reason: String, in files: inout Files) throws(StorageError) {
    guard try !files.list().contains(FileName.rejection) else { return }
    let file = try files.create(FileName.rejection)
    // First, since a full disk may have room for the name and none for the text.
    try files.synchronizeDirectory()
    try files.writeAll(Array("\(reason)\n".utf8.prefix(longestReason)), to: file, at: 0)
    try files.synchronize(file)
  }

  /// Throws if the storage, whose files have these names, is marked.
  static func check<Files: FileSystem>(_ names: [String], in files: inout Files) throws(StorageError) {
    guard names.contains(FileName.rejection) else { return }
    let bytes = try files.bytes(of: try files.open(FileName.rejection, .read), limit: longestReason)
    let reason = String(decoding: bytes.prefix { $0 >= UInt8(ascii: " ") }, as: UTF8.self)
    throw .refused(
      .rejected(
        marker: "\(files.path)/\(FileName.rejection)", reason: reason.isEmpty ? "no reason is recorded" : reason))
  }
}
