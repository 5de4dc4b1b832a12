import Raft
import RaftStorage

/// A state whose bytes are there.
package struct StateInMemory: StateSource {
  private let content: SnapshotBytes
  private var place = 0

  /// Begins with the first byte.
  package init(_ content: SnapshotBytes) { self.content = content }

  package var count: Int { content.count }

  package mutating func next() throws(StorageError) -> [UInt8]? {
    let piece = try content.part(from: place, limit: SnapshotFile.chunkBytes)
    place += piece.count
    return piece.isEmpty ? nil : piece
  }
}
