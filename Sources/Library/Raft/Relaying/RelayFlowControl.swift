/// Makes the members of a relay share one copy of each entry (rules L2 and L4 of `docs/internals/library/elastic.md`).
enum RelayFlowControl {
  /// The member that a relay's next batch starts with: the last one in the log among those that need not wait.
  ///
  /// Members that keep up wait while most of them have full windows, which will open soon.
  static func memberToServe(
    through place: Int, _ state: ReplicationState, _ router: Router,
    _ catchUps: CatchUpScheduler
  ) -> Int? {
    var lowest: Int?
    var (ready, full) = (0, 0)
    for slot in router.table[place].served where state.progress[slot].isReplicating && !catchUps.isCatchingUp(slot) {
      let next = state.progress[slot].next
      if wantsBatch(slot, state) {
        ready += 1
        guard lowest.map({ next < state.progress[$0].next }) ?? true else { continue }
        if next > state.commitIndex || !waitsForNeighbour(slot, state, router, catchUps) { lowest = slot }
      } else if next > state.commitIndex, next <= state.log.lastIndex, isWorthWaitingFor(slot, state, router) {
        full += 1
      }
    }
    return ready < full ? nil : lowest
  }

  /// Whether a member that keeps up has yet to be sent entries. If the relay's observers got those first, they would cross twice.
  static func hasMemberToWaitFor(
    through place: Int, _ state: ReplicationState, _ router: Router, _ catchUps: CatchUpScheduler
  ) -> Bool {
    router.table[place].served.contains {
      state.progress[$0].isReplicating && state.progress[$0].next <= state.log.lastIndex && !catchUps.isCatchingUp($0)
        && state.isAnswering($0) && !state.hasSlowStorage($0)
    }
  }

  /// Whether a member needs part of a batch, and its window is open.
  @inline(__always)
  static func isTarget(_ slot: Int, of batch: borrowing AppendEntries, _ state: ReplicationState) -> Bool {
    let next = state.progress[slot].next
    guard state.progress[slot].isReplicating, next > batch.previous.index else { return false }
    if next <= batch.lastIndex { return !state.isWindowFull(slot) }
    return next == batch.lastIndex.next && wantsBatch(slot, state)
      && state.progress[slot].sentCommit < state.commitIndex
  }

  /// Whether a member with a backlog of committed entries lets another one of its relay draw level, to share the rest. It waits
  /// only for one that is nearer to it than the end of the log, which at most doubles its own time.
  static func waitsForNeighbour(
    _ slot: Int, _ state: ReplicationState, _ router: Router, _ catchUps: CatchUpScheduler
  ) -> Bool {
    let next = state.progress[slot].next
    guard next <= state.commitIndex, let place = router.place(serving: slot, state) else { return false }
    for other in router.table[place].served where isWorthWaitingFor(other, state, router) {
      let gap = next - state.progress[other].next
      guard state.progress[other].next <= next, gap <= state.log.lastIndex - next else { continue }
      // Foreground traffic waits for no pacer, and one pacer serves all members that are level.
      if !catchUps.isCatchingUp(other) {
        if gap > 0 { return true }
      } else if catchUps.isCatchingUp(slot), catchUps.isServedByLeader(other), (gap, slot) > (0, other) {
        return true
      }
    }
    return false
  }

  /// The lowest match index among the members that share a member's batches. A follower relay's own acks do not show the queue
  /// at its interface.
  static func matchOfCohort(of slot: Int, _ state: ReplicationState, _ router: Router) -> LogIndex {
    var lowest = state.progress[slot].match
    guard let place = router.place(serving: slot, state) else { return lowest }
    for other in router.table[place].served
    where state.progress[other].next == state.progress[slot].next && isWorthWaitingFor(other, state, router) {
      lowest = min(lowest, state.progress[other].match)
    }
    return lowest
  }

  @inline(__always)
  private static func isWorthWaitingFor(_ slot: Int, _ state: ReplicationState, _ router: Router) -> Bool {
    state.progress[slot].isReplicating && state.isPrompt(slot)
      && router.health.stall(of: slot) < state.settings.relayTimeout && !state.hasSlowStorage(slot)
  }

  /// A member triggers a batch only while a quarter of its window is free. That quarter is for members that are slightly slower
  /// than the others. Otherwise each would get its own batch as its window opens.
  @inline(__always)
  private static func wantsBatch(_ slot: Int, _ state: ReplicationState) -> Bool {
    if state.progress[slot].isPaused { return false }
    if state.progress[slot].next > state.log.lastIndex { return state.progress[slot].sentCommit < state.commitIndex }
    let (messages, bytes) = (state.settings.maximumInflightMessages, state.settings.maximumInflightBytes)
    return !state.progress[slot].inflights.isFull(limit: messages - messages / 4, bytes: bytes / 4 * 3)
  }
}
