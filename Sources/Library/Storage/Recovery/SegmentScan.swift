import Raft

/// A complete batch found by a scan.
struct ScannedBatch {
  var number: UInt64
  /// Its first sector in the file.
  var place: Int
  /// How many sectors it takes.
  var sectors: Int
  /// The size of its records in bytes.
  var bytes: Int
  var records: [LogRecord]
}

/// Reads one segment batch by batch, and finds its end.
///
/// A durable write starts only after the previous one has completed. So any sector of a later batch proves that all
/// earlier batches were durable and may have been acknowledged, and an unwritten sector proves that its batch was not.
/// Damage anywhere before the log's end is an error.
struct SegmentScan<Files: FileSystem> {
  /// The file's name.
  let name: String
  /// The number of the last batch read; initially that of the last batch in the earlier segments.
  private(set) var last: UInt64
  /// Where the next batch starts, in sectors.
  private(set) var place = 1
  /// The highest batch number seen in any sector.
  private(set) var highestSeen: UInt64
  /// Whether a torn batch follows the last complete one.
  private(set) var isTorn = false
  /// The sectors of the last batch read.
  private(set) var lastBatch: Range<Int>?
  /// The damaged sectors after the end of the log. Once the log grew to reach one, it would be mistaken for log
  /// corruption.
  private(set) var spoilt: [Int] = []
  private var reader: SectorReader<Files>
  private var content: [UInt8] = []

  init(_ file: Files.File, header: SegmentHeader) {
    name = header.name
    last = header.lastBatch
    highestSeen = header.lastBatch
    reader = SectorReader(file, count: header.sectors)
  }

  /// The next batch; nil at the end of the log in this segment.
  mutating func next(in files: inout Files) throws(StorageError) -> ScannedBatch? {
    guard !isTorn, place < reader.count else { return nil }
    let number: UInt64
    switch try reader.condition(at: place, in: &files) {
    case .damaged(let stored, let computed): throw damaged(place, stored, computed)
    case .blank: return try endOfLog(torn: nil, in: &files)
    case .intact(let batch, _) where batch <= last: return try endOfLog(torn: nil, in: &files)
    case .intact(let batch, let index):
      guard index == 0, batch <= RecordLayout.largestNumber else {
        throw .damaged(
          name, place * Sector.bytes, found: "sector \(index) of batch \(batch)",
          expected: "the first sector of a batch after \(last)")
      }
      number = batch
    }
    return try batch(number, in: &files)
  }

  private mutating func batch(_ number: UInt64, in files: inout Files) throws(StorageError) -> ScannedBatch? {
    let length = Int(try reader.look(at: place, in: &files) { $0.get(UInt32.self, at: Sector.prefix) })
    let sectors = Sector.count(carrying: length)
    guard length >= BatchBuffer.header, sectors <= reader.count - place else {
      throw .damaged(
        name, place * Sector.bytes + Sector.prefix, found: "a batch of \(length) bytes",
        expected: "at most \((reader.count - place) * Sector.capacity), the space left in the segment")
    }
    content.removeAll(keepingCapacity: true)
    for index in 0..<sectors {
      switch try reader.condition(at: place + index, in: &files) {
      case .damaged(let stored, let computed): throw damaged(place + index, stored, computed)
      case .blank: return try endOfLog(torn: number, in: &files)
      case .intact(let batch, _) where batch < number: return try endOfLog(torn: number, in: &files)
      // A later batch started at the same sector: an earlier recovery discarded this batch, and the later one is also
      // torn.
      case .intact(let batch, let found) where batch > number && found == index:
        return try endOfLog(torn: batch, in: &files)
      case .intact(let batch, let found):
        guard batch == number, found == index else {
          throw .damaged(
            name, (place + index) * Sector.bytes, found: "sector \(found) of batch \(batch)",
            expected: "sector \(index) of batch \(number)")
        }
      }
      let count = min(Sector.capacity, length - index * Sector.capacity)
      try reader.append(count, at: place + index, to: &content, in: &files)
    }
    let records = try decode(at: place)
    defer { place += sectors }
    last = number
    highestSeen = max(highestSeen, number)
    lastBatch = place..<place + sectors
    return ScannedBatch(number: number, place: place, sectors: sectors, bytes: length, records: records)
  }

  private func decode(at place: Int) throws(StorageError) -> [LogRecord] {
    let outcome = content.withUnsafeBytes { bytes -> Result<[LogRecord], BatchDecoder.Problem> in
      do throws(BatchDecoder.Problem) {
        var decoder = BatchDecoder(bytes)
        var records: [LogRecord] = []
        while let record = try decoder.next() { records.append(record) }
        return .success(records)
      } catch {
        return .failure(error)
      }
    }
    switch outcome {
    case .success(let records): return records
    case .failure(let problem):
      let (sector, rest) = problem.place.quotientAndRemainder(dividingBy: Sector.capacity)
      throw .damaged(
        name, (place + sector) * Sector.bytes + Sector.prefix + rest, found: problem.found, expected: problem.expected)
    }
  }

  /// Verifies that no sector after the apparent end of the log proves that more of the log was once durable.
  private mutating func endOfLog(torn: UInt64?, in files: inout Files) throws(StorageError) -> ScannedBatch? {
    isTorn = torn != nil
    highestSeen = max(highestSeen, torn ?? 0)
    for later in place..<reader.count {
      let condition = try reader.condition(at: later, in: &files)
      // Damage after an unwritten sector affects only unacknowledged data.
      if case .damaged = condition { spoilt.append(later) }
      guard case .intact(let batch, let index) = condition, batch > last else { continue }
      // A batch that also starts here is the same torn batch, or one that an earlier recovery discarded.
      guard later - index == place else {
        throw .damaged(
          name, place * Sector.bytes, found: "an end of the log after batch \(last)",
          expected: "more of it, as byte \(later * Sector.bytes) holds a sector of batch \(batch)")
      }
      isTorn = true
      highestSeen = max(highestSeen, batch)
    }
    return nil
  }

  /// Finds damaged sectors after the last batch of a segment that is not the last one and may be reused.
  mutating func lookBehindEnd(in files: inout Files) throws(StorageError) {
    for later in place..<reader.count {
      if case .damaged = try reader.condition(at: later, in: &files) { spoilt.append(later) }
    }
  }

  private func damaged(_ place: Int, _ stored: UInt32, _ computed: UInt32) -> StorageError {
    .damaged(
      name, place * Sector.bytes, found: "checksum 0x\(hex(stored))", expected: "0x\(hex(computed)), that of the sector"
    )
  }
}
