import Raft

/// Why a server must not start from its storage: acknowledged data may be lost or corrupt.
package enum StorageOpenError: Error, Hashable, Sendable, CustomStringConvertible {
  /// The storage has no identity, although the member was set up before.
  case identityMissing(expected: StorageIdentity)
  /// The storage belongs to another member, or has a different storage ID.
  case identityMismatch(expected: StorageIdentity, found: StorageIdentity)
  /// A record is complete, but its checksum does not match its content.
  case recordDamaged(StoredRecord, checksum: UInt64, computed: UInt64)
  /// A storage file is corrupt.
  case fileDamaged(FileDamage)
  /// The directory is already set up, and is never reinitialised.
  case alreadySetUp(StorageIdentity)
  /// The directory contains unrelated files, or storage files without an identity file.
  case foreignDirectory(path: String, found: String)
  /// An earlier process found the storage unsafe to use, and left a ``RejectionMarker``.
  case rejected(marker: String, reason: String)

  /// A readable message.
  package var description: String {
    switch self {
    case .identityMissing(let expected):
      "the storage is empty but should be that of \(expected): its votes and acknowledgements are lost"
    case .identityMismatch(let expected, let found):
      "the storage is that of \(found), not that of \(expected)"
    case .recordDamaged(let record, let checksum, let computed):
      "\(record) is damaged: its checksum is 0x\(hex(checksum)), that of its content 0x\(hex(computed))"
    case .fileDamaged(let damage): damage.description
    case .alreadySetUp(let found): "the directory holds the storage of \(found) already"
    case .foreignDirectory(let path, let found):
      "\(path) is neither a data directory nor empty: it contains \(found); expected an empty directory"
    case .rejected(let marker, let reason): "the data directory is permanently rejected (\(marker)): \(reason)"
    }
  }
}
