/// Judges whether a node is too slow to lead. That outlasts the term, so that leadership does not return immediately.
struct LeaderSpeed: Sendable {
  var outliers = OutlierDetector()

  func isSlow(_ state: ReplicationState) -> Bool { outliers.isEjected(state.id, at: state.now) }

  mutating func recordPause(_ span: TimeSpan, _ state: ReplicationState, at now: Instant) {
    let interval = state.settings.heartbeatInterval
    outliers.record(gap: interval + span, of: state.id, usual: interval, at: now)
  }

  /// Compares the leader's writes with its members'. Call it before each heartbeat, with the time at which that was `due`.
  mutating func judgeStorage(due: Instant, _ state: ReplicationState) {
    let (standstill, slow, now) = (state.writeStandstill, state.settings.timeouts.slowWrite, state.now)
    // One slow write is no reason to move, unless it is still in flight after the time in which a crash is noticed.
    let delay = standstill > slow ? standstill : state.writes.sustainedWriteTime
    guard delay > OutlierDetector.tolerance else { return }
    let interval = state.settings.heartbeatInterval
    let usual = OutlierDetector.median(state.peers.filter(state.isAnswering).map { state.progress[$0].storageDelay })
    // A busy CPU notices completions late. A write that is still in flight at a punctual timer is really waiting for the disk.
    if !state.writes.isSettled, now - due < OutlierDetector.tolerance / 5 {
      outliers.record(min(delay, standstill * 2), of: state.id, peers: usual, lasting: interval, at: now)
    } else if state.writes.isSettled, delay > slow, now - state.writes.lastProgress <= interval {
      outliers.record(delay, of: state.id, peers: usual, lasting: max(interval, delay), at: now)
    }
  }
}
