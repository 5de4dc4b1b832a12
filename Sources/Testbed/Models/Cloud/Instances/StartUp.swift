import Raft

/// The delay from requesting an instance until it is usable.
package struct StartUp: Hashable, Sendable {
  /// From the request until launch; not billed.
  package var pending: TimeSpan
  /// From launch until its node can run; billed, and revocable.
  package var boot: TimeSpan

  package init(pending: TimeSpan, boot: TimeSpan) {
    self.pending = pending
    self.boot = boot
  }

  /// No delay.
  package static let immediate = StartUp(pending: .zero, boot: .zero)

  /// A validation error, or nil: both delays must be in 0 ... 1 day.
  var fault: String? {
    let allowed = TimeSpan.zero...TimeSpan.seconds(86_400)
    if !allowed.contains(pending) { return "pending is \(pending); it must lie in 0s ... 86400s" }
    return allowed.contains(boot) ? nil : "boot is \(boot); it must lie in 0s ... 86400s"
  }
}
