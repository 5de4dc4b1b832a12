@testable import Raft

/// Serializes exactly the parts of a machine that can affect its future behaviour.
///
/// Left out, and why (a test compares this list with the actual fields):
/// - time-dependent state, since the clock is frozen and every span is zero: `now`, the election `timer`, the deadlines, group
///   commit and `thrift` of a leadership, `lastSent` and `lastHeard` of a member, `lastProgress` and the durations of writes;
/// - what unfit leaders need, since there are none: `isStorageNearlyFull`, `isLeaving`, `ownSpeed`, `handicap` of a member,
///   `succession` of a leadership; `priority` and `takeoverBackoff`, since all priorities are equal;
/// - what witnesses and commit quorums need, since the fuzzer and a model in spin cover those;
/// - what reads need, since there are none: `acknowledgedRound`, `reads` and `lease`;
/// - derived state, which ``flawInDerivedState`` verifies: `quorum`, `peers`, `pendingConfigurations`,
///   `ahead`, `isMember`, `votes`, the slice that a leader keeps of its log, and `next` of the leader itself;
/// - outputs: `effects`, which are drained, and `wasReportedCaughtUp`; `settings`, which never change;
/// - what compaction needs, since there is none: `earlierConfigurations`, `fetcher`, `retention`;
/// - what background catch-up needs, since no backlog is that large: `catchUps`, `host`, `isTransferringState`,
///   `transferDeadline`; and `isJoining`, which only reads and feeds depend on;
/// - leftovers of an earlier role that are reset before their next use: ballots of non-candidates, progress of
///   non-leaders; and write sequence numbers, of which only the order matters.
extension Machine {
  func write(to writer: inout StateWriter) {
    writer.put(node.id)
    writer.put(HardState(term: node.term, vote: node.vote, commit: node.commitIndex))
    writer.put(node.appliedIndex)
    writer.put(node.leader)
    writer.put(node.configuration)
    writer.put(node.fault != nil)
    writer.put(node.log.snapshot)
    writer.put(node.log.base)
    writer.put(node.log.held)
    writePromises(to: &writer)
    writeRole(to: &writer)
    writer.put(disk.hardState)
    writer.put(disk.snapshot)
    writer.put(disk.entries)
    for write in writes {
      writer.put(write.hardState != nil)
      if let state = write.hardState { writer.put(state) }
      writer.put(write.firstIndex)
      writer.put(write.entries)
    }
  }

  /// What the node considers durable, now and after each write in flight, and what it will send then.
  private func writePromises(to writer: inout StateWriter) {
    var tracker = node.writes
    writer.put(tracker.isHardStateDirty)
    writer.put(tracker.durableIndex)
    writer.put(tracker.durableCommit)
    writer.put(writes.count)
    // Sending a message again adds nothing, because the network keeps every message.
    var known = Set<[UInt8]>()
    while tracker.completed < tracker.issued {
      tracker.complete(through: WriteSequence(tracker.completed.rawValue + 1), at: .zero)
      writer.put(tracker.durableIndex)
      writer.put(tracker.durableCommit)
      var released: [[UInt8]] = []
      while let promise = tracker.release() {
        var part = StateWriter(writer.renaming, rounds: writer.rounds)
        switch promise {
        case .accepted(let message, let target, let secretary):
          part.put(Envelope(from: node.id, to: target, message: .appendAccepted(message), via: secretary))
        case .send(let envelope): part.put(envelope)
        case .ownVote(let term): part.put(term)
        }
        if known.insert(part.bytes).inserted { released.append(part.bytes) }
      }
      // Messages released together are unordered.
      released.sort { $0.lexicographicallyPrecedes($1) }
      writer.put(released.count)
      for part in released { writer.put(part) }
    }
  }

  private func writeRole(to writer: inout StateWriter) {
    switch node.role {
    case .follower: writer.put(0)
    case .preCandidate, .candidate:
      writer.put(node.role == .candidate ? 2 : 1)
      for slot in writer.renaming.order where slot < node.ballots.count {
        writer.put(Int(node.ballots[slot].rawValue))
      }
    case .leader:
      writer.put(3)
      writeLeadership(to: &writer)
      for slot in writer.renaming.order where slot < node.progress.count && node.progress[slot].isMember {
        write(node.progress[slot], of: slot, to: &writer)
      }
    }
  }

  private func writeLeadership(to writer: inout StateWriter) {
    let leadership = node.leadership
    precondition(leadership.waves.unwritten == nil && !leadership.waves.isPending, "an open turn")
    precondition(leadership.reads.isEmpty && node.state.transfer == nil, "no step reads or transfers")
    writer.put(node.state.termStart)
    writer.put(leadership.pendingConfiguration)
    writer.put(leadership.waves.uncommittedBytes / 256)
    writer.put(leadership.waves.uncommittedBytes % 256)
    if writer.rounds != .none { writer.put(node.state.round) }
    writer.put(leadership.departure != nil)
    if let departure = leadership.departure {
      writer.put(departure.index)
      writer.put(departure.round)
      writer.put(departure.informed.map(n))
    }
  }

  private func write(_ progress: Progress, of slot: Int, to writer: inout StateWriter) {
    writer.put(progress.match)
    if slot == node.id.slot { return }
    writer.put(progress.next)
    writer.put(progress.sentCommit)
    writer.put(progress.isProbeDoubted)
    if writer.rounds != .none { writer.put(progress.lastSentRound) }
    switch progress.state {
    case .probe(let awaiting):
      writer.put(awaiting == nil ? 0 : 1)
      writer.put(awaiting ?? .zero)
    case .replicate(let isPaused):
      writer.put(isPaused ? 3 : 2)
      var window = progress.inflights
      writer.put(window.count)
      var index = progress.match
      while window.count > 0 {
        window.free(through: index)
        writer.put(window.count)
        index = index.next
      }
    case .snapshot: preconditionFailure("a snapshot without compaction")
    }
  }

  /// Describes any omitted derived state that is inconsistent with the rest; nil if there is none.
  var flawInDerivedState: String? {
    var fresh = node
    fresh.rebuildMembership()
    if fresh.state.quorum.incoming != node.state.quorum.incoming
      || fresh.state.quorum.outgoing != node.state.quorum.outgoing
    {
      return "another quorum than the configuration's"
    }
    if fresh.peers != node.peers { return "other peers than the configuration's" }
    let pending = node.log.held.enumerated().compactMap { place, entry in
      let index = node.firstIndex + place
      return index > node.appliedIndex && entry.isConfiguration ? index : nil
    }
    if pending != node.pendingConfigurations { return "pending configurations at \(node.pendingConfigurations)" }
    if writes.count != Int(node.writes.issued.rawValue - node.writes.completed.rawValue) { return "a write got lost" }
    guard node.role == .leader else { return nil }
    fresh.state.recountAhead()
    if fresh.state.ahead != node.state.ahead { return "\(node.state.ahead) members ahead" }
    let waves = node.leadership.waves
    if waves.sliceKey.logEnd == node.log.lastIndex, waves.sliceKey.first > .zero {
      let slice = node.log.entries(
        from: waves.sliceKey.first, maximumCount: node.settings.maximumEntriesPerMessage,
        maximumBytes: node.settings.maximumBytesPerMessage)
      if slice != waves.slice.entries { return "a slice that is not the log's" }
    }
    return nil
  }
}
