/// A committed feed for observers near the secretary (elastic Raft, 4.3).
extension SecretaryNode {
  mutating func handleFeedRequest(_ request: FeedRequest, from: NodeID) {
    // A rejected observer will retry, so keep the feed current until then.
    feedWantedUntil = now + settings.feedExpiry * 2
    guard case .entries(let position, let window) = request.want, mayFeed(after: position),
      let place = feeds.place(
        of: from, request.stream, after: position.index, expires: now + settings.feedExpiry,
        limit: settings.maximumFeeds)
    else {
      // A secretary has no snapshots and no old entries: members do.
      return send(.feedRefusal(FeedRefusal(stream: request.stream)), to: from)
    }
    feeds.asked(place, after: position.index, room: Int(window), at: now)
    guard case .entries(let next, _) = feeds[place].state else { return }
    guard tail.term(at: next.previous) != nil else {
      // The observer is ahead of the tail, so it only gets a keepalive.
      return send(
        .feedEntries(
          FeedEntries(stream: request.stream, term: seenTerm, previous: position, entries: [], leader: leader)),
        to: from)
    }
    push(to: place, evenIfEmpty: true)
  }

  /// Whether what is held continues at a position.
  private func mayFeed(after position: LogPosition) -> Bool {
    guard tail.reaches(position.index.next) else { return false }
    guard position.index <= tail.lastCommitted else { return true }
    return tail.term(at: position.index) == position.term
  }

  /// Drops the committed entries before `first`.
  package mutating func dropEntries(before first: LogIndex) {
    tail.drop(through: min(first.previous, tail.lastCommitted))
  }

  mutating func pushFeeds() {
    fed = tail.lastCommitted
    var place = 0
    while place < feeds.all.count {
      if push(to: place, evenIfEmpty: false) { place += 1 }
    }
  }

  /// Sends an observer its missing entries, within its window; false if it had to be rejected.
  @discardableResult
  private mutating func push(to place: Int, evenIfEmpty: Bool) -> Bool {
    guard case .entries(var next, let limit) = feeds[place].state else { return true }
    let observer = feeds[place].observer
    let stream = feeds[place].stream
    guard tail.reaches(next) else {
      feeds.remove(at: place)
      send(.feedRefusal(FeedRefusal(stream: stream)), to: observer)
      return false
    }
    var isNeeded = evenIfEmpty
    let last = min(tail.lastCommitted, limit)
    while true {
      let hasRoom = next <= last && feeds.mayFeedMore(place, upTo: tail.lastCommitted)
      guard isNeeded || hasRoom else { break }
      isNeeded = false
      // An observer ahead of what is held waits; there is no entry before its next one to name.
      guard let term = tail.term(at: next.previous) else { break }
      let longest = feeds[place].longestMessage(settings.maximumBytesPerMessage)
      let entries = hasRoom ? tail.entries(from: next, through: last, maximumBytes: longest) : []
      send(
        .feedEntries(
          FeedEntries(
            stream: stream, term: seenTerm, previous: LogPosition(index: next.previous, term: term), entries: entries,
            leader: leader)),
        to: observer)
      next = next + entries.count
      feeds[place].sent(entries, through: next.previous, at: now)
    }
    feeds[place].state = .entries(next: next, limit: limit)
    return true
  }
}
