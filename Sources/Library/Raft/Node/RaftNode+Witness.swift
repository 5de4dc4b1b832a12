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

  /// Whether this witness has dropped or skipped entries that a full voter lacks, so that it could not bring that voter up to date.
  public var hasWitnessGap: Bool { witnessRetention.hasGap }

  /// The configuration for a status. A witness names itself as one, even if the group has added it again as a full member.
  package var reportedConfiguration: Configuration { isWitness ? configuration.marking(witness: id) : configuration }

  @inline(never)
  mutating func releaseEntries(before first: LogIndex) {
    witnessRetention.record(
      firstNeeded: plays(.witnessCompactsEarly) ? appliedIndex.next : first, applied: appliedIndex, state)
  }

  /// Steps down if no full voter can continue from this witness's log. Another witness may have kept more, and so may a
  /// voter of only the old half of a joint configuration, to which leadership cannot be transferred.
  mutating func stepDownIfStranded() {
    let isUseful = peers.contains { slot in
      progress[slot].votes && !progress[slot].isWitness && state.isAnswering(slot) && progress[slot].isReplicating
    }
    leadership.strandedSince = isUseful ? nil : leadership.strandedSince ?? now
    guard let since = leadership.strandedSince, now - since >= settings.electionTimeout.upperBound * 2,
      peers.contains(where: { state.quorum.contains($0) && (progress[$0].isWitness || !progress[$0].votes) })
    else { return }
    becomeFollower(term: term, leader: nil)
    timer.postpone(by: settings.electionTimeout.upperBound)
  }
}
