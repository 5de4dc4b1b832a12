import Raft
import RaftKeyValue

/// How long values are.
package enum ValueSize: Hashable, Sendable {
  /// All the same, in bytes.
  case constant(Int)
  /// Uniform between two sizes in bytes.
  case uniform(ClosedRange<Int>)

  package var range: ClosedRange<Int> {
    switch self {
    case .constant(let size): size...size
    case .uniform(let range): range
    }
  }

  func draw(_ random: inout RandomSource) -> Int {
    switch self {
    case .constant(let size): size
    case .uniform(let range):
      range.lowerBound + Int(random.next(below: UInt64(range.upperBound - range.lowerBound) + 1))
    }
  }
}

/// Generates values that identify their writer, so that a checker can tell any two writes apart.
enum ValueMaker {
  /// The mark `client.sequence;`.
  static func mark(_ client: ClientID, _ sequence: SequenceNumber, capacity: Int = 24) -> Value {
    var bytes: Value = []
    bytes.reserveCapacity(max(capacity, 24))
    appendDecimal(client.rawValue, to: &bytes)
    bytes.append(UInt8(ascii: "."))
    appendDecimal(sequence.rawValue, to: &bytes)
    bytes.append(UInt8(ascii: ";"))
    return bytes
  }

  /// A value of `size` bytes: the mark, padded with dots. If the mark does not fit, the value is a hash of it in
  /// letters, digits, `-` and `_`; two such values of n bytes collide with probability 64^-n.
  static func value(_ client: ClientID, _ sequence: SequenceNumber, size: Int) -> Value {
    var bytes = mark(client, sequence, capacity: size)
    if bytes.count <= size {
      bytes.append(contentsOf: repeatElement(UInt8(ascii: "."), count: size - bytes.count))
      return bytes
    }
    var hash = RandomSource.mix(RandomSource.mix(client.rawValue) &+ sequence.rawValue)
    bytes.removeAll(keepingCapacity: true)
    for position in 0..<size {
      if position % 10 == 9 { hash = RandomSource.mix(hash) }
      bytes.append(letters[Int(hash >> UInt64(6 * (position % 10)) & 63)])
    }
    return bytes
  }

  private static let letters = Array("0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz-_".utf8)
}
