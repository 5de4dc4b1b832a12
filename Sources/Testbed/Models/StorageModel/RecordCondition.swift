/// The condition in which recovery finds a record.
///
/// A record's header holds its length and has its own checksum, so a corrupt length is always detected. A power loss
/// can leave the last record *torn*, shorter than its length. It was never acknowledged, so it is discarded. A
/// full-length record with a wrong checksum is *damaged*: it may have been acknowledged. So may a short record that
/// another follows, as records are written in order. Dropping either could lose committed data, so the node fails to
/// start.
package enum RecordCondition: Hashable, Sendable {
  /// As it was written.
  case intact
  /// Truncated at the end of the log; recovery discards it.
  case torn
  /// Corrupted after it was written; recovery fails.
  case damaged

  /// Classifies a record of which `present` of its `length` bytes are there.
  package init(
    length: Int, present: Int, isLast: Bool, checksum: UInt64, computed: @autoclosure () -> UInt64
  ) {
    if present < length {
      self = isLast ? .torn : .damaged
    } else {
      self = computed() == checksum ? .intact : .damaged
    }
  }
}
