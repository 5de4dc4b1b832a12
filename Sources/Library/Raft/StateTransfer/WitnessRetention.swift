/// Decides which entries a witness may drop: those that every full voter has, or all once they exceed its limit.
@usableFromInline
struct WitnessRetention: Sendable {
  /// The last entry that the witness's snapshot may cover.
  @usableFromInline private(set) var released = LogIndex.zero
  /// Whether it has given up entries that a full voter still lacks.
  private(set) var hasGap = false
  /// The last entry that it gave up without the full voters having it; zero once they do.
  private var dropped = LogIndex.zero
  /// The size of the entries that it keeps for them. It is updated in steps, since a long log takes long to measure.
  private var kept = (first: LogIndex.zero, last: LogIndex.zero, bytes: 0)

  /// The witness continues the log after entries that it does not have.
  mutating func recordSkip(to last: LogIndex) { dropped = last }

  /// Takes the first entry that a full voter may lack, from a heartbeat.
  mutating func record(firstNeeded: LogIndex, applied: LogIndex, _ state: ReplicationState) {
    let first = min(max(firstNeeded, state.log.snapshot.last.index.next), applied.next)
    if kept.first < state.log.firstIndex || !(kept.first...kept.last.next).contains(first) {
      kept = (first, first.previous, 0)
    }
    let change =
      state.log.bytes(after: kept.last, through: applied)
      - state.log.bytes(after: kept.first.previous, through: first.previous)
    kept = (first, applied, kept.bytes + change)
    // Beyond the limit, the group goes on with fewer copies rather than stop.
    let isFull = kept.bytes > state.settings.witnessLogBytes
    released = isFull ? applied : first.previous
    dropped = isFull ? applied : firstNeeded > dropped ? .zero : dropped
    hasGap = dropped > .zero
  }
}
