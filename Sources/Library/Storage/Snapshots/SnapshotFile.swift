import Raft

/// The layout of a snapshot's file: a header with the description, then the content in chunks, each with its checksum.
package enum SnapshotFile {
  static let magic: UInt64 = 0x504E_5354_4641_5245  // "ERAFTSNP"
  static let version: UInt32 = 1
  /// The version for a configuration with witnesses or a commit quorum. They follow the members.
  static let extendedVersion: UInt32 = 2
  /// The size of the header up to the configuration's members, and the size of a chunk's header.
  static let headerBytes = 72
  static let chunkHead = 8
  /// The bytes of content in every chunk but the last.
  static let chunkBytes = 64 << 10
  /// The maximum length of a configuration's member list: one for each node ID.
  static let mostMembers = 65_536

  static let hasContent: UInt32 = 1
  static let leavesAutomatically: UInt32 = 2

  static func name(_ number: UInt64) -> String { "snapshot-" + hex(number, digits: 16) }

  /// The number in a snapshot's name; nil for other names.
  package static func number(_ name: String) -> UInt64? { FileName.number(name, prefix: "snapshot-") }

  /// Encodes a snapshot's header; `content` is nil for the bootstrap snapshot that setup writes.
  static func header(_ description: SnapshotDescription, number: UInt64, content: Int?) -> [UInt8] {
    let configuration = description.configuration
    let lists = [configuration.voters, configuration.outgoing, configuration.learners, configuration.learnersNext]
    let quorums = [configuration.commitQuorum, configuration.outgoingCommitQuorum].map { UInt32($0.rawValue) }
    let extra = configuration.isExtended ? configuration.witnesses.map(\.rawValue) + quorums : []
    let count = headerBytes + 4 * lists.reduce(extra.count) { $0 + $1.count } + 4
    var bytes = [UInt8](repeating: 0, count: count)
    bytes.withUnsafeMutableBytes { buffer in
      let header = buffer.baseAddress!
      header.put(magic, at: 0)
      header.put(extra.isEmpty ? version : extendedVersion, at: 8)
      header.put(
        (content == nil ? 0 : hasContent) | (configuration.leavesAutomatically ? leavesAutomatically : 0), at: 12)
      header.put(number, at: 16)
      header.put(description.last.index.rawValue, at: 24)
      header.put(description.last.term.rawValue, at: 32)
      header.put(UInt64(content ?? 0), at: 40)
      header.put(UInt32(chunkBytes), at: 48)
      header.put(UInt32(configuration.witnesses.count), at: 52)
      var place = headerBytes
      for (list, members) in lists.enumerated() {
        header.put(UInt32(members.count), at: 56 + 4 * list)
        for member in members {
          header.put(member.rawValue, at: place)
          place += 4
        }
      }
      for word in extra {
        header.put(word, at: place)
        place += 4
      }
      header.put(CRC32C.checksum(UnsafeRawBufferPointer(start: header, count: place)), at: place)
    }
    return bytes
  }

  /// A chunk's header: its length, and a checksum of the length and the bytes, seeded with the chunk number.
  static func chunkHead(_ bytes: UnsafeRawBufferPointer, number: Int) -> (length: UInt32, checksum: UInt32) {
    let length = UInt32(bytes.count)
    let seed = withUnsafeBytes(of: length.littleEndian) {
      CRC32C.checksum($0, seed: UInt32(truncatingIfNeeded: number))
    }
    return (length, CRC32C.checksum(bytes, seed: seed))
  }

  /// Starts a file's running checksum, which covers the header's bytes and then each chunk's checksum.
  static func fingerprint(_ bytes: [UInt8]) -> UInt32 { bytes.withUnsafeBytes { CRC32C.checksum($0) } }

  static func fingerprint(_ earlier: UInt32, adding checksum: UInt32) -> UInt32 {
    withUnsafeBytes(of: checksum.littleEndian) { CRC32C.checksum($0, seed: earlier) }
  }
}
