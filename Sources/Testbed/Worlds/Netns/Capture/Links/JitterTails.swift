import Raft
import RaftNetworkModel

/// Estimates practical upper bounds on jitter by sampling.
struct JitterTails {
  private var known: [Jitter: Int64] = [:]

  /// The sample size; about one draw in this many exceeds the estimated bound.
  private static let draws = 20_000

  /// The largest sampled jitter, in nanoseconds.
  mutating func longest(_ jitter: Jitter) -> Int64 {
    if jitter == .none { return 0 }
    if let tail = known[jitter] { return tail }
    var random = RandomSource(seed: 1, stream: 2)
    var longest: Int64 = 0
    for _ in 0..<Self.draws { longest = max(longest, jitter.sample(&random).nanoseconds) }
    known[jitter] = longest
    return longest
  }

  /// The longest time that a packet may take on a link, including queueing.
  mutating func longestFlight(_ model: LinkModel) -> Int64 {
    let queue = model.bandwidth.map { $0.time(forBytes: model.queueBytes).nanoseconds } ?? 0
    let recorded = model.trace.flatMap { trace in
      trace.samples.map { trace.delay(at: $0.at, mean: model.delay).delay }.max()
    }
    var travel = (recorded ?? model.delay).nanoseconds + longest(model.jitter)
    for route in model.routes?.classes ?? [] {
      let delay = Int64(Double(model.delay.nanoseconds) * route.factor) + route.extra.nanoseconds
      travel = max(travel, delay + longest(route.jitter ?? model.jitter))
    }
    // Add the transmission time of the last packet that fits in the queue.
    return min(queue, Self.longestQueue) + travel + (model.bandwidth?.time(forBytes: 2_000).nanoseconds ?? 0)
  }

  /// The cap on the queueing delay, in nanoseconds.
  private static let longestQueue: Int64 = 120_000_000_000
}
