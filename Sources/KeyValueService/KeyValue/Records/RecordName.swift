/// The key under which a record is stored. Names are ordered bytewise.
///
/// Each collection has a number that prefixes its elements, so they are contiguous and a rename does not move them:
///
/// | bytes | the record's value |
/// | --- | --- |
/// | 1, hash of the key, key | what collection the key holds |
/// | 2, key | when the key expires |
/// | 3, when, key | nothing: the keys that expire in their order |
/// | 4, number | nothing: the elements under the number are to be removed |
/// | 5, number, 1, hash of the member, member | the value of a hash's field, or the score |
/// | 5, number, 2, place | an element of a list |
/// | 5, number, 3, score, member | nothing: the members of a sorted set in their order |
///
/// Numbers are eight bytes, big-endian. Members are ordered by hash, so a random position gives a random member, and a
/// scan can resume regardless of insertions and removals.
struct RecordName: Hashable, Comparable, Sendable {
  let bytes: [UInt8]

  init(_ bytes: [UInt8]) { self.bytes = bytes }

  /// The record type: the first byte of its name.
  enum Kind: UInt8 {
    case collection = 1
    case deadline = 2
    case due = 3
    case abandoned = 4
    case element = 5
  }

  /// The type of an element record: the byte after the collection's number.
  enum Element: UInt8 {
    case member = 1
    case item = 2
    case rank = 3
  }

  var kind: Kind? { bytes.first.flatMap(Kind.init) }

  static func collection(_ key: Key) -> RecordName { .init(.collection, order(of: key), key) }

  static func deadline(_ key: Key) -> RecordName { .init(.deadline, nil, key) }

  static func due(_ deadline: Int64, _ key: Key) -> RecordName { .init(.due, ascending(deadline), key) }

  static func abandoned(_ number: UInt64) -> RecordName { .init(.abandoned, number, Key([])) }

  static func member(_ name: [UInt8], of number: UInt64) -> RecordName {
    element(.member, of: number, order(of: name), name)
  }

  static func item(_ place: Int64, of number: UInt64) -> RecordName { element(.item, of: number, ascending(place), []) }

  static func rank(_ score: Double, _ name: [UInt8], of number: UInt64) -> RecordName {
    element(.rank, of: number, ascending(score), name)
  }

  static func element(_ kind: Element, of number: UInt64, _ order: UInt64, _ name: [UInt8]) -> RecordName {
    var bytes: [UInt8] = []
    bytes.reserveCapacity(18 + name.count)
    bytes.append(Kind.element.rawValue)
    bytes.append(bigEndian: number)
    bytes.append(kind.rawValue)
    bytes.append(bigEndian: order)
    bytes.append(contentsOf: name)
    return RecordName(bytes)
  }

  private init(_ kind: Kind, _ number: UInt64?, _ key: Key) {
    var bytes: [UInt8] = []
    bytes.reserveCapacity(9 + key.count)
    bytes.append(kind.rawValue)
    if let number { bytes.append(bigEndian: number) }
    key.withBytes { bytes.append(contentsOf: $0) }
    self.bytes = bytes
  }

  // MARK: Reading

  /// The key in the name of a collection record or a due-key record.
  var key: Key { bytes.dropFirst(9).withUnsafeBufferPointer { Key(copying: $0) } }
  /// The number in a record's name: a key's expiry time, or the number of an abandoned collection.
  var number: UInt64 { bytes.bigEndian(at: 1) }
  /// The hash, the position or the score of an element.
  var order: UInt64 { bytes.bigEndian(at: 10) }
  /// The name of a collection's member.
  var member: [UInt8] { Array(bytes.dropFirst(18)) }

  /// The name that the element has in another collection.
  func element(of number: UInt64) -> RecordName {
    var bytes = bytes
    withUnsafeBytes(of: number.bigEndian) { bytes.replaceSubrange(1..<9, with: $0) }
    return RecordName(bytes)
  }

  // MARK: Order

  /// The sort key of a name: its hash.
  static func order(of name: [UInt8]) -> UInt64 { order(of: Key(name)) }

  /// The sort key of a key: its hash.
  static func order(of name: Key) -> UInt64 {
    var hash = StableHash(seed: 0x5CA)
    hash.combine(name)
    return hash.value
  }

  /// An order-preserving unsigned encoding of a signed integer.
  static func ascending(_ value: Int64) -> UInt64 { UInt64(bitPattern: value) ^ (1 << 63) }

  /// An order-preserving unsigned encoding of a score; +0 and -0 are equal.
  static func ascending(_ score: Double) -> UInt64 {
    let bits = score == 0 ? 0 : score.bitPattern
    return bits >> 63 == 0 ? bits | 1 << 63 : ~bits
  }

  /// Decodes a score from its order-preserving encoding.
  static func score(_ order: UInt64) -> Double { Double(bitPattern: order >> 63 == 1 ? order ^ (1 << 63) : ~order) }

  /// Compares eight bytes at a time, because the names of one collection share a prefix.
  static func < (left: RecordName, right: RecordName) -> Bool {
    left.bytes.withUnsafeBytes { left in
      right.bytes.withUnsafeBytes { right in
        let common = min(left.count, right.count)
        var offset = 0
        while offset + 8 <= common {
          let (first, second) = (
            left.loadUnaligned(fromByteOffset: offset, as: UInt64.self),
            right.loadUnaligned(fromByteOffset: offset, as: UInt64.self)
          )
          if first != second { return first.bigEndian < second.bigEndian }
          offset += 8
        }
        while offset < common {
          if left[offset] != right[offset] { return left[offset] < right[offset] }
          offset += 1
        }
        return left.count < right.count
      }
    }
  }

  static func <= (left: RecordName, right: RecordName) -> Bool { !(right < left) }
}

/// A half-open range of record names.
struct RecordRange {
  var lower: RecordName
  var upper: RecordName

  /// All records of a kind.
  init(_ kind: RecordName.Kind) {
    lower = RecordName([kind.rawValue])
    upper = RecordName([kind.rawValue + 1])
  }

  /// A collection's records of one kind, starting at `order`.
  init(_ kind: RecordName.Element, of number: UInt64, from order: UInt64 = 0) {
    lower = .element(kind, of: number, order, [])
    upper = RecordRange.end(of: kind, number)
  }

  /// All records of a collection.
  init(elementsOf number: UInt64) {
    lower = .element(.member, of: number, 0, [])
    upper = RecordRange.end(of: .rank, number)
  }

  init(from lower: RecordName, to upper: RecordName) {
    self.lower = lower
    self.upper = upper
  }

  private static func end(of kind: RecordName.Element, _ number: UInt64) -> RecordName {
    var bytes = Array(RecordName.element(kind, of: number, 0, []).bytes.prefix(10))
    bytes[9] += 1
    return RecordName(bytes)
  }
}

extension [UInt8] {
  mutating func append(bigEndian value: UInt64) {
    Swift.withUnsafeBytes(of: value.bigEndian) { append(contentsOf: $0) }
  }

  /// The big-endian 64-bit number at an offset; zero if fewer than eight bytes remain.
  func bigEndian(at offset: Int) -> UInt64 {
    guard offset + 8 <= count else { return 0 }
    return withUnsafeBytes { UInt64(bigEndian: $0.loadUnaligned(fromByteOffset: offset, as: UInt64.self)) }
  }
}
