/// A message that carries a snapshot chunk.
protocol SnapshotChunk: Sendable {
  var offset: Int { get }
  var bytes: [UInt8] { get }
}

extension InstallSnapshot: SnapshotChunk {}
extension FeedSnapshot: SnapshotChunk {}

/// A bounded reorder buffer for snapshot chunks that arrive before their predecessors.
struct EarlyChunks<Chunk: SnapshotChunk>: Sendable {
  /// The maximum number of chunks, regardless of their size.
  static var capacity: Int { 1_024 }

  /// Sorted by offset, without duplicates.
  private var chunks: ContiguousArray<Chunk> = []
  private var bytes = 0

  /// Buffers a chunk, unless it is a duplicate or the buffer would exceed `limit` bytes.
  mutating func keep(_ chunk: Chunk, limit: Int) {
    guard chunks.count < EarlyChunks.capacity, bytes + chunk.bytes.count <= limit else { return }
    let place = chunks.firstIndex { chunk.offset <= $0.offset } ?? chunks.count
    guard place == chunks.count || chunks[place].offset != chunk.offset else { return }
    chunks.insert(chunk, at: place)
    bytes += chunk.bytes.count
  }

  /// Removes and returns the chunk that begins at `offset`, and drops earlier ones.
  mutating func removeChunk(at offset: Int) -> Chunk? {
    while let first = chunks.first, first.offset <= offset {
      chunks.removeFirst()
      bytes -= first.bytes.count
      if first.offset == offset { return first }
    }
    return nil
  }
}
