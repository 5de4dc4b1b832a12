import Raft

extension Entry {
  /// A 64-bit digest of the entry's payload, excluding the term.
  var payloadDigest: UInt64 {
    switch payload {
    case .empty: return 1
    case .command(let bytes): return bytes.quickHash
    case .configuration(let change):
      var digest = RandomSource.mix(2)
      func add(_ word: UInt64) { digest = RandomSource.mix(digest ^ word &* 0x9E37_79B9_7F4A_7C15) }
      switch change.transition {
      case .automatic: add(1)
      case .jointThenLeave: add(2)
      case .jointUntilTold: add(3)
      }
      for (kind, value) in change.fields { add(UInt64(kind.rawValue + 1) << 32 | UInt64(value)) }
      return digest
    }
  }
}
