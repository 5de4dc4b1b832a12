/// The unit of log writes: 512 bytes that a disk writes atomically.
///
/// Each sector holds its batch number, its index in the batch, and a checksum bound to its position. So recovery can
/// distinguish three cases that a per-batch checksum cannot: a written sector, one that never reached the disk (zeros,
/// or an older batch in a recycled segment), and a corrupted one. A power loss during an unacknowledged write causes
/// only the second.
package enum Sector {
  /// The sector size in bytes.
  package static let bytes = 512
  /// The size of the header before the payload: checksum, index in the batch, and batch number.
  static let prefix = 16
  /// The payload size in bytes.
  static let capacity = bytes - prefix

  /// The number of sectors needed for a payload of this size.
  static func count(carrying content: Int) -> Int { (content + capacity - 1) / capacity }

  /// Writes the header of a sector whose payload is already in place.
  @inline(__always)
  static func seal(_ sector: UnsafeMutableRawPointer, index: Int, batch: UInt64, at place: Int) {
    sector.put(UInt32(truncatingIfNeeded: index), at: 4)
    sector.put(batch, at: 8)
    sector.put(checksum(UnsafeRawPointer(sector), at: place), at: 0)
  }

  /// The checksum of a sector at the given sector index in its file.
  @inline(__always)
  static func checksum(_ sector: UnsafeRawPointer, at place: Int) -> UInt32 {
    CRC32C.checksum(
      UnsafeRawBufferPointer(start: sector + 4, count: bytes - 4), seed: UInt32(truncatingIfNeeded: place))
  }

  /// Whether a sector is all zeros.
  static func isBlank(_ sector: UnsafeRawPointer) -> Bool {
    for offset in stride(from: 0, to: bytes, by: 8) where sector.get(UInt64.self, at: offset) != 0 { return false }
    return true
  }

  /// The result of checking a sector.
  package enum Condition: Hashable {
    /// All zeros.
    case blank
    /// A sector of a batch, as it was written.
    case intact(batch: UInt64, index: Int)
    /// Neither blank nor intact: the checksum does not match.
    case damaged(checksum: UInt32, computed: UInt32)
  }

  /// Classifies a sector.
  package static func condition(_ sector: UnsafeRawPointer, at place: Int) -> Condition {
    if isBlank(sector) { return .blank }
    let (stored, computed) = (sector.get(UInt32.self, at: 0), checksum(sector, at: place))
    guard stored == computed else { return .damaged(checksum: stored, computed: computed) }
    return .intact(batch: sector.get(at: 8), index: Int(sector.get(UInt32.self, at: 4)))
  }
}
