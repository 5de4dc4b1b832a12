import Raft

/// A link's random stream, which determines its jitter, loss and duplication.
///
/// While only jitter is drawn, it is precomputed in batches: the code for logarithms and cosines is then fetched once
/// per batch, and no message waits for its result. The values are the same as with single draws.
struct LinkDraws: Sendable {
  private(set) var jitter = Jitter.none
  /// The stream's state after all draws, including precomputed ones.
  private var random: RandomSource
  /// The stream's state before the current batch.
  private var beforeAhead: RandomSource
  /// The batch of precomputed jitters, in nanoseconds.
  private var ahead = SIMD16<Int64>()
  /// How many of them are used up.
  private var taken = SIMD16<Int64>.scalarCount

  init(_ random: RandomSource) { (self.random, beforeAhead) = (random, random) }

  var hasJitter: Bool { jitter != .none }

  /// The next jitter on a link that draws nothing else.
  @inline(__always)
  mutating func nextJitter() -> TimeSpan {
    if case .none = jitter { return .zero }
    if taken == ahead.scalarCount { drawAhead() }
    defer { taken += 1 }
    return TimeSpan(nanoseconds: ahead[taken])
  }

  /// The next jitter on a link that also draws loss or duplication; nothing is precomputed.
  mutating func singleJitter() -> TimeSpan {
    putBack()
    return jitter.sample(&random)
  }

  /// Returns true with the given probability.
  mutating func nextBool(probability: Double) -> Bool {
    putBack()
    return random.nextBool(probability: probability)
  }

  /// Switches to another jitter model.
  mutating func adopt(_ model: Jitter) {
    guard model != jitter else { return }
    putBack()
    jitter = model
  }

  @inline(never)
  private mutating func drawAhead() {
    beforeAhead = random
    for place in ahead.indices { ahead[place] = jitter.sample(&random).nanoseconds }
    taken = 0
  }

  /// Rewinds the stream to undo the unused precomputed draws.
  private mutating func putBack() {
    guard taken < ahead.scalarCount else { return }
    random = beforeAhead
    for _ in 0..<taken { _ = jitter.sample(&random) }
    taken = ahead.scalarCount
  }
}
