import Raft

/// The random stream of a link, from which come its jitter, its losses and its duplicates.
///
/// As long as nothing but jitter is asked for, that is drawn for many messages at once: the code for logarithms and cosines is then fetched
/// once for all of them, and no message waits for its result. The values are those that single draws would give.
struct LinkDraws: Sendable {
  private var jitter = Jitter.none
  /// The stream behind all that was drawn.
  private var random: RandomSource
  /// The stream before what was drawn ahead.
  private var beforeAhead: RandomSource
  /// The jitters that were drawn ahead, in nanoseconds.
  private var ahead = SIMD16<Int64>()
  /// How many of them are used up.
  private var taken = SIMD16<Int64>.scalarCount

  init(_ random: RandomSource) { (self.random, beforeAhead) = (random, random) }

  /// The jitter of a message on a link that asks for nothing else.
  @inline(__always)
  mutating func nextJitter() -> TimeSpan {
    if case .none = jitter { return .zero }
    if taken == ahead.scalarCount { drawAhead() }
    defer { taken += 1 }
    return TimeSpan(nanoseconds: ahead[taken])
  }

  /// The jitter of a message on a link that also asks for chances, for which nothing is drawn ahead.
  mutating func singleJitter() -> TimeSpan {
    putBack()
    return jitter.sample(&random)
  }

  /// Whether something of a probability happens.
  mutating func nextBool(probability: Double) -> Bool {
    putBack()
    return random.nextBool(probability: probability)
  }

  /// Goes on with another model of jitter.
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

  /// Sets the stream to where it would be had nothing been drawn ahead.
  private mutating func putBack() {
    guard taken < ahead.scalarCount else { return }
    random = beforeAhead
    for _ in 0..<taken { _ = jitter.sample(&random) }
    taken = ahead.scalarCount
  }
}
