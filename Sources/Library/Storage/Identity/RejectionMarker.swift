/// A file that permanently prevents a member from starting from its storage. It holds the reason, as text.
///
/// Only peers can detect that a storage is a stale copy or has lost acknowledged data, and they may be unreachable at
/// the next start. Only the file's existence matters, so a torn write also marks the storage as rejected.
package enum RejectionMarker {
  private static let longestReason = 4_096

  /// Durably marks a storage as rejected. An existing reason is kept.
  package static func write<Files: FileSystem>(_ reason: String, in files: inout Files) throws(StorageError) {
    guard try !files.list().contains(FileName.rejection) else { return }
    let file = try files.create(FileName.rejection)
    // Sync the name first, since a full disk may have space for the name but not for the text.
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
