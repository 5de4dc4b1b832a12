import Raft

/// Reads the segments of a log one after the other.
struct LogReading<Files: FileSystem> {
  private(set) var replay: LogReplay
  private(set) var segments: [Segment] = []
  /// The last segment, where its log ends in sectors, and its last batch.
  private(set) var current: Files.File?
  private(set) var place = 1
  private(set) var lastBatch: UInt64 = 0
  private(set) var highestSeen: UInt64 = 0
  private(set) var discarded: DiscardedTail?
  private var lastSectors: Range<Int>?
  /// The corrupt sectors past the end of the log, for each segment that has any.
  private var spoilt: [(file: Files.File, places: [Int])] = []
  private let access: FileAccess

  /// Starts from the image in the first segment's header.
  init(_ image: LogImage, _ access: FileAccess = .write) {
    replay = LogReplay(image)
    self.access = access
  }

  /// Reads a segment; `next` is the header of the one after it, which says where this one ends.
  mutating func read(_ header: SegmentHeader, next: SegmentHeader?, in files: inout Files) throws(StorageError) {
    guard header.image == replay.image else {
      throw .damaged(
        header.name, 72, found: "a log that ends at \(header.image.end), \(header.image.hardState)",
        expected: "\(replay.image.end), \(replay.image.hardState), as the segments before say")
    }
    let file = try files.open(header.name, access)
    segments.append(Segment(number: header.number, sectors: header.sectors))
    var scan = SegmentScan<Files>(file, header: header)
    while next.map({ $0.lastBatch != scan.last }) ?? true, let batch = try scan.next(in: &files) {
      do throws(StorageError) {
        try replay.applyBatch(batch.records, in: &segments)
      } catch {
        throw .damaged(
          header.name, batch.place * Sector.bytes, found: "\(error)", expected: "a write that continues the log")
      }
    }
    if let next, next.lastBatch != scan.last {
      throw .damaged(
        header.name, scan.place * Sector.bytes, found: "an end of the log after batch \(scan.last)",
        expected: "batch \(next.lastBatch), as \(next.name) says")
    }
    if next != nil { try scan.lookBehindEnd(in: &files) }
    if !scan.spoilt.isEmpty { spoilt.append((file: file, places: scan.spoilt)) }
    current = file
    place = scan.place
    lastBatch = scan.last
    lastSectors = scan.lastBatch
    highestSeen = max(highestSeen, scan.highestSeen)
    if scan.isTorn { discarded = DiscardedTail(file: header.name, offset: scan.place * Sector.bytes) }
  }

  /// Rewrites and fsyncs the last batch, and zeroes damaged unused sectors. An fsync alone is not enough: after a
  /// failed one, the page cache may hold unwritten data that is marked clean.
  func makeDurable(in files: inout Files) throws(StorageError) {
    for (file, places) in spoilt {
      for place in places {
        try files.writeAll([UInt8](repeating: 0, count: Sector.bytes), to: file, at: place * Sector.bytes)
      }
      try files.synchronize(file)
    }
    guard let current else { return }
    if let lastSectors {
      let offset = lastSectors.lowerBound * Sector.bytes
      let bytes = try files.bytes(of: current, at: offset, limit: lastSectors.count * Sector.bytes)
      try files.writeAll(bytes, to: current, at: offset)
    }
    try files.synchronize(current)
  }

  /// Reads the entire storage, given the names of its files.
  static func all(
    _ names: [String], identity: StorageIdentity, _ access: FileAccess, in files: inout Files
  ) throws(StorageError) -> (reading: LogReading, recovered: RecoveredStorage) {
    let headers = try SegmentHeader.all(names, identity: identity, in: &files)
    var reading = LogReading(headers[0].image, access)
    for (place, header) in headers.enumerated() {
      try reading.read(header, next: place + 1 < headers.count ? headers[place + 1] : nil, in: &files)
    }
    let image = reading.replay.image
    let entries = try reading.replay.entriesAfterSnapshot(in: headers[0].name)
    let snapshot = try SnapshotFile.read(image.snapshot, of: names, in: &files)
    let state = DurableState(hardState: image.hardState, snapshot: snapshot.description, entries: entries)
    return (reading, RecoveredStorage(state: state, snapshot: snapshot.content, discarded: reading.discarded))
  }
}
