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

    mutating func count(at rate: Double, longestGap: TimeSpan = TurnModel.interval / 2, now: Instant) -> Int {
      // A much longer gap than that between bundles means that the load had stopped.
      owed += rate * min(max(.zero, now - exchange(&last, with: now)), longestGap).seconds
      let count = max(1, Int(owed))
      owed = max(owed - Double(count), -Self.largestDebt)
      return count
    }
  }

  var reads = ReadRate()
  /// The replica's read index requests per second.
  var requestRate = 0.0
  private var requests = Stream()
  private var responses = Stream()
  var heartbeats = Stream()
  var heartbeatResponses = Stream()
  var appends = Stream()
  var acks = Stream()
  var feed = Stream()

  mutating func countRequests(at now: Instant) -> Int {
    requests.count(at: requestRate, longestGap: reads.longestGap, now: now)
  }

  mutating func countResponses(at now: Instant) -> Int {
    responses.count(at: requestRate, longestGap: reads.longestGap, now: now)
  }
}
