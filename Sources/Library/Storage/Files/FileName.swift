/// The names of the files in a data directory.
package enum FileName {
  static let lock = "LOCK"
  package static let identity = "IDENTITY"
  static let rejection = "REJECTED"
  static let unfinishedIdentity = "IDENTITY.tmp"
  package static let unfinishedSnapshot = "snapshot.tmp"
  static let unfinishedSegment = "segment.tmp"
  static let spare = "spare-"
  /// The name prefix of a large snapshot while it is being written. Every version deletes "spare-" files at startup.
  static let draft = spare + "snapshot-"

  /// Parses a name that consists of a prefix and 16 hexadecimal digits; nil for other names.
  static func number(_ name: String, prefix: String) -> UInt64? {
    guard name.hasPrefix(prefix), let number = UInt64(name.dropFirst(prefix.utf8.count), radix: 16) else { return nil }
    return name == prefix + hex(number, digits: 16) && number <= RecordLayout.largestNumber ? number : nil
  }

  /// Whether the name is that of a storage file.
  static func isOurs(_ name: String) -> Bool {
    [lock, identity, rejection, unfinishedIdentity, unfinishedSnapshot, unfinishedSegment].contains(name)
      || name.hasPrefix(spare) || SegmentHeader.number(name) != nil || SnapshotFile.number(name) != nil
  }
}
