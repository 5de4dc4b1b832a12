/// Gives equal byte strings equal small numbers, counted from 0 in the order of first sight.
struct ByteInterner: Sendable {
  /// The byte strings, one behind the other: arrays of their own would each be fetched from somewhere else.
  private var contents: ContiguousArray<UInt8> = []
  /// Where each of them begins, and where the last one ends.
  private var starts: ContiguousArray<Int> = [0]
  private var hashes: ContiguousArray<UInt64> = []
  /// Open addressing with linear probing: the upper half of a string's hash, and its number plus one below; 0 is empty. So
  /// a string is looked at only when it is nearly certain to be the one.
  private var slots: ContiguousArray<UInt64> = ContiguousArray(repeating: 0, count: 64)

  /// How many byte strings there are.
  var count: Int { hashes.count }

  /// The byte string with a number.
  subscript(number: Int) -> [UInt8] { Array(contents[starts[number]..<starts[number + 1]]) }

  /// The number of a byte string, given to it now when it has none yet.
  mutating func number(of bytes: UnsafeBufferPointer<UInt8>) -> Int32 {
    let hash = ByteInterner.hash(UnsafeRawBufferPointer(bytes))
    var slot = Int(truncatingIfNeeded: hash) & (slots.count - 1)
    while slots[slot] != 0 {
      let number = Int32(truncatingIfNeeded: slots[slot]) - 1
      if (slots[slot] ^ hash) >> 32 == 0, string(Int(number), equals: bytes) { return number }
      slot = (slot + 1) & (slots.count - 1)
    }
    contents.append(contentsOf: bytes)
    starts.append(contents.count)
    hashes.append(hash)
    slots[slot] = ByteInterner.entry(hash, count: count)
    if count * 2 > slots.count { grow() }
    return Int32(count - 1)
  }

  private func string(_ number: Int, equals bytes: UnsafeBufferPointer<UInt8>) -> Bool {
    let start = starts[number]
    guard starts[number + 1] - start == bytes.count else { return false }
    return contents.withUnsafeBufferPointer { contents in
      // Without a branch, so that the compiler has many bytes looked at together.
      var differences: UInt8 = 0
      for place in bytes.indices { differences |= contents[start &+ place] ^ bytes[place] }
      return differences == 0
    }
  }

  private mutating func grow() {
    let count = slots.count * 2
    slots = ContiguousArray(repeating: 0, count: count)
    for number in hashes.indices {
      var slot = Int(truncatingIfNeeded: hashes[number]) & (count - 1)
      while slots[slot] != 0 { slot = (slot + 1) & (count - 1) }
      slots[slot] = ByteInterner.entry(hashes[number], count: number + 1)
    }
  }

  /// What stands in the table for the last of `count` strings.
  private static func entry(_ hash: UInt64, count: Int) -> UInt64 { (hash >> 32) << 32 | UInt64(count) }

  /// A 64-bit hash of a byte string: a widening multiplication per eight bytes.
  static func hash(_ bytes: UnsafeRawBufferPointer) -> UInt64 {
    var hash = 0x9E37_79B9_7F4A_7C15 ^ UInt64(bytes.count)
    var offset = 0
    while offset + 8 <= bytes.count {
      hash = fold(hash, UInt64(littleEndian: bytes.loadUnaligned(fromByteOffset: offset, as: UInt64.self)))
      offset += 8
    }
    var tail: UInt64 = 0
    while offset < bytes.count {
      tail = tail << 8 | UInt64(bytes[offset])
      offset += 1
    }
    return fold(hash, tail)
  }

  @inline(__always)
  private static func fold(_ hash: UInt64, _ word: UInt64) -> UInt64 {
    let product = (hash ^ word ^ 0xA076_1D64_78BD_642F).multipliedFullWidth(by: 0xE703_7ED1_A0B4_28DB ^ hash)
    return product.high ^ product.low &+ word
  }
}
