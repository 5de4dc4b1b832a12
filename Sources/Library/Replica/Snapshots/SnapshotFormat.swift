import Raft

/// The framing of a snapshot: a magic number, a version byte, then frames. A frame is a varint length and that many
/// bytes, the first of which is its kind.
///
/// The frames are a header, the state's leading sections, the sessions in order of last use, the state's trailing
/// sections, and a trailer with a 64-bit checksum. Each frame is hashed separately and the hashes are combined in
/// order, so the checksum does not depend on chunk boundaries. A state uses the lowest version that can represent it,
/// so that older releases can read it if possible.
package enum SnapshotFormat {
  static let magic: [UInt8] = Array("eRKV".utf8)
  package static let version: UInt8 = 1
  /// The header also has a ``SnapshotHeader/Records``.
  package static let versionWithRecords: UInt8 = 2
  /// There is a ``MachineSection``; the header may have records or not.
  package static let versionWithMachine: UInt8 = 3
  static let checksumSeed: UInt64 = 0x534E_4150

  /// The kinds of frames that belong to the framing.
  enum Kind {
    static let header: UInt8 = 1
    static let session: UInt8 = 3
    static let trailer: UInt8 = 4
  }

  /// The maximum size in bytes of one piece of a long encoding, so that it fits into a frame under any limits.
  package static func pieceBytes(_ limits: StoreLimits) -> Int { min(limits.valueBytes, 1 << 20) }

  /// The hash of the frame in `range`.
  static func frameHash(_ bytes: [UInt8], in range: Range<Int>) -> UInt64 {
    var hash = StableHash(seed: checksumSeed)
    hash.combine(bytes, in: range)
    return hash.value
  }
}

/// The first frame, which describes the state and says how many frames follow.
package struct SnapshotHeader: Sendable {
  /// The number of frames in a timed state's second section, and its clock.
  package typealias Records = (count: UInt64, clock: Int64)

  var limits: StoreLimits
  var appliedIndex = LogIndex.zero
  var watermark = SequenceNumber(0)
  /// The number of frames in the state's first section.
  package var entries: UInt64 = 0
  var sessions: UInt64 = 0
  package var records: Records?
}

extension SnapshotHeader {
  func write(to writer: inout ByteWriter) {
    for limit in [limits.sessions, limits.keyBytes, limits.valueBytes] { writer.varint(UInt64(limit)) }
    for number in [appliedIndex.rawValue, watermark.rawValue, entries, sessions] { writer.varint(number) }
    guard let records else { return }
    writer.varint(records.count)
    writer.signedVarint(records.clock)
  }

  init(from reader: inout ByteReader) throws(CodingError) {
    limits = StoreLimits(
      sessions: Int(clamping: try reader.varint()), keyBytes: Int(clamping: try reader.varint()),
      valueBytes: Int(clamping: try reader.varint()))
    appliedIndex = LogIndex(try reader.varint())
    watermark = SequenceNumber(try reader.varint())
    entries = try reader.varint()
    sessions = try reader.varint()
    if reader.remaining > 0 { records = (try reader.varint(), try reader.signedVarint()) }
  }
}
