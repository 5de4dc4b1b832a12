/// Fetching a snapshot from the member that the leader names, with the messages of a feed.
///
/// A snapshot holds only committed entries, so it is the same from any member. The leader keeps offering its own, which the
/// node accepts if the delegate fails, or if the leader takes the delegation back.
extension RaftNode {
  /// The number of unanswered requests, one per heartbeat interval, after which a delegate is abandoned: before the
  /// transfer has started, and once it has.
  private static var mostUnanswered: (initially: Int, later: Int) { (4, 32) }

  /// Whether the node ignores the leader's chunk, because it is fetching from a delegate or starts to.
  mutating func fetchesElsewhere(offeredBy chunk: InstallSnapshot, of leader: NodeID) -> Bool {
    if chunk.delegate == leader {
      endFetch(hasFailed: true)
    } else if case .none = delegation, arriving == nil, let source = chunk.delegate, source != id {
      endBacklogFetch()
      let stream = FeedStream(startedAt: now)
      let oldest = LogIndex(UInt64(chunk.snapshot.value.last.index - LogIndex(UInt64(chunk.retainedEntries))))
      delegation = .fetching(
        .init(source: source, stream: stream, needed: max(oldest, commitIndex.next), nextRequest: now))
      superviseFetch()
    }
    return delegation.fetch != nil
  }

  /// Repeats the request, and reports the progress to the leader. Heartbeats are its timer.
  @inline(never)
  mutating func superviseFetch() {
    guard var fetch = delegation.fetch, now >= fetch.nextRequest else { return }
    guard fetch.unanswered < (arriving == nil ? Self.mostUnanswered.initially : Self.mostUnanswered.later) else {
      return endFetch(hasFailed: true)
    }
    fetch.unanswered += 1
    fetch.nextRequest = now + settings.heartbeatInterval * 3 / 4
    delegation = .fetching(fetch)
    request(fetch)
    if let (last, received) = fetchProgress { reportFetch(of: last, received: received) }
  }

  private mutating func reportFetch(of last: LogIndex, received: Int) {
    guard let leader else { return }
    var report = SnapshotReceived(term: term, round: seenRound, last: last, progress: .wanted(offset: received))
    report.isDelegated = true
    send(report, to: leader)
  }

  mutating func onFetchedChunk(_ message: FeedSnapshot, from: NodeID) {
    guard let fetch = recordFetchResponse(from: from, message.stream) else { return }
    let description = message.snapshot.value
    // The log must not get ahead of the term; the chunk is sent again.
    guard description.last.term <= term, role == .follower else { return }
    guard description.last.index >= fetch.needed else { return endFetch(hasFailed: true) }
    // The next request is for a snapshot beyond this one.
    guard !skipSnapshotIfHeld(description.last) else { return }
    let chunk = InstallSnapshot(
      term: term, round: seenRound, snapshot: description, offset: message.offset, bytes: message.bytes,
      isLast: message.isLast)
    _ = stage(chunk, from: leader ?? from)
    guard case .installing = arriving?.state else { return request(fetch) }
    endFetch(hasFailed: false)
    delegation = .fetched
    counters.snapshotsFetched += 1
  }

  mutating func onFetchKeepalive(_ message: FeedEntries, from: NodeID) {
    guard recordFetchResponse(from: from, message.stream) != nil else { return }
    // An earlier version feeds entries instead.
    if message.previous != .zero || !message.entries.isEmpty { endFetch(hasFailed: true) }
  }

  mutating func onFetchRefusal(_ message: FeedRefusal, from: NodeID) {
    guard recordFetchResponse(from: from, message.stream) != nil else { return }
    if message.load == nil { endFetch(hasFailed: true) } else { reportFetch(of: .zero, received: 0) }
  }

  /// Ends the subscription at the delegate, and drops what is incomplete.
  mutating func endFetch(hasFailed: Bool) {
    guard let fetch = delegation.fetch else { return }
    send(FeedRequest(fetching: .snapshot, stream: fetch.stream, want: .end), to: fetch.source)
    delegation = hasFailed ? .failed : .none
    if case .staging = arriving?.state { arriving = nil }
  }

  private var fetchProgress: (last: LogIndex, received: Int)? {
    guard let arriving, case .staging(let received) = arriving.state else { return nil }
    return (arriving.description.last.index, received)
  }

  private mutating func recordFetchResponse(from: NodeID, _ stream: FeedStream) -> SnapshotDelegation.Fetch? {
    guard var fetch = delegation.fetch, fetch.source == from, fetch.stream == stream else { return nil }
    fetch.unanswered = 0
    delegation = .fetching(fetch)
    return fetch
  }

  private mutating func request(_ fetch: SnapshotDelegation.Fetch) {
    let position = LogPosition(index: fetch.needed.previous, term: .zero)
    let want: FeedRequest.Want =
      fetchProgress.map { .snapshot(last: $0.last, offset: $0.received) } ?? .entries(after: position, window: 1)
    send(FeedRequest(fetching: .snapshot, stream: fetch.stream, want: want), to: fetch.source)
  }
}
