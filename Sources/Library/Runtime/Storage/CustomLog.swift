import RaftFiles
import RaftNodeConfig
import RaftStorage
import RaftSystem

/// The log of a member on custom storage.
struct CustomLog {
  /// The storage ID.
  let incarnation: UInt64
  /// The node's start number.
  let start: UInt64
  /// See ``Founding``.
  let founding: UInt64
  /// Starts the thread that writes the log; to be called once.
  let startWriter: (@escaping @Sendable (StorageReport) -> Void) -> StorageWriter
  /// Writes the ``RejectionMarker``; to be called when that thread has ended, since one thread at a time uses the files.
  let markRejected: @Sendable (String) throws(StorageError) -> Void

  /// Opens and recovers a member's log; a first start `creates` it.
  static func open(
    _ files: any LogFiles, _ configuration: NodeConfiguration, creates: Bool
  ) throws(NodeStartError) -> (log: CustomLog, recovered: RecoveredStorage) {
    do throws(StorageError) {
      return try open(on: files, configuration, creates: creates)
    } catch {
      if case .refused(.identityMissing) = error { throw .noLog(files.path) }
      throw .storage(error)
    }
  }

  private static func open<Files: LogFiles>(
    on files: Files, _ configuration: NodeConfiguration, creates: Bool
  ) throws(StorageError) -> (log: CustomLog, recovered: RecoveredStorage) {
    let (opened, recovered) = try OpenedLog.open(CustomFiles(files), configuration, creates: creates)
    // Transferred by the closure's single call, and not used anywhere else.
    nonisolated(unsafe) let log = opened
    var beside = CustomFiles(files)
    let foreign = CustomLog(
      incarnation: log.identity.incarnation, start: try countStart(in: CustomFiles(files)),
      founding: try Founding.hash(of: recovered.state, in: &beside), startWriter: { StorageWriter(log, report: $0) },
      markRejected: { reason throws(StorageError) in
        var files = CustomFiles(files)
        try RejectionMarker.write(reason, in: &files)
      })
    return (foreign, recovered)
  }

  /// The number of this start, stored durably next to the log. Unlike ``StartCounter`` it announces every start,
  /// because the log's thread owns the files by the time a peer is reached.
  private static func countStart<Files: FileSystem>(in files: Files) throws(StorageError) -> UInt64 {
    var files = files
    let name = "starts"
    let names = try files.list()
    var count: UInt64 = 1
    if names.contains(name) {
      let text = String(decoding: try files.bytes(of: try files.open(name, .read), limit: 32), as: UTF8.self)
      guard let before = UInt64(text) else {
        throw .file(FileError(operation: "read", file: name, reason: .other("found \(text), expected a number")))
      }
      count = before + 1
    }
    try files.replace(name, with: "\(count)")
    return count & 0xFF_FFFF
  }
}
