import Raft
import RaftNetworkModel

/// How long jitter may reasonably take, by trying.
struct JitterTails {
  private var known: [Jitter: Int64] = [:]

  /// One draw in as many is longer than what is said.
  private static let draws = 20_000

  /// What hardly any draw exceeds, in nanoseconds.
  mutating func longest(_ jitter: Jitter) -> Int64 {
    if jitter == .none { return 0 }
    if let tail = known[jitter] { return tail }
    var random = RandomSource(seed: 1, stream: 2)
    var longest: Int64 = 0
    for _ in 0..<Self.draws { longest = max(longest, jitter.sample(&random).nanoseconds) }
    known[jitter] = longest
    return longest
  }

  /// The longest time that a packet may take on a link, its queue included.
  mutating func longestFlight(_ model: LinkModel) -> Int64 {
    let queue = model.bandwidth.map { $0.time(forBytes: model.queueLimit).nanoseconds } ?? 0
    var travel = model.delay.nanoseconds + longest(model.jitter)
    for route in model.routes?.classes ?? [] {
      let delay = Int64(Double(model.delay.nanoseconds) * route.factor) + route.extra.nanoseconds
      travel = max(travel, delay + longest(route.jitter ?? model.jitter))
    }
    // The last packet that finds room takes its own time, too.
    return min(queue, Self.longestQueue) + travel + (model.bandwidth?.time(forBytes: 2_000).nanoseconds ?? 0)
  }

  /// A queue that takes longer than this is taken to take this long.
  private static let longestQueue: Int64 = 120_000_000_000
}
