/// Direct copies to members that have lost their relay take only spare capacity (rule L11 of `docs/internals/library/elastic.md`).
///
/// The leader has relays because it may not be able to send those copies. It tries, and if its interface stays busy, it moves the
/// members to the background, except for the nearest quorum. Each returns when spare capacity has let it catch up.
extension RaftNode {
  /// Copies that have fitted for this long are ordinary replication.
  var probationPeriod: TimeSpan { settings.heartbeatInterval * 32 }

  /// Counts down the probation of members that keep up. Call it after each heartbeat.
  @inline(never)
  mutating func ageProbations() {
    leadership.fleet.hasFallbacks = false
    for slot in peers where progress[slot].route.probation > .zero && isAnswering(slot) {
      (leadership.fleet.hasFallbacks, isTransferringState) = (true, true)
      progress[slot].route.probation =
        progress[slot].isCatchingUp ? probationPeriod : progress[slot].route.probation - settings.heartbeatInterval
    }
    if !leadership.fleet.hasFallbacks { leadership.fleet.busySince = nil }
  }

  /// Moves members on probation to the background, the most distant first, if the interface is overloaded.
  mutating func shedFallbacksIfOverloaded() {
    let since = leadership.fleet.busySince ?? now
    leadership.fleet.busySince = feeds.egress.isBusy ? since : nil
    guard feeds.egress.isBusy, now - since >= TransferPacer.overloadedAfter else { return }
    leadership.fleet.busySince = now
    let fallbacks = peers.filter { progress[$0].route.probation > .zero && !progress[$0].isCatchingUp }
    for slot in fallbacks.sorted(by: { progress[$0].route.roundTrip > progress[$1].route.roundTrip })
    where !isNeededForQuorum(slot) {
      beginCatchUp(of: slot)
    }
  }
}
