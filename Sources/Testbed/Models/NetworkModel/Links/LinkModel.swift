import Raft

/// Whether a link preserves the order of messages on one connection.
package enum Ordering: String, Hashable, Sendable, CaseIterable {
  /// Like TCP: no reordering; a lost segment delays later ones until it is retransmitted.
  case ordered
  /// Like datagrams: each message takes its own delay and may be lost.
  case unordered
}

/// One direction of a link between two sites (or between the machines of one site).
package struct LinkModel: Hashable, Sendable {
  /// The longest delay that is accepted: one minute.
  package static let longestDelay = TimeSpan.seconds(60)

  /// The automatic size of a queue, unless the link is narrow.
  package static let deepestQueue = 16 << 20

  /// The one-way propagation delay.
  package var delay: TimeSpan
  /// The random delay added to `delay`.
  package var jitter: Jitter
  /// How long a draw of the jitter holds; nil for automatic, and zero for a draw per message.
  package var jitterHold: TimeSpan?
  /// The probability that a message (unordered) or a segment (ordered) is lost, in 0 ... 1.
  package var loss: Double
  /// The probability that a message arrives twice, in 0 ... 1; ordered links deliver once.
  package var duplication: Double
  /// The link's capacity, shared by all senders; nil means unlimited.
  package var bandwidth: Bandwidth?
  /// The maximum number of queued bytes; the excess is dropped (unordered) or held back (ordered). Nil for automatic: see
  /// ``queueBytes``.
  package var queueLimit: Int?
  package var ordering: Ordering
  /// The routes that the link switches between over time; nil means a constant delay.
  package var routes: RouteClasses?
  /// Recorded round trips, scaled so that their mean is twice `delay`. They replace the routes.
  package var trace: RoundTripTrace?

  /// Creates a link with the given delay and no other impairments.
  package init(delay: TimeSpan) {
    self.delay = delay
    jitter = .none
    jitterHold = .zero
    loss = 0
    duplication = 0
    bandwidth = nil
    queueLimit = nil
    ordering = .ordered
    routes = nil
  }

  /// The size of the queue. A router's holds 250 ms by the rule of thumb in RFC 3439. Datagrams have no socket buffer to wait in, so
  /// their queue stands for that too.
  package var queueBytes: Int {
    if let queueLimit { return queueLimit }
    guard let bandwidth, ordering == .ordered else { return Self.deepestQueue }
    return max(16 << 10, min(Self.deepestQueue, Int(bandwidth.bitsPerSecond / 8 / 4)))
  }

  /// The same link with the jitter's ``Jitter/offset`` taken out of its delay, for emulators.
  package var uncentred: LinkModel {
    guard case .centred(let shape, let scale) = jitter else { return self }
    var link = self
    (link.delay, link.jitter) = (max(.zero, delay - jitter.offset), .gamma(shape: shape, scale: scale))
    return link
  }

  /// A validation error, or nil if the values are valid.
  package var fault: String? {
    if delay < .zero || delay > Self.longestDelay { return "a link's delay must lie in 0s ... \(Self.longestDelay)" }
    if !(loss >= 0 && loss <= 1) { return "a link's loss must lie in 0 ... 1" }
    if !(duplication >= 0 && duplication <= 1) { return "a link's duplication must lie in 0 ... 1" }
    if let bandwidth, bandwidth.bitsPerSecond < 1_000 { return "a link's bandwidth must be at least 1 kbit/s" }
    if queueBytes < 0 { return "a link's queue limit must not be negative" }
    if let jitterHold, jitterHold < .zero || jitterHold > .seconds(86_400) {
      return "a link's jitter hold must lie in 0s ... one day"
    }
    return jitter.fault ?? routes?.fault
  }
}
