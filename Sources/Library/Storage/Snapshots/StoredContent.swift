/// A snapshot's content in a file on a real disk, stored as checksummed chunks; see ``SnapshotFile``.
///
/// The file stays open, so it remains readable after it is renamed or unlinked.
final class StoredContent: Sendable {
  /// The size of the content in bytes.
  let count: Int
  /// The draft file, until a log refers to it; nil for a snapshot found at startup.
  let draft: SnapshotDraft.Finished?
  private let file: OpenFile
  /// The file offset of the first chunk.
  private let start: Int

  init(_ file: OpenFile, from start: Int, count: Int, draft: SnapshotDraft.Finished? = nil) {
    self.file = file
    self.start = start
    self.count = count
    self.draft = draft
  }

  /// Reads a range that must exist. Whole chunks are read and verified, so corrupt data is never returned.
  func bytes(in range: Range<Int>) throws(StorageError) -> [UInt8] {
    let size = SnapshotFile.chunkBytes
    let chunks = range.lowerBound / size..<(range.upperBound + size - 1) / size
    let stride = SnapshotFile.chunkHead + size
    let place = start + chunks.lowerBound * stride
    let stored = min(chunks.upperBound * size, count) - chunks.lowerBound * size + chunks.count * SnapshotFile.chunkHead
    let read = try file.bytes(at: place, count: stored)
    var bytes: [UInt8] = []
    bytes.reserveCapacity(range.count)
    for chunk in chunks {
      let head = (chunk - chunks.lowerBound) * stride
      let content = head + SnapshotFile.chunkHead..<min(head + stride, read.count)
      try SnapshotFile.check(read, head: head, content, number: chunk, file.name, at: place + head)
      let first = chunk * size
      let wanted = max(range.lowerBound, first) - first..<min(range.upperBound - first, size)
      bytes.append(contentsOf: read[content.lowerBound + wanted.lowerBound..<content.lowerBound + wanted.upperBound])
    }
    return bytes
  }
}

extension OpenFile {
  /// Reads exactly `count` bytes at `offset`; a short read is reported as corruption.
  fileprivate func bytes(at offset: Int, count: Int) throws(StorageError) -> [UInt8] {
    var done = 0
    var failure: StorageError?
    let bytes = [UInt8](unsafeUninitializedCapacity: count) { buffer, initialized in
      let buffer = UnsafeMutableRawBufferPointer(buffer)
      do throws(StorageError) {
        while done < count {
          let read = try read(at: offset + done, into: UnsafeMutableRawBufferPointer(rebasing: buffer[done...]))
          if read == 0 { break }
          done += read
        }
      } catch {
        failure = error
      }
      initialized = done
    }
    if let failure { throw failure }
    guard done == count else {
      throw .damaged(name, offset + done, found: "the end of the file", expected: "\(count - done) more bytes")
    }
    return bytes
  }
}
