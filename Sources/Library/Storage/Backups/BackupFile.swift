import Raft

/// The metadata of a backup.
package struct BackupDescription: Hashable, Sendable {
  /// The cluster that it was taken from.
  package var cluster: ClusterID
  /// The last entry that its state reflects.
  package var last: LogPosition

  package init(cluster: ClusterID, last: LogPosition) {
    self.cluster = cluster
    self.last = last
  }
}

/// The layout of a backup file: a header, the state in chunks as in a snapshot file, and a trailer that counts them,
/// because their number is not known when the first one is written.
enum BackupFile {
  static let magic: UInt64 = 0x4B41_4254_4641_5245  // "ERAFTBAK"
  static let version: UInt32 = 1
  static let headerBytes = 56
  static let endBytes = 24

  static func header(_ description: BackupDescription) -> [UInt8] {
    var bytes = [UInt8](repeating: 0, count: headerBytes)
    bytes.withUnsafeMutableBytes { buffer in
      let header = buffer.baseAddress!
      header.put(magic, at: 0)
      header.put(version, at: 8)
      header.put(UInt32(SnapshotFile.chunkBytes), at: 12)
      header.put(description.cluster.high, at: 16)
      header.put(description.cluster.low, at: 24)
      header.put(description.last.index.rawValue, at: 32)
      header.put(description.last.term.rawValue, at: 40)
      header.put(UInt32(0), at: 48)
      header.put(CRC32C.checksum(UnsafeRawBufferPointer(start: header, count: 52)), at: 52)
    }
    return bytes
  }

  /// The trailer: a zero chunk length, a checksum seeded with the number of chunks, the size of the state in bytes, and
  /// the fingerprint of everything before it.
  static func end(chunks: Int, count: Int, fingerprint: UInt32) -> [UInt8] {
    var bytes = [UInt8](repeating: 0, count: endBytes)
    bytes.withUnsafeMutableBytes { buffer in
      let end = buffer.baseAddress!
      end.put(UInt64(count), at: 8)
      end.put(fingerprint, at: 16)
      let content = UnsafeRawBufferPointer(rebasing: UnsafeRawBufferPointer(buffer)[8...])
      end.put(CRC32C.checksum(content, seed: UInt32(truncatingIfNeeded: chunks)), at: 4)
    }
    return bytes
  }
}
