import Raft

/// The messages that a replica would exchange with its leader or source if operations were separate.
struct MessageStreams: Sendable {
  /// A kind of message. Each simulated one stands for those that would have been sent since the last, so the total is right
  /// whatever the weights are at the moment.
  struct Stream: Sendable {
    /// A stream that is ahead by more forgets it.
    private static var largestDebt: Double { 4 }

    private var owed = 0.0
    private var last = Instant.zero

    mutating func count(at rate: Double, now: Instant) -> Int {
      // A much longer gap than that between bundles means that the load had stopped.
      owed += rate * min(now - exchange(&last, with: now), TurnModel.interval / 2).seconds
      let count = max(1, Int(owed))
      owed = max(owed - Double(count), -Self.largestDebt)
      return count
    }
  }

  /// The replica's read index requests per second.
  var requestRate = 0.0
  var requests = Stream()
  var responses = Stream()
  var heartbeats = Stream()
  var heartbeatResponses = Stream()
  var appends = Stream()
  var acks = Stream()
  var feed = Stream()
}
