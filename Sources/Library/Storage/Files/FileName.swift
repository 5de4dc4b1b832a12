/// The names of the files of a storage.
package enum FileName {
  package static let lock = "LOCK"
  package static let identity = "IDENTITY"
  static let rejection = "REJECTED"
  static let unfinishedIdentity = "IDENTITY.tmp"
  package static let unfinishedSnapshot = "snapshot.tmp"
  static let unfinishedSegment = "segment.tmp"
  static let spare = "spare-"
  /// What a large snapshot is called while it is made. Every version removes what begins with "spare-" when it starts.
  static let draft = spare + "snapshot-"

  /// The number in a name of a prefix and 16 hexadecimal digits; nil for other names.
  static func number(_ name: String, prefix: String) -> UInt64? {
    guard name.hasPrefix(prefix), let number = UInt64(name.dropFirst(prefix.utf8.count), radix: 16) else { return nil }
    return name == prefix + hex(number, digits: 16) && number <= RecordLayout.largestNumber ? number : nil
  }

  /// Whether a file of this name belongs to a storage.
  static func isOurs(_ name: String) -> Bool {
    [lock, identity, rejection, unfinishedIdentity, unfinishedSnapshot, unfinishedSegment].contains(name)
      || name.hasPrefix(spare) || SegmentHeader.number(name) != nil || SnapshotFile.number(name) != nil
  }
}
