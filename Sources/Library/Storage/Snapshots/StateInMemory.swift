import Raft

/// A state source whose bytes are already in memory.
package struct StateInMemory: StateSource {
  private let content: SnapshotBytes
  private var place = 0

  /// Creates a source positioned at the first byte.
  package init(_ content: SnapshotBytes) { self.content = content }

  package var count: Int { content.count }

  package mutating func next() throws(StorageError) -> [UInt8]? {
    let piece = try content.part(from: place, limit: SnapshotFile.chunkBytes)
    place += piece.count
    return piece.isEmpty ? nil : piece
  }
}
