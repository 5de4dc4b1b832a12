/// Why bytes are no command or no result.
package enum CodingError: Error, Hashable, Sendable {
  /// The bytes end before what they announce.
  case truncated(at: Int)
  /// The version byte is one that this code does not know.
  case unknownVersion(UInt8)
  /// The byte for the kind is one that this code does not know.
  case unknownKind(UInt8)
  /// A number is longer than it need be, or than 64 bits.
  case malformedNumber(at: Int)
  /// Bytes are left over.
  case trailingBytes(Int)
}

extension CodingError: CustomStringConvertible {
  /// The value as a sentence.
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
