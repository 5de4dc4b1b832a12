extension Store {
  /// The size of a snapshot of a real node with this state, prepared keys included, without encoding it.
  ///
  /// Keys and values are counted exactly; their framing is estimated from the mean length. This covers what workloads
  /// write: strings in memory, sessions, and keys that are being moved.
  package var estimatedSnapshotBytes: Int { knownSnapshotBytes + (shard?.encoded().count ?? 0) }

  /// The same without keys that are being moved, which would have to be encoded.
  package var knownSnapshotBytes: Int {
    let (headerBytes, sessionBytes) = (48, 12)
    var bytes = table.byteCount
    if let prepared, prepared.untouched > 0 { bytes += max(0, prepared.keys.byteCount - prepared.replacedBytes) }
    // A frame's length and kind, and the lengths of key and value.
    let framing = 2 + 2 * ByteWriter.size(ofVarint: UInt64(bytes / max(1, keyCount)))
    return headerBytes + bytes + framing * keyCount + sessionBytes * sessionCount
  }
}
