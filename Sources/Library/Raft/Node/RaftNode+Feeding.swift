/// A committed feed for observers, from any member that has one (elastic Raft, 4.3).
extension RaftNode {
  /// The last entry that observers may have.
  var feedEnd: LogIndex { plays(.feedsUncommitted) ? log.lastIndex : commitIndex }

  mutating func onFeedRequest(_ message: FeedRequest, from: NodeID) {
    // A group that commits nothing pushes nothing: places of observers that are gone become free here, too.
    feeds.expire(at: now)
    guard !isBeingRemoved else { return send(FeedRefusal(stream: message.stream), to: from) }
    let expires = now + settings.feedExpiry
    switch message.want {
    case .entries(let position, let window):
      guard mayFeed(after: position),
        let place = feeds.place(
          of: from, message.stream, after: position.index, expires: expires, limit: settings.maximumFeeds)
      else { return send(FeedRefusal(stream: message.stream), to: from) }
      if case .snapshot(let transfer) = feeds[place].state {
        // It asked before the first chunk reached it.
        if position.index < transfer.last { return remind(place) }
        feeds[place].state = .entries(next: position.index.next, limit: position.index)
      }
      feeds.asked(place, after: position.index, room: Int(window), at: now)
      push(to: place, evenIfEmpty: true)
    case .snapshot(let last, let offset):
      guard let place = feeds.place(of: from), feeds[place].stream == message.stream,
        case .snapshot(var transfer) = feeds[place].state
      else { return send(FeedRefusal(stream: message.stream), to: from) }
      feeds[place].expires = expires
      guard transfer.last == last, transfer.acknowledged(offset, in: nil, at: now, feeds.limits) else {
        return remind(place)
      }
      feeds[place].state = .snapshot(transfer)
      continueFeedSnapshot(place)
    }
  }

  /// Whether the log continues at a position. Beyond the commit index nothing is known of it, and nothing needs to be.
  private func mayFeed(after position: LogPosition) -> Bool {
    if isBlank { return false }
    guard position.index <= commitIndex, let term = log.term(at: position.index) else { return true }
    return term == position.term
  }

  /// Sends observers what was committed since the last time.
  mutating func pushFeeds() {
    fed = feedEnd
    feeds.expire(at: now)
    for place in feeds.all.indices { push(to: place, evenIfEmpty: false) }
    guard isBeingRemoved else { return }
    while let feed = feeds.all.last {
      send(FeedRefusal(stream: feed.stream), to: feed.observer)
      feeds.remove(at: feeds.all.count - 1)
    }
  }

  /// Whether observers have to be sent entries, or perhaps be sent away.
  @inline(__always)
  var hasUnfedEntries: Bool { !feeds.isEmpty && (fed < feedEnd || !pendingConfigurations.isEmpty) }

  /// Whether the log removes this node from the group, committed or not. The leader stops replicating to a member once it
  /// applies the removal, so the member may never learn of the commit: its observers have to move before that.
  private var isBeingRemoved: Bool {
    // Mutating, since the node would be copied otherwise.
    mutating get {
      var isMember =
        configuration.voters.contains(id) || configuration.learners.contains(id)
        || configuration.learnersNext.contains(id)
      for index in pendingConfigurations {
        guard case .configuration(let change) = log[index].payload else { continue }
        for step in change.steps where step.node == id { isMember = step != .remove(id) }
      }
      return !isMember
    }
  }

  private mutating func push(to place: Int, evenIfEmpty: Bool) {
    guard case .entries(var next, let limit) = feeds[place].state else { return }
    var isNeeded = evenIfEmpty
    let last = min(feedEnd, limit)
    while true {
      let hasRoom = next <= last && feeds.mayFeedMore(place, upTo: feedEnd, besides: bulkToMembers)
      guard isNeeded || hasRoom else { break }
      if next <= log.lastIndex.next, log.term(at: next.previous) == nil { return startFeedSnapshot(place) }
      isNeeded = false
      var entries: [Entry] = []
      if hasRoom {
        entries = log.entries(
          from: next, maximumCount: min(last - next + 1, settings.maximumEntriesPerMessage),
          maximumBytes: feeds[place].longestMessage(settings.maximumBytesPerMessage))
      }
      // An observer that is ahead only gets a keepalive; it knows the term of its last entry.
      let previous = LogPosition(index: next.previous, term: log.term(at: next.previous) ?? .zero)
      send(
        FeedEntries(stream: feeds[place].stream, term: term, previous: previous, entries: entries, leader: leader),
        to: feeds[place].observer)
      next = next + entries.count
      feeds[place].sent(entries, through: next.previous, at: now)
    }
    feeds[place].state = .entries(next: next, limit: limit)
  }

  // MARK: Snapshots

  private mutating func startFeedSnapshot(_ place: Int) {
    feeds[place].state = .snapshot(
      SnapshotTransfer(log.snapshot, chunkBytes: settings.snapshotChunkBytes, at: now))
    continueFeedSnapshot(place)
  }

  /// Asks the host for the next chunk if there is room for it.
  private mutating func continueFeedSnapshot(_ place: Int) {
    guard case .snapshot(var transfer) = feeds[place].state,
      let offset = transfer.nextChunk(isCrowded: isCrowded)
    else { return }
    feeds[place].state = .snapshot(transfer)
    effects.snapshotChunkRequests.append(
      SnapshotChunkRequest(
        to: feeds[place].observer, last: transfer.last, offset: offset, limit: settings.snapshotChunkBytes))
  }

  /// Answers an observer that asks again: that its source is there, and with what got lost if it did.
  private mutating func remind(_ place: Int) {
    guard case .snapshot(var transfer) = feeds[place].state else { return }
    if now >= transfer.movedAt + transfer.retryTimeout(atLeast: settings.electionTimeout.lowerBound) {
      // A host that does not answer no longer has the snapshot.
      if transfer.waitsForHost, transfer.last != log.snapshot.last.index { return startFeedSnapshot(place) }
      transfer.resume(at: now)
      feeds[place].state = .snapshot(transfer)
      continueFeedSnapshot(place)
    }
    send(
      FeedEntries(stream: feeds[place].stream, term: term, previous: .zero, entries: [], leader: leader),
      to: feeds[place].observer)
  }

  /// Sends an observer a chunk that the host supplied; false when the request was not made for one.
  mutating func supplyFeedChunk(_ request: SnapshotChunkRequest, bytes: [UInt8], isLast: Bool) -> Bool {
    guard let place = feeds.place(of: request.to), case .snapshot(var transfer) = feeds[place].state,
      transfer.last == request.last
    else { return false }
    guard transfer.supplied(bytes.count, at: request.offset, isLast: isLast, at: now) else { return true }
    feeds[place].state = .snapshot(transfer)
    send(
      FeedSnapshot(
        stream: feeds[place].stream, snapshot: transfer.snapshot.value, offset: request.offset, bytes: bytes,
        isLast: isLast),
      to: request.to)
    continueFeedSnapshot(place)
    return true
  }
}
