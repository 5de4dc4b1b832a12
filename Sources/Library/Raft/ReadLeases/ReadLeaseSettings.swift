/// Read leases, with which followers, learners and observers serve linearizable reads locally.
///
/// They are sub-leases of the leader lease, which they turn on, so their safety depends on clocks in the same way.
public struct ReadLeaseSettings: Sendable, Hashable {
  /// The longest lease, and so the longest that writes wait for a holder that fails. At most the shortest election timeout.
  public var duration: TimeSpan
  /// The largest rate at which the clocks of two nodes diverge.
  public var clockDriftPartsPerMillion: Int
  /// Whether this node requests a lease. Every write waits for the most distant holder.
  public var isHolder = true

  /// Creates the settings of a holder.
  public init(duration: TimeSpan = .seconds(1), clockDriftPartsPerMillion: Int) {
    self.duration = duration
    self.clockDriftPartsPerMillion = clockDriftPartsPerMillion
  }
}

extension Settings {
  /// Why ``readLeases`` cannot work with the other settings; nil if it can.
  package var readLeaseProblem: String? {
    guard let readLeases else { return nil }
    let (duration, drift) = (readLeases.duration, readLeases.clockDriftPartsPerMillion)
    if !checksQuorum { return "found check quorum off, expected on: a lease needs voters that stick to their leader" }
    if !(0...500_000).contains(drift) { return "found a drift of \(drift) ppm, expected 0 to 500000" }
    if duration > electionTimeout.lowerBound {
      return
        "found a duration of \(duration), expected at most the shortest election timeout, \(electionTimeout.lowerBound)"
    }
    if duration <= heartbeatInterval {
      return "found a duration of \(duration), expected more than the heartbeat interval, \(heartbeatInterval)"
    }
    if let commitStallTimeout, commitStallTimeout <= duration {
      return "found a duration of \(duration), expected less than the commit stall timeout, \(commitStallTimeout)"
    }
    if case .lease(let other) = readConfirmation, other != drift {
      return "found a drift of \(drift) ppm, expected that of the leader lease, \(other) ppm"
    }
    return nil
  }
}

extension TimeSpan {
  /// A span that elapses on one clock before this one has elapsed on another.
  func shortened(byDrift partsPerMillion: Int) -> TimeSpan {
    TimeSpan(nanoseconds: max(0, nanoseconds - (nanoseconds / 1_000_000 + 1) * Int64(partsPerMillion) - 1))
  }
}
