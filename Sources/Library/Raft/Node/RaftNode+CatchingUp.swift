/// Catch-up of members and observers: the data in flight to them, and the entries to retain for them.
extension RaftNode {
  /// Whether the bulk data in flight to all nodes fills one window. Urgent messages share the link with it. Only data
  /// for nodes that lag by more than one message counts, and only those nodes are throttled.
  var isCrowded: Bool { feeds.isCrowded(upTo: feedEnd, besides: bulkToMembers) }

  /// The bulk that is on its way to members.
  var bulkToMembers: Int {
    guard role == .leader else { return 0 }
    var bytes = 0
    for slot in peers where isSentBulk(slot) { bytes += progress[slot].inFlight }
    return bytes
  }

  private func isSentBulk(_ slot: Int) -> Bool {
    if case .snapshot = progress[slot].state { return true }
    return log.lastIndex - progress[slot].next.previous > settings.maximumEntriesPerMessage
  }

  /// Whether a member must wait for an answer before it is sent more entries, since many are far behind.
  @inline(__always)
  mutating func isHeldBack(_ slot: Int) -> Bool {
    progress[slot].inflights.bytes >= settings.maximumBytesPerMessage && isLateInCrowd(slot)
  }

  // It changes nothing; if it could not, it would be called with a copy of the whole node.
  private mutating func isLateInCrowd(_ slot: Int) -> Bool { isSentBulk(slot) && isCrowded }

  /// Whether the snapshot that ends at this index is being sent, in which case the host must keep it.
  public func isSending(snapshotAt last: LogIndex) -> Bool {
    func isIt(_ transfer: SnapshotTransfer) -> Bool { transfer.last == last }
    if role == .leader {
      for slot in peers {
        if case .snapshot(let transfer) = progress[slot].state, isIt(transfer) { return true }
      }
    }
    return feeds.all.contains { if case .snapshot(let transfer) = $0.state { isIt(transfer) } else { false } }
  }

  /// The first log index that a host with a snapshot up to `last` should keep for lagging nodes; the index after `last`
  /// if none needs any.
  ///
  /// A node that is receiving a snapshot needs the entries after it, and a node that is receiving entries needs its
  /// next one. They are retained up to `maximumBytes`; beyond that, the node gets a new snapshot. For an unresponsive
  /// member, they are retained only while they are no larger than the `snapshotBytes` that it would be sent instead.
  public func firstIndexNeeded(behind last: LogIndex, maximumBytes: Int, snapshotBytes: Int) -> LogIndex {
    var needs: ContiguousArray<(first: LogIndex, isSilent: Bool)> = []
    func need(_ first: LogIndex, isSilent: Bool) {
      if first >= log.firstIndex, first <= last { needs.append((first, isSilent)) }
    }
    if role == .leader {
      for slot in peers { need(progress[slot].firstNeeded, isSilent: isSilent(slot)) }
    }
    for feed in feeds.all {
      if case .snapshot(let transfer) = feed.state {
        need(transfer.last.next, isSilent: false)
      } else {
        need(feed.received.next, isSilent: false)
      }
    }
    guard let lowest = needs.lazy.map({ $0.first }).min() else { return last.next }
    let bound = log.start(ofLast: maximumBytes, through: last, notBefore: lowest)
    let silentBound = log.start(ofLast: min(snapshotBytes, maximumBytes), through: last, notBefore: lowest)
    // A node needs all of its missing entries, so retain all or none.
    return needs.lazy.filter { $0.first >= ($0.isSilent ? silentBound : bound) }.map { $0.first }.min() ?? last.next
  }

  /// The start of the longest run of entries that ends at `last` and fits in `maximumBytes`; not before `floor` or the
  /// log's first entry.
  package func firstIndex(ofLast maximumBytes: Int, through last: LogIndex, notBefore floor: LogIndex) -> LogIndex {
    log.start(ofLast: maximumBytes, through: last, notBefore: max(floor, log.firstIndex))
  }

  /// Whether a member has been silent long enough to count as down.
  func isSilent(_ slot: Int) -> Bool { now >= progress[slot].lastHeard + settings.electionTimeout.upperBound }
}

extension Progress {
  /// The bytes on their way to the member.
  fileprivate var inFlight: Int {
    if case .snapshot(let transfer) = state { transfer.inFlight } else { inflights.bytes }
  }

  /// The first entry that the member lacks, or will lack once it has the snapshot that it is being given.
  fileprivate var firstNeeded: LogIndex {
    if case .snapshot(let transfer) = state { transfer.last.next } else { match.next }
  }
}
