import NIOCore
import Raft

/// Measures how long data waits in a TCP socket, to be sent or to be read, from the kernel's counters.
package struct SocketQueues {
  /// A queue's bytes, and all that have passed through it.
  private struct Level {
    var queued = 0
    var passed = 0

    /// A queue that was empty at either time was only a burst.
    func delay(since earlier: Level, _ elapsed: TimeSpan) -> TimeSpan {
      guard min(queued, earlier.queued) > 0 else { return .zero }
      let turns = Double(queued) / Double(max(passed - earlier.passed, TCPInfo.segment))
      return TimeSpan(nanoseconds: Int64(min(turns * elapsed.seconds, 60) * 1e9))
    }
  }

  /// Linux's `struct tcp_info`, of which the C library declares only the beginning.
  private struct TCPInfo {
    static var option: SocketOptionName { 11 }
    static var segment: Int { 1_448 }

    var words: SIMD64<UInt32>

    var roundTrip: TimeSpan { .microseconds(Int64(words[17])) }
    /// Whether only TCP's first slow start holds data back. That is no bottleneck: it ends sooner the more is sent.
    var isInSlowStart: Bool {
      let (inFlight, threshold, window) = (Int(words[6]), Int(words[19]), Int(words[20]))
      return threshold >= Int32.max && 2 * inFlight >= window
    }
    var acknowledged: Int { Int(words[30]) | Int(words[31]) << 32 }
    var received: Int { Int(words[32]) | Int(words[33]) << 32 }
    var unsent: Int { Int(words[36]) }
    var shortestRoundTrip: TimeSpan { .microseconds(Int64(words[37])) }
  }

  /// Each sample takes two system calls.
  private static var interval: TimeSpan { .milliseconds(50) }
  /// The kernel charges a socket far more than the bytes of a few small packets.
  private static var leastUnread: Int { 64 << 10 }

  private var sampled = Instant(nanoseconds: .min / 2)
  private var sending = Level()
  private var reading = Level()
  private var delay = TimeSpan.zero

  package init() {}

  /// The longer of the two waits. Call it on the channel's loop.
  @inline(__always)
  package mutating func delay(of channel: @autoclosure () -> (any Channel)?, at now: Instant) -> TimeSpan {
    if now - sampled >= Self.interval, let channel = channel() { sample(channel, at: now) }
    return delay
  }

  private mutating func sample(_ channel: any Channel, at now: Instant) {
    let elapsed = now - exchange(&sampled, with: now)
    guard let info: TCPInfo = channel.socketOption(TCPInfo.option, level: .tcp) else { return delay = .zero }
    let buffered = (try? channel.syncOptions?.getOption(.bufferedWritableBytes)) ?? 0
    let unread = Int(SocketMemory(of: channel)?.received ?? 0)
    let sent = exchange(&sending, with: Level(queued: info.unsent + buffered, passed: info.acknowledged))
    let read = exchange(&reading, with: Level(queued: max(0, unread - Self.leastUnread), passed: info.received))
    var wait = info.isInSlowStart ? .zero : sending.delay(since: sent, elapsed)
    // A longer round trip may be a new route. Only behind a full window is it likely to be a router's queue.
    if wait > .zero { wait = wait + max(.zero, info.roundTrip - info.shortestRoundTrip) }
    // Waiting for the next window is no queue.
    wait = max(.zero, wait - info.shortestRoundTrip)
    delay = max(wait, reading.delay(since: read, elapsed))
  }
}

/// The first fields of `SO_MEMINFO`, which Swift does not import.
struct SocketMemory {
  let received: UInt32
  let receiveLimit: UInt32
  let queuedForInterface: UInt32

  init?(of channel: any Channel) {
    guard let memory: Self = channel.socketOption(55, level: .socket) else { return nil }
    self = memory
  }
}

extension Channel {
  /// Nil for a channel that is closed or is not a socket. Call it on the channel's loop, where the future is already complete.
  fileprivate func socketOption<Value: Sendable>(_ name: SocketOptionName, level: NIOBSDSocket.OptionLevel) -> Value? {
    var value: Value?
    let future: EventLoopFuture<Value>? = (self as? any SocketOptionProvider)?.unsafeGetSocketOption(
      level: SocketOptionLevel(level.rawValue), name: name)
    future?.assumeIsolated().whenSuccess { value = $0 }
    return value
  }
}
