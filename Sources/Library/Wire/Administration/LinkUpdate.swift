import Raft

/// How the link to a peer is to behave in one direction from now on; all of it replaces what was set before.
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
  /// The propagation delay in one direction.
  package var delay: TimeSpan
  /// What is added to it at random.
  package var jitter: Jitter
  /// How many of a million messages are lost, at most 1,000,000.
  package var lossPerMillion: UInt32
  /// The capacity in bits per second; nil means unlimited.
  package var bitsPerSecond: UInt64?
  /// Whether nothing passes at all.
  package var isPartitioned: Bool

  /// Makes an update.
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
