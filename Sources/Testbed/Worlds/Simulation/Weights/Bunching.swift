import Raft
import RaftBase
import RaftNetworkModel

/// Jitter makes the messages of a connection arrive in bursts, since each waits for earlier ones. A burst causes one turn.
struct Bunching: Sendable {
  private static var sampleSize: Int { 256 }

  /// For each of a sample of delays, by how many seconds another one exceeds it on average.
  private var excesses: [Jitter: [Double]] = [:]

  /// The bursts per second in which Poisson messages arrive.
  mutating func burstRate(of rate: Double, under jitter: Jitter) -> Double {
    guard jitter != .none else { return rate }
    let excesses = excesses[jitter] ?? Self.excesses(of: jitter)
    self.excesses[jitter] = excesses
    // The earlier messages that a message has to wait for are a Poisson number, whose mean is the rate times its excess.
    return rate * excesses.reduce(0) { $0 + exponential(-rate * $1) } / Double(excesses.count)
  }

  private static func excesses(of jitter: Jitter) -> [Double] {
    var random = RandomSource(seed: 0)
    let delays = (0..<sampleSize).map { _ in jitter.sample(&random).seconds }
    return delays.map { delay in delays.reduce(0) { $0 + max(0, $1 - delay) } / Double(sampleSize) }
  }
}
