import Raft

extension RandomSource {
  /// Derives a stream from a name, so that it does not depend on what else a spec lists, or in which order.
  package init(seed: UInt64, name: String) {
    // FNV-1a: unlike `Hasher`, the same in every process.
    self.init(seed: seed, stream: name.utf8.reduce(0xCBF2_9CE4_8422_2325) { ($0 ^ UInt64($1)) &* 0x100_0000_01B3 })
  }

  /// Derives the seed of a family of streams from a name.
  static func seed(_ seed: UInt64, name: String) -> UInt64 {
    var random = RandomSource(seed: seed, name: name)
    return random.next()
  }
}
