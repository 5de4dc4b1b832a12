import RaftStorage

/// Counts the starts of a member in files of its directory.
///
/// There are two counts. Every start gets a new `number`, so that request IDs of one process are not used by the next. The
/// `announced` count is what peers compare to detect an old copy of the directory. It advances only with starts that reach a
/// peer: otherwise a restored image could outgrow what they remember by restarting while its network is down.
struct StartCounter {
  /// One line: the number of the last start.
  private static let startsFile = "starts"
  /// One line: the number of the start that wrote the file, and the last count that was announced.
  private static let announcedFile = "announced"

  /// The number of this start, of which request IDs use the lower 24 bits.
  var number: UInt64 { count & 0xFF_FFFF }
  /// The count that this start announces in its handshakes.
  var announced: UInt64 { (lastAnnounced + 1) & 0xFF_FFFF }

  private let count: UInt64
  private let lastAnnounced: UInt64
  private var files: DiskFiles
  private var isAnnouncementDurable = false

  /// Counts a start durably. Throws ``NodeStartError`` if a file is malformed or cannot be written.
  init(directory: String) throws(NodeStartError) {
    do throws(StorageError) {
      var files = try DiskFiles(existing: directory)
      let before = try files.numbers(in: Self.startsFile, count: 1)?[0] ?? 0
      guard before < .max else {
        throw .file(FileError(operation: "read", file: Self.startsFile, reason: .other("found no valid start count")))
      }
      let record = try files.numbers(in: Self.announcedFile, count: 2)
      // Earlier versions announce every start, and do not update the second file.
      let lastAnnounced = record.flatMap { $0[0] == before ? min($0[1], before) : nil } ?? before
      try files.replace(Self.startsFile, with: "\(before + 1)\n")
      try files.replace(Self.announcedFile, with: "\(before + 1) \(lastAnnounced)\n")
      (self.count, self.lastAnnounced, self.files) = (before + 1, lastAnnounced, files)
    } catch {
      throw .configuration("\(directory): \(error)")
    }
  }

  /// Makes ``announced`` durable; to be called before a peer can learn it. Only the first call writes.
  mutating func recordAnnouncement() throws(StorageError) {
    guard !isAnnouncementDurable else { return }
    try files.replace(Self.announcedFile, with: "\(count) \(lastAnnounced + 1)\n")
    isAnnouncementDurable = true
  }
}
