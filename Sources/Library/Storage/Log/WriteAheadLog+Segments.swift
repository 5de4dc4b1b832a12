import Raft

/// Batches and segments.
extension WriteAheadLog {
  /// Writes the appended records as one batch, exactly once, and waits until it is durable.
  func writeBatch() throws(StorageError) {
    guard !batch.buffer.isEmpty else { return }
    let sectors = batch.buffer.sectors
    if place + sectors > segments[segments.count - 1].sectors { try startSegment(for: sectors) }
    let bytes = batch.buffer.seal(batch: nextBatch, at: place)
    try files.writeAll(bytes, to: current, at: place * Sector.bytes)
    if place + sectors > written, 4 * bytes.count <= settings.zeroedBytes { try writeZeros(from: place + sectors) }
    if waitsForDisk { try files.synchronize(current) }
    place += sectors
    lastBatch = nextBatch
    nextBatch += 1
    batch.effect.apply(to: &segments)
    batch.effect = BatchEffect()
    durable = batch.image
    batch.buffer.removeAll()
  }

  /// Recovery expects zeros after the last batch. No data there is live, so a power loss during this write is harmless.
  private func writeZeros(from first: Int) throws(StorageError) {
    written = min(first + settings.zeroedBytes / Sector.bytes, segments[segments.count - 1].sectors)
    let zeros = [UInt8](repeating: 0, count: (written - first) * Sector.bytes)
    try files.writeAll(zeros, to: current, at: first * Sector.bytes)
  }

  /// Starts the next segment, large enough for a batch of `sectors`.
  private func startSegment(for sectors: Int) throws(StorageError) {
    let usual = settings.segmentBytes / Sector.bytes
    let header = SegmentHeader(
      number: segments[segments.count - 1].number + 1, sectors: max(usual, 1 + sectors), lastBatch: lastBatch,
      identity: identity, image: durable)
    let spare = header.sectors == usual ? spares.popLast() : nil
    current = try header.create(from: spare?.name, in: &files)
    segments.append(Segment(number: header.number, sectors: header.sectors))
    place = 1
    written = spare?.wasUsed == true ? header.sectors : 1
  }

  /// Removes the segments that a snapshot covers, oldest first, or keeps them as spares for reuse.
  func retireSegments() throws(StorageError) {
    var retired = 0
    while retired < segments.count - 1, segments[retired].highest <= durable.snapshot.last.index {
      let segment = segments[retired]
      let name = SegmentHeader.name(segment.number)
      if spares.count < settings.spareSegments, segment.sectors == settings.segmentBytes / Sector.bytes {
        let spare = nextSpareName()
        try files.rename(name, to: spare)
        spares.append((spare, wasUsed: true))
      } else {
        try files.remove(name)
      }
      // One at a time and in order, so that a power loss cannot leave a gap in the numbers.
      try files.synchronizeDirectory()
      retired += 1
    }
    segments.removeFirst(retired)
  }

  private func nextSpareName() -> String {
    defer { nextSpare += 1 }
    return FileName.spare + hex(nextSpare, digits: 16)
  }

  /// Preallocates a spare segment if there is none and the free space reserve allows it.
  func prepareSpare() throws(StorageError) -> StorageSpace {
    let available = try files.availableBytes()
    if spares.isEmpty, settings.spareSegments > 0 {
      let needed = settings.segmentBytes + settings.reserveBytes
      guard available >= needed else { return .nearlyFull(available: available, needed: needed) }
      let name = nextSpareName()
      let file = try files.create(name)
      do throws(StorageError) {
        try files.allocate(settings.segmentBytes, for: file)
      } catch {
        // No data is damaged, so the log continues in its current segment.
        guard case .file(let failure) = error, failure.reason == .full else { throw error }
        try files.remove(name)
        return .nearlyFull(available: try files.availableBytes(), needed: needed)
      }
      try files.synchronize(file)
      spares.append((name, wasUsed: false))
      return .ample
    }
    let needed = settings.reserveBytes
    return available >= needed ? .ample : .nearlyFull(available: available, needed: needed)
  }
}

extension SegmentHeader {
  /// Creates the segment, from a spare file if there is one. The file gets its final name last.
  func create<Files: FileSystem>(from spare: String?, in files: inout Files) throws(StorageError) -> Files.File {
    let bytes = sectors * Sector.bytes
    let file: Files.File
    if let spare {
      file = try files.open(spare, .write)
    } else {
      file = try files.create(FileName.unfinishedSegment)
      do throws(StorageError) {
        try files.allocate(bytes, for: file)
      } catch {
        guard case .file(let failure) = error, failure.reason == .full else { throw error }
        try? files.remove(FileName.unfinishedSegment)
        throw .full(needed: bytes, available: try files.availableBytes())
      }
    }
    try files.writeAll(self.bytes, to: file, at: 0)
    try files.synchronize(file)
    try files.rename(spare ?? FileName.unfinishedSegment, to: name)
    try files.synchronizeDirectory()
    return file
  }
}
