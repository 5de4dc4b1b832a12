/// A chunk of a snapshot as it travels.
protocol SnapshotChunk: Sendable {
  var offset: Int { get }
  var bytes: [UInt8] { get }
}

extension InstallSnapshot: SnapshotChunk {}
extension FeedSnapshot: SnapshotChunk {}

/// Chunks that overtook others, kept until those are here, as far as there is room.
struct EarlyChunks<Chunk: SnapshotChunk>: Sendable {
  /// The most that are kept, however small they are.
  static var capacity: Int { 1_024 }

  /// In order of their offsets, no two with the same.
  private var chunks: ContiguousArray<Chunk> = []
  private var bytes = 0

  /// Keeps a chunk unless it is here already, or would make more than `limit` bytes.
  mutating func keep(_ chunk: Chunk, limit: Int) {
    guard chunks.count < EarlyChunks.capacity, bytes + chunk.bytes.count <= limit else { return }
    let place = chunks.firstIndex { chunk.offset <= $0.offset } ?? chunks.count
    guard place == chunks.count || chunks[place].offset != chunk.offset else { return }
    chunks.insert(chunk, at: place)
    bytes += chunk.bytes.count
  }

  /// Takes out the chunk that begins at `offset`, and forgets those before it.
  mutating func removeChunk(at offset: Int) -> Chunk? {
    while let first = chunks.first, first.offset <= offset {
      chunks.removeFirst()
      bytes -= first.bytes.count
      if first.offset == offset { return first }
    }
    return nil
  }
}
