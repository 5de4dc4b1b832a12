/// Witnesses: members that store the log, but have no state machine (`docs/guides/members.md`).
///
/// A witness's snapshots have no state, so its log is its only copy of a write. It keeps each entry until every full voter has it.
/// If it wins an election, it forwards its log and then transfers leadership.
extension RaftNode {
  // MARK: At the leader

  /// The first entry that a full voter may lack. Only applied entries are released, so that a voter that they add is counted.
  var firstNeededByFullVoters: LogIndex {
    peers.reduce(min(appliedIndex, progress[id.slot].match)) { last, slot in
      state.quorum.contains(slot) && !progress[slot].isWitness ? min(last, progress[slot].match) : last
    }.next
  }

  /// The first entry that a full voter which keeps up may lack, or that only one has; and whether two keep up.
  var copies: (firstUncopied: LogIndex, areTwoCurrent: Bool) {
    var highest = (first: LogIndex?.none, second: LogIndex?.none)
    var current = (count: 0, lowest: appliedIndex)
    for slot in progress.indices where state.quorum.contains(slot) && !progress[slot].isWitness {
      let match = progress[slot].match
      highest.second = highest.first.map { max(min($0, match), highest.second ?? .zero) }
      highest.first = max(highest.first ?? .zero, match)
      if slot == id.slot || leadership.succession.keepsUp(slot, state) {
        current = (current.count + 1, min(current.lowest, match))
      }
    }
    return (min(current.lowest, highest.second ?? current.lowest).next, current.count >= 2)
  }

  /// Whether this leader rejects writes, because a witness can keep no more of those that only one full voter has.
  package var isWitnessFull: Bool { role == .leader && leadership.isWitnessFull }

  @inline(never)
  mutating func reviewWitnesses() {
    let isFull =
      peers.contains { progress[$0].isLogFull && state.quorum.contains($0) && state.isAnswering($0) }
      && !copies.areTwoCurrent && configuration.members.count(where: configuration.isFullVoter) > 1
    if isFull, !leadership.isWitnessFull { counters.witnessLogsFull += 1 }
    leadership.isWitnessFull = isFull
  }

  /// Lets a witness continue the log after the entries that it lacks, which takes one message. If that is lost, the next probe fails
  /// and it is sent again.
  mutating func sendPosition(to slot: Int) {
    let witness = NodeID(slot: slot)
    guard var snapshot = description(at: max(log.snapshot.last.index, firstNeededByFullVoters.previous)) else { return }
    snapshot.configuration = snapshot.configuration.marking(witness: witness)
    send(
      InstallSnapshot(term: term, round: state.round, snapshot: snapshot, offset: 0, bytes: [], isLast: true),
      to: witness)
    progress[slot].becomeProbe(after: snapshot.last.index)
    state.recordSent(to: slot, count: 0)
    progress[slot].state = .probe(awaiting: snapshot.last.index)
  }

  mutating func onPositionInstalled(_ message: SnapshotReceived, by slot: Int) {
    guard message.progress == .installed, message.last <= commitIndex, !progress[slot].isReplicating else { return }
    _ = progress[slot].accept(message.last)
    progress[slot].becomeProbe()
    sendAppend(to: slot, evenIfEmpty: true)
  }

  // MARK: At a witness

  /// Whether this witness has dropped or skipped entries that only one full voter has, so that they would be lost with it.
  public var hasWitnessGap: Bool { witnessRetention.hasGap }

  /// The last entry that this witness knows every full voter to have. A new leader does not know that of a voter that is away.
  package var lastOnAllFullVoters: LogIndex { witnessRetention.firstNeeded.previous }

  /// The configuration for a status. A witness names itself as one, even if the group has added it again as a full member.
  package var reportedConfiguration: Configuration { isWitness ? configuration.marking(witness: id) : configuration }

  @inline(never)
  mutating func releaseEntries(_ heartbeat: Heartbeat) {
    witnessRetention.record(
      firstNeeded: plays(.witnessCompactsEarly) ? appliedIndex.next : heartbeat.firstNeeded,
      firstUncopied: plays(.fullWitnessDrops) ? appliedIndex.next : heartbeat.firstUncopied, applied: appliedIndex,
      limit: isStorageNearlyFull ? 0 : settings.witnessLogBytes, state)
  }
}
