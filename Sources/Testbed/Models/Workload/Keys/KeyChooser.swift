import Raft

/// Chooses keys according to a distribution.
struct KeyChooser: Sendable {
  private enum Method: Sendable {
    case uniform
    case scrambled(ZipfSampler)
    case latest(ZipfSampler)
  }

  /// How many keys exist at the start.
  let initial: Int
  private var method: Method

  init(_ distribution: KeyDistribution, initial: Int) {
    self.initial = initial
    switch distribution {
    case .uniform: method = .uniform
    case .zipfian(let theta): method = .scrambled(ZipfSampler(count: Scramble.items, theta: theta))
    case .latest(let theta): method = .latest(ZipfSampler(count: initial, theta: theta))
    }
  }

  /// The position of a key among those that the site knows, oldest first.
  mutating func position(in space: KeySpace, _ random: inout RandomSource) -> Int {
    let count = space.count(initial: initial)
    switch method {
    case .uniform:
      return Int(random.next(below: UInt64(count)))
    case .scrambled(let sampler):
      return Scramble.position(of: sampler.draw(&random), among: initial)
    case .latest(var sampler):
      if sampler.count < count {
        sampler.grow(to: count)
        method = .latest(sampler)
      }
      return count - 1 - sampler.draw(&random)
    }
  }
}

/// Spreads the ranks of a zipfian distribution over the keys as YCSB does, the same at all sites, so that they share
/// their hot keys.
///
/// Ranks are drawn from a fixed range of ``items``, and a rank's key is its hash modulo the number of keys. So the
/// hottest key's share depends little on that number: with a theta of 0.99 it is 3.8 %, plus a little from colder ranks
/// that hash to the same key.
enum Scramble {
  /// How many ranks there are.
  static let items = 10_000_000_000

  static func position(of rank: Int, among count: Int) -> Int {
    // YCSB treats the hash as signed and takes its absolute value.
    Int(Int64(bitPattern: hash(UInt64(rank))).magnitude % UInt64(count))
  }

  /// The FNV-1a hash of a number's eight bytes, lowest first.
  static func hash(_ number: UInt64) -> UInt64 {
    var hash: UInt64 = 0xCBF2_9CE4_8422_2325
    var rest = number
    for _ in 0..<8 {
      hash = (hash ^ (rest & 0xFF)) &* 0x100_0000_01B3
      rest >>= 8
    }
    return hash
  }
}
