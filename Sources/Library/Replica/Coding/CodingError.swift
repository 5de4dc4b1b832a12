/// Why bytes cannot be decoded as a command or a result.
package enum CodingError: Error, Hashable, Sendable {
  /// The input is truncated.
  case truncated(at: Int)
  /// The version byte is unknown.
  case unknownVersion(UInt8)
  /// The tag byte is unknown.
  case unknownKind(UInt8)
  /// A varint is not in its shortest form, or exceeds 64 bits.
  case malformedNumber(at: Int)
  /// Bytes are left over.
  case trailingBytes(Int)
}

extension CodingError: CustomStringConvertible {
  package var description: String {
    switch self {
    case .truncated(let place): "the bytes end at byte \(place), before what they announce"
    case .unknownVersion(let version): "the encoding has version \(version), which this program does not know"
    case .unknownKind(let kind): "\(kind) stands for nothing that this program knows"
    case .malformedNumber(let place): "at byte \(place) there is no number as this program writes it"
    case .trailingBytes(let count): "\(count) bytes are left over"
    }
  }
}
