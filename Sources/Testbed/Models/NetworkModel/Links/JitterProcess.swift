import Raft
import RaftBase

/// A link's jitter as a function of time: a draw holds for a while, and then an independent one replaces it.
///
/// The value depends only on the seed and the time, not on what was sent. So it has its distribution at any message rate, and all
/// who know the seed agree on it.
package struct JitterProcess: Sendable {
  /// The least automatic hold. It is an assumption: the published pings say nothing about it.
  package static let shortestAutomaticHold = TimeSpan.milliseconds(100)

  let jitter: Jitter
  package let hold: TimeSpan
  let seed: UInt64
  private var level = TimeSpan.zero
  /// The times at which `level` holds.
  private var start = Int64.max
  private var end = Int64.min

  /// A nil `hold` is automatic. With zero there is no process: the caller draws for each message.
  package init(_ jitter: Jitter, hold: TimeSpan?, seed: UInt64) {
    (self.jitter, self.seed) = (jitter, seed)
    self.hold = hold ?? max(Self.shortestAutomaticHold, Self.leastHold(for: jitter))
  }

  /// When the delay falls, messages on an ordered link wait for those before them. That adds little if a draw holds this long.
  package static func leastHold(for jitter: Jitter) -> TimeSpan { jitter.tail * 20 }

  /// The seed of one direction of a link.
  package static func seed(_ run: UInt64, from: SiteID, to: SiteID) -> UInt64 {
    RandomSource.mix(RandomSource.mix(run) ^ (UInt64(from.rawValue) << 32 | UInt64(to.rawValue)))
  }

  /// The jitter at a time since the start of the run. `hold` must be positive.
  @inline(__always)
  package mutating func value(at time: TimeSpan) -> TimeSpan {
    if time.nanoseconds < start || time.nanoseconds >= end { draw(at: time.nanoseconds) }
    return level
  }

  @inline(never)
  private mutating func draw(at time: Int64) {
    // The phase keeps links from changing together.
    let phase = Int64(seed % UInt64(hold.nanoseconds))
    let (quotient, remainder) = (time - phase).quotientAndRemainder(dividingBy: hold.nanoseconds)
    let index = remainder < 0 ? quotient - 1 : quotient
    var random = RandomSource(seed: seed, stream: UInt64(bitPattern: index))
    level = jitter.sample(&random)
    start = phase + index * hold.nanoseconds
    end = start + hold.nanoseconds
  }
}
