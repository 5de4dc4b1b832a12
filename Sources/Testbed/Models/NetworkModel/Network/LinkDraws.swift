import Raft

/// A link's randomness: its jitter, and a stream for loss and duplication.
struct LinkDraws: Sendable {
  private var process: JitterProcess
  /// The link's setting, from which the process's hold follows.
  private var hold: TimeSpan?
  private var random: RandomSource

  init(_ random: RandomSource, jitterSeed: UInt64) {
    self.random = random
    process = JitterProcess(.none, hold: nil, seed: jitterSeed)
  }

  var jitter: Jitter { process.jitter }

  /// The jitter of a message that leaves at a time since the start of the run.
  @inline(__always)
  mutating func jitter(at time: TimeSpan) -> TimeSpan {
    if case .none = process.jitter { return .zero }
    return process.hold > .zero ? process.value(at: time) : process.jitter.sample(&random)
  }

  /// Returns true with the given probability.
  mutating func nextBool(probability: Double) -> Bool { random.nextBool(probability: probability) }

  /// Switches to another distribution.
  mutating func adopt(_ jitter: Jitter) { adopt(jitter, hold: hold) }

  mutating func adopt(_ jitter: Jitter, hold: TimeSpan?) {
    guard jitter != process.jitter || hold != self.hold else { return }
    (process, self.hold) = (JitterProcess(jitter, hold: hold, seed: process.seed), hold)
  }
}
