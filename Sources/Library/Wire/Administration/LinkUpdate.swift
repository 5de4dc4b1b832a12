import Raft

/// The model of one direction of the link to a peer; it replaces the previous one entirely.
package struct LinkUpdate: Hashable, Sendable {
  /// The distribution of the random part of the delay.
  package enum Jitter: Hashable, Sendable {
    case none
    case normal(deviation: TimeSpan)
    case lognormal(median: TimeSpan, sigma: Double)
    case gamma(shape: Double, scale: TimeSpan)
    case pareto(shape: Double, scale: TimeSpan)
  }

  /// The peer that the link leads to.
  package var peer: NodeID
  /// The one-way propagation delay.
  package var delay: TimeSpan
  /// The jitter added to the delay.
  package var jitter: Jitter
  /// The loss rate in parts per million, at most 1,000,000.
  package var lossPerMillion: UInt32
  /// The capacity in bits per second; nil means unlimited.
  package var bitsPerSecond: UInt64?
  /// Whether the link drops everything.
  package var isPartitioned: Bool
  /// Whether `delay` takes the place of the link's recorded round trips. Otherwise it scales them.
  package var replacesRecording = false

  package init(
    peer: NodeID, delay: TimeSpan, jitter: Jitter = .none, lossPerMillion: UInt32 = 0, bitsPerSecond: UInt64? = nil,
    isPartitioned: Bool = false
  ) {
    self.peer = peer
    self.delay = delay
    self.jitter = jitter
    self.lossPerMillion = lossPerMillion
    self.bitsPerSecond = bitsPerSecond
    self.isPartitioned = isPartitioned
  }
}
