/// Interns byte strings as dense IDs, counted from 0 in order of first occurrence.
struct ByteInterner<Bytes: ByteString>: Sendable {
  /// The byte strings by ID.
  private(set) var strings: ContiguousArray<Bytes> = []
  private var hashes: ContiguousArray<UInt64> = []
  /// Open addressing with linear probing. A slot holds the upper half of a string's hash, and its ID plus one in the
  /// lower half; 0 is empty. So a string is compared only when it almost certainly matches.
  private var slots: ContiguousArray<UInt64> = ContiguousArray(repeating: 0, count: 64)

  /// The ID of a byte string; assigns one if the string is new.
  mutating func number(of bytes: Bytes) -> Int32 {
    let hash = bytes.quickHash
    var slot = Int(truncatingIfNeeded: hash) & (slots.count - 1)
    while slots[slot] != 0 {
      let number = Int32(truncatingIfNeeded: slots[slot]) - 1
      if (slots[slot] ^ hash) >> 32 == 0, strings[Int(number)].hasSameBytes(as: bytes) { return number }
      slot = (slot + 1) & (slots.count - 1)
    }
    strings.append(bytes)
    hashes.append(hash)
    slots[slot] = ByteInterner.entry(hash, count: strings.count)
    if strings.count * 2 > slots.count { grow() }
    return Int32(strings.count - 1)
  }

  private mutating func grow() {
    let count = slots.count * 2
    slots = ContiguousArray(repeating: 0, count: count)
    for number in strings.indices {
      var slot = Int(truncatingIfNeeded: hashes[number]) & (count - 1)
      while slots[slot] != 0 { slot = (slot + 1) & (count - 1) }
      slots[slot] = ByteInterner.entry(hashes[number], count: number + 1)
    }
  }

  /// The table entry for the last of `count` strings.
  private static func entry(_ hash: UInt64, count: Int) -> UInt64 { (hash >> 32) << 32 | UInt64(count) }
}
