/// Fetching a backlog from the member that the leader's heartbeats name.
///
/// A feed has only committed entries, which the leader of the source's term has too. So the node appends and acknowledges them as
/// if that leader had sent them.
extension RaftNode {
  /// The source also limits the bytes in flight.
  private static var backlogWindow: UInt32 { 65_536 }

  /// Starts, repairs or ends the fetch, as a heartbeat says. Heartbeats are also its timer.
  @inline(never)
  mutating func fetchBacklog(from source: NodeID?) {
    if backlogFetch?.source != source { endBacklogFetch() }
    guard let source, source != id, delegation.fetch == nil else { return }
    if backlogFetch == nil { backlogFetch = BacklogFetch(from: source, at: now) }
    guard now >= backlogFetch!.nextRequest else { return }
    backlogFetch!.nextRequest = now + settings.heartbeatInterval * 3 / 4
    if exchange(&backlogFetch!.hasGap, with: false) { backlogFetch!.stream.rawValue += 1 }
    requestBacklog()
  }

  /// Ends the subscription. The leader repairs the loss of the appends that were held like any other.
  mutating func endBacklogFetch() {
    guard let fetch = backlogFetch.take() else { return }
    send(FeedRequest(fetching: .entries, stream: fetch.stream, want: .end), to: fetch.source)
  }

  mutating func onFetchedEntries(_ message: FeedEntries, from: NodeID) {
    guard from == backlogFetch?.source, message.stream == backlogFetch?.stream, message.term == term, let leader
    else { return }
    guard message.previous.index <= commitIndex else { return backlogFetch!.hasGap = true }
    // A source that reports no progress is of an earlier version, and could never say that the feed is live.
    backlogFetch!.state = message.progress.map { $0.isCatchingUp ? .catchingUp : .live } ?? .idle
    guard !message.entries.isEmpty else { return }
    // Only the leader's own commit index shows that a new member has caught up.
    let wasJoining = isJoining
    let append = AppendEntries(
      term: term, round: seenRound, previous: message.previous, commit: message.lastIndex, entries: message.entries)
    fitIn(append, from: leader, via: nil)
    isJoining = wasJoining
    counters.batchesFetched += 1
    while fault == nil, let early = backlogFetch!.removeAppend(within: log.lastIndex) {
      fitIn(early.message, from: leader, via: early.secretary)
    }
    if fault == nil { requestBacklog() }
  }

  mutating func onBacklogRefusal(_ message: FeedRefusal, from: NodeID) {
    if from == backlogFetch?.source, message.stream == backlogFetch?.stream { backlogFetch!.state = .idle }
  }

  /// Holds an append that is ahead of the log until the fetch closes the gap; false if it is to be rejected.
  mutating func holdIfEarly(_ message: AppendEntries, from: NodeID, via secretary: NodeID?) -> Bool {
    guard message.previous.index > log.lastIndex,
      backlogFetch?.hold(.init(message: message, secretary: secretary), limit: settings.maximumInflightBytes) == true
    else { return false }
    if plays(.earlyAppendAcknowledged) {
      send(AppendAccepted(term: term, round: message.round, match: message.lastIndex), to: from)
    }
    return true
  }

  /// The request acknowledges all before it. It waits for the disk only if a fast source would otherwise fill the node's memory.
  private mutating func requestBacklog() {
    guard let stream = backlogFetch?.stream, let source = backlogFetch?.source, let term = log.term(at: commitIndex)
    else { return }
    let position = LogPosition(index: commitIndex, term: term)
    let request = FeedRequest(
      fetching: .entries, stream: stream, want: .entries(after: position, window: Self.backlogWindow))
    let unwritten = log.bytes(after: max(writes.durableIndex, log.base.index), through: log.lastIndex)
    guard !writes.isSettled, unwritten > settings.maximumInflightBytes else { return send(request, to: source) }
    writes.gate(.send(Envelope(from: id, to: source, message: request.wrapped)))
  }
}
