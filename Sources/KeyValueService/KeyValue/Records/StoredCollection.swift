/// The metadata of a list, set, hash or sorted set: the value of the record under its key.
struct StoredCollection: Sendable {
  enum Kind: UInt8, Sendable {
    case list = 1
    case set = 2
    case hash = 3
    case sortedSet = 4
  }

  let kind: Kind
  /// The number that prefixes its elements' record names.
  let number: UInt64
  /// How many elements it has.
  var count = 0
  /// The sum of the hashes of its elements.
  var sum: UInt64 = 0
  /// The position of a list's first element.
  var first: Int64 = 0

  /// How many bytes of the encoding hold the number.
  static let numberBytes = 8

  init(_ kind: Kind, number: UInt64) {
    self.kind = kind
    self.number = number
  }

  var encoded: [UInt8] {
    var bytes: [UInt8] = []
    bytes.reserveCapacity(33)
    bytes.append(bigEndian: number)
    bytes.append(bigEndian: UInt64(count))
    bytes.append(bigEndian: sum)
    bytes.append(bigEndian: UInt64(bitPattern: first))
    bytes.append(kind.rawValue)
    return bytes
  }

  /// Decodes the output of ``encoded``; nil for any other bytes.
  init?(_ bytes: [UInt8]) {
    guard bytes.count == 33, let kind = Kind(rawValue: bytes[32]), let count = Int(exactly: bytes.bigEndian(at: 8))
    else {
      return nil
    }
    self.init(kind, number: bytes.bigEndian(at: 0))
    self.count = count
    sum = bytes.bigEndian(at: 16)
    first = Int64(bitPattern: bytes.bigEndian(at: 24))
  }

  /// The record name of the list element at a zero-based index.
  func item(_ place: Int) -> RecordName { .item(first + Int64(place), of: number) }

  func member(_ name: [UInt8]) -> RecordName { .member(name, of: number) }
}

extension Records {
  /// Sets an element, and returns whether it is new.
  @discardableResult
  mutating func set(_ name: RecordName, _ value: [UInt8], in collection: inout StoredCollection) -> Bool {
    let (old, new) = set(name, value)
    collection.sum = collection.sum &- (old ?? 0) &+ new
    return old == nil
  }

  /// Removes an element, and returns whether it existed.
  @discardableResult
  mutating func remove(_ name: RecordName, from collection: inout StoredCollection) -> Bool {
    guard let old = remove(name) else { return false }
    collection.sum &-= old
    return true
  }
}
