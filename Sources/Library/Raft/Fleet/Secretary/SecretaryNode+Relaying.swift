/// Relaying batches to followers, and their responses to the leader (rules R1 to R6 of `docs/internals/library/elastic.md`).
extension SecretaryNode {
  mutating func handleBatch(_ batch: RelayAppend, from: NodeID) {
    counters.batches += 1
    let append = batch.append
    #if Mutants
      if mutant != nil { remember(batch, from: from) }
      if passesOnOldTerms, append.term < seenTerm { return enqueue(batch, from: from) }
    #endif
    guard batch.incarnation == incarnation, append.term >= seenTerm else { return drop() }
    // A new leader has only assumed that this secretary is alive.
    if append.term > seenTerm { enlistmentDeadline = now }
    observeTerm(append.term, leader: from)
    // A batch from the leader counts as a reply to the enlistment.
    unansweredSince = nil
    guard batch.assignment >= seenAssignment else { return drop() }
    if batch.assignment > seenAssignment { budget.beginAssignment(at: now) }
    seenAssignment = batch.assignment
    tail.addBatch(append)
    if !batch.targets.isEmpty { enqueue(batch, from: from) }
  }

  private mutating func enqueue(_ batch: RelayAppend, from leader: NodeID) {
    var bytes = 0
    for entry in batch.append.entries { bytes += entry.cost }
    queue.append(Waiting(batch: batch, leader: leader, arrived: now, bytes: bytes))
    queuedBytes += bytes
    var isOverloaded = false
    while queuedBytes > settings.maximumQueuedBytes, queue.count > 1 {
      queuedBytes -= queue.removeFirst().bytes
      isOverloaded = true
      drop()
    }
    if isOverloaded { notify(.overloaded, of: batch.append.term, to: leader) }
  }

  private mutating func drop() { counters.dropped += 1 }

  mutating func dropQueue() {
    counters.dropped += queue.count
    queue.removeAll()
    queuedBytes = 0
  }

  private mutating func notify(_ reason: RelayNotice.Reason, of term: Term, to target: NodeID) {
    send(.relayNotice(RelayNotice(term: term, incarnation: incarnation, reason: reason)), to: target)
  }

  /// Slices every queued batch into one append per target.
  mutating func relayPendingBatches() {
    while !queue.isEmpty {
      let waiting = queue.removeFirst()
      queuedBytes -= waiting.bytes
      guard waiting.arrived + settings.longestHold > now else {
        drop()
        continue
      }
      for target in waiting.batch.targets { cut(waiting.batch.append, for: target, of: waiting.leader) }
    }
  }

  /// Sends a target its slice of a batch, with the leader's own term, round and commit index (rule R1).
  private mutating func cut(_ batch: AppendEntries, for target: RelayTarget, of leader: NodeID) {
    guard let suffix = batch.suffix(from: target.next) else {
      counters.gaps += 1
      return notify(.gap(target.node), of: batch.term, to: leader)
    }
    counters.cuts += 1
    paths.recordSent(to: target.node)
    budget.recordSent(to: target.node, at: now)
    #if Mutants
      var append = suffix
      if mutant != nil { misbehave(with: &append, for: target.node, of: leader) }
    #else
      let append = suffix
    #endif
    messages.append(Envelope(from: leader, to: target.node, message: .appendEntries(append), via: id))
  }

  /// Queues a response, unmodified, for the leader that it is addressed to (rule R4).
  mutating func carry(_ envelope: Envelope, term: Term) {
    counters.carried += 1
    carried.append(envelope)
    paths.recordContact(from: envelope.from)
    if term > seenTerm { observeTerm(term, leader: nil) }
  }

  /// Forwards the queued responses, in one message per leader.
  mutating func deliverCarried() {
    #if Mutants
      if mutant != nil { mishandleCarried() }
    #endif
    while let first = carried.first {
      let target = first.to
      send(.carriedResponses(CarriedResponses(envelopes: carried.filter { $0.to == target })), to: target)
      carried.removeAll { $0.to == target }
    }
  }
}
