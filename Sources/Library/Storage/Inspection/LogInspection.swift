import Raft

/// A report of a data directory's contents, including corruption. Inspection is read-only and takes no lock.
package struct LogInspection: Sendable {
  /// A segment and its batches.
  package struct SegmentSummary: Sendable {
    /// The file's name.
    package var file: String
    /// The usable size of the file in bytes.
    package var bytes = 0
    /// The offset at which the log ends in the file.
    package var end = 0
    /// The batches, in order.
    package var batches: [BatchSummary] = []
  }

  /// A batch: what one durable write covered.
  package struct BatchSummary: Sendable {
    /// The batch number.
    package var number: UInt64
    /// Its offset in the file.
    package var offset: Int
    /// Its size in 512-byte sectors.
    package var sectors: Int
    /// Summaries of its records.
    package var records: [RecordSummary]
  }

  /// A record without its payloads.
  package enum RecordSummary: Sendable {
    /// A write: its hard state, the first index, and how many entries it has.
    case write(HardState?, first: LogIndex, count: Int)
    /// A snapshot's marker: the last entry covered, the number of its file, and whether it replaces the log.
    case snapshot(LogPosition, number: UInt64, replacesLog: Bool)
  }

  /// The storage identity; nil if it cannot be read.
  package private(set) var identity: StorageIdentity?
  /// The segments, oldest first.
  package private(set) var segments: [SegmentSummary] = []
  /// The hard state that recovery would find, as far as the log could be read.
  package private(set) var hardState = HardState()
  /// The last entry that the snapshot covers.
  package private(set) var snapshot = LogPosition.zero
  /// The last entry.
  package private(set) var lastIndex = LogIndex.zero
  /// A final batch torn by a power loss, which recovery discards.
  package private(set) var discarded: DiscardedTail?
  /// The errors that would prevent a start, one for each file; empty if there are none.
  package private(set) var damage: [StorageError] = []

  /// Inspects a directory; throws if it cannot be read at all.
  package init<Files: FileSystem>(_ files: Files) throws(StorageError) {
    var files = files
    let names = try files.list()
    do throws(StorageError) {
      identity = try IdentityFile.read(&files)
      if identity == nil {
        damage.append(
          .damaged(FileName.identity, 0, found: "no such file", expected: "the identity of a storage"))
      }
    } catch {
      damage.append(error)
    }
    var headers: [SegmentHeader] = []
    for name in names {
      guard let number = SegmentHeader.number(name) else { continue }
      do throws(StorageError) {
        headers.append(try SegmentHeader.read(name, number: number, identity: identity, in: &files))
      } catch {
        damage.append(error)
        segments.append(SegmentSummary(file: name))
      }
    }
    readSegments(headers, &files)
    segments.sort { $0.file < $1.file }
    if let identity, damage.isEmpty { readAsAStartDoes(names, identity, &files) }
  }

  /// Reads each segment independently, so that corruption in one does not hide the others.
  private mutating func readSegments<Files: FileSystem>(_ headers: [SegmentHeader], _ files: inout Files) {
    for (place, header) in headers.enumerated() {
      var summary = SegmentSummary(file: header.name, bytes: header.sectors * Sector.bytes)
      let next = place + 1 < headers.count ? headers[place + 1] : nil
      do throws(StorageError) {
        var scan = SegmentScan<Files>(try files.open(header.name, .read), header: header)
        summary.end = Sector.bytes
        while next.map({ $0.lastBatch != scan.last }) ?? true, let batch = try scan.next(in: &files) {
          summary.batches.append(
            BatchSummary(
              number: batch.number, offset: batch.place * Sector.bytes, sectors: batch.sectors,
              records: batch.records.map(RecordSummary.init)))
          summary.end = scan.place * Sector.bytes
        }
      } catch {
        damage.append(error)
      }
      segments.append(summary)
    }
  }

  /// Reads the whole log, as recovery does.
  private mutating func readAsAStartDoes<Files: FileSystem>(
    _ names: [String], _ identity: StorageIdentity, _ files: inout Files
  ) {
    do throws(StorageError) {
      let headers = try SegmentHeader.all(names, identity: identity, in: &files)
      var reading = LogReading<Files>(headers[0].image, .read)
      for (place, header) in headers.enumerated() {
        try reading.read(header, next: place + 1 < headers.count ? headers[place + 1] : nil, in: &files)
      }
      let image = reading.replay.image
      hardState = image.hardState
      snapshot = image.snapshot.last
      lastIndex = image.end
      discarded = reading.discarded
      _ = try reading.replay.entriesAfterSnapshot(in: headers[0].name)
      _ = try SnapshotFile.read(image.snapshot, of: names, in: &files)
    } catch {
      damage.append(error)
    }
  }
}

extension LogInspection.RecordSummary {
  init(_ record: LogRecord) {
    switch record {
    case .write(let state, let first, let entries): self = .write(state, first: first, count: entries.count)
    case .snapshot(let reference, let replacesLog):
      self = .snapshot(reference.last, number: reference.number, replacesLog: replacesLog)
    }
  }
}

/// A report of a snapshot file's contents.
package struct SnapshotInspection: Sendable {
  /// The snapshot's metadata.
  package let description: SnapshotDescription
  /// The number in the file's name.
  package let number: UInt64
  /// The content size in bytes; nil for the bootstrap snapshot that setup writes.
  package let contentBytes: Int?
  /// The number of content chunks.
  package let chunks: Int

  /// Reads and verifies a snapshot file; throws if it is invalid.
  package init<Files: FileSystem>(_ file: String, in files: Files) throws(StorageError) {
    var files = files
    let snapshot = try SnapshotFile.read(file, in: &files)
    description = snapshot.description
    number = snapshot.reference.number
    contentBytes = snapshot.content?.count
    chunks = snapshot.chunks
  }
}
