import Raft

/// When a weighted run uses smaller bundles; see ``BundleSizing``.
extension SiteClients {
  /// Announces that a server or a link may have failed. Clients would learn of it only by a timeout, with their connections
  /// still shaped by coarse bundles.
  package mutating func expectFailover(at now: Instant) {
    refineBundles(for: settings.attemptTimeout + BundleSizing.recovery, at: now)
    nextDeadline = nextEvent
  }

  /// Sets whether each operation is simulated, because links lose or reorder single messages.
  package mutating func suspendBundles(_ isSuspended: Bool, at now: Instant) {
    guard exchange(&sizing.isSuspended, with: isSuspended) != isSuspended else { return }
    resizeBundles(at: now)
    nextDeadline = nextEvent
  }

  @inline(never)
  mutating func refineBundles(for span: TimeSpan = BundleSizing.recovery, at now: Instant) {
    if sizing.refine(for: span, at: now) { resizeBundles(at: now) }
  }

  private mutating func resizeBundles(at now: Instant) {
    guard bundles != nil else { return }
    bundles?.restart(at: now)
    drawNextArrival(after: now)
  }
}
