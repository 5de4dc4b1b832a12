/// Why a snapshot is invalid.
package enum SnapshotError: Error, Hashable, Sendable {
  /// The magic number is wrong.
  case notASnapshot
  /// The format version is unknown.
  case unknownVersion(UInt8)
  /// The snapshot was made with different limits, so replicas would diverge.
  case otherLimits(StoreLimits)
  /// A part of the snapshot is longer than the limits allow.
  case frameTooLong(UInt64, offset: Int)
  /// A part of the snapshot is malformed.
  case malformed(CodingError, offset: Int)
  /// The parts are out of order.
  case wrongOrder(offset: Int)
  /// The number of keys or sessions does not match the header.
  case wrongCount(offset: Int)
  /// The checksum does not match.
  case checksumMismatch
  /// There are bytes after the trailer.
  case trailingBytes(offset: Int)
  /// The snapshot is truncated.
  case incomplete(bytes: Int)
  /// The snapshot contains a state machine, but this state hosts none.
  case noStateMachine
  /// The hosted state machine cannot read its part; the text says why.
  case refused(String)
}

extension SnapshotError: CustomStringConvertible {
  package var description: String {
    switch self {
    case .notASnapshot: "the bytes do not begin like a snapshot"
    case .unknownVersion(let version): "it has version \(version) of the format, which this program does not know"
    case .otherLimits(let limits):
      "it was made with other limits, for \(limits.sessions) sessions, keys of \(limits.keyBytes) and values of \(limits.valueBytes) bytes: replicas "
        + "need the same"
    case .frameTooLong(let bytes, let offset):
      "the part at byte \(offset) says that it has \(bytes) bytes, which is too much"
    case .malformed(let error, let offset): "the part at byte \(offset) cannot be read: \(error)"
    case .wrongOrder(let offset): "the part at byte \(offset) is not the one that belongs there"
    case .wrongCount(let offset): "up to byte \(offset) there are not as many keys or sessions as announced"
    case .checksumMismatch: "the checksum does not fit the bytes"
    case .trailingBytes(let offset): "it goes on after its end at byte \(offset)"
    case .incomplete(let bytes): "it ends too early, after \(bytes) bytes"
    case .noStateMachine:
      "it is of a group that replicates a program's own state machine, which this program does not have"
    case .refused(let reason): "the state machine cannot read its part: \(reason)"
    }
  }
}
