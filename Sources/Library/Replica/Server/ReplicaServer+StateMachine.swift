import Raft

/// Commands for an application's state machine, which is called once for each batch of committed commands.
extension ReplicaServer {
  mutating func applyBatches(through end: LogIndex, at now: Instant) {
    var index = node.appliedIndex
    while index < end {
      index = index.next
      let entry = node.entry(at: index)
      guard case .command(let bytes) = entry.payload else { continue }
      bytesSinceSnapshot &+= bytes.count
      if let command = try? ReplicaCommand<State.Input>(decoding: bytes) {
        if store.add(command, at: index, to: &batch) { continue }
        applyBatch()
        // Retry in the new batch: the command may have been left out only because the previous batch had to end.
        if store.add(command, at: index, to: &batch) { continue }
      }
      applyBatch()
      apply(bytes, at: LogPosition(index: index, term: entry.term))
    }
    applyBatch()
    node.applied(through: end, at: now)
  }

  private mutating func applyBatch() {
    guard batch.count > 0 else { return }
    effects.operations += batch.count
    for outcome in store.apply(batch) {
      if settings.reportsApplied {
        effects.applied.append(
          AppliedCommand(client: outcome.client, sequence: outcome.sequence, index: outcome.index))
      }
      guard writes.count > 0 else { continue }
      answerWriters(
        at: LogPosition(index: outcome.index, term: node.entry(at: outcome.index).term), .done(outcome.result))
    }
    batch.removeAll()
  }
}
