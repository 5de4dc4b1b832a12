import Raft

/// The warnings that a provider sends before it revokes an instance. Both signals are best effort.
package struct NoticeRule: Hashable, Sendable {
  /// A warning that may be lost.
  package struct Signal: Hashable, Sendable {
    /// How long before the announced event it is sent.
    package var lead: TimeSpan
    /// The probability, in 0 ... 1, that it is not sent at all.
    package var lost: Double

    package init(lead: TimeSpan, lost: Double = 0) {
      self.lead = lead
      self.lost = lost
    }
  }

  /// The notice of termination; its lead counts back from the kill. Nil: the kill comes unannounced.
  package var notice: Signal?
  /// The rebalance recommendation, a sign of a raised risk; its lead counts back from the instant of the notice (also
  /// of a lost one), or from the kill when the provider gives no notice. Nil: none is sent.
  package var rebalance: Signal?

  package init(notice: Signal?, rebalance: Signal? = nil) {
    self.notice = notice
    self.rebalance = rebalance
  }

  /// No warning before the kill.
  package static let none = NoticeRule(notice: nil)

  /// How long before a kill the revocation must be scheduled, so that both signals can be sent.
  var horizon: TimeSpan { (notice?.lead ?? .zero) + (rebalance?.lead ?? .zero) }

  /// The validation error, or nil. Leads must be in 0 ... 1 day, and probabilities in 0 ... 1.
  var fault: String? {
    for (name, signal) in [("notice", notice), ("rebalance signal", rebalance)] {
      guard let signal else { continue }
      if signal.lead < .zero || signal.lead > .seconds(86_400) {
        return "the \(name)'s lead is \(signal.lead); it must lie in 0s ... 86400s"
      }
      if !(signal.lost >= 0 && signal.lost <= 1) {
        return "the probability that a \(name) is lost is \(signal.lost); it must lie in 0 ... 1"
      }
    }
    return nil
  }
}
