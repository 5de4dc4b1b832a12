/// The snapshots and entries that a host must keep for replicas that lag.
extension RaftNode {
  /// Whether the snapshot that ends at this index is being sent, in which case the host must keep it.
  public func isSending(snapshotAt last: LogIndex) -> Bool {
    if role == .leader {
      for slot in peers {
        if case .snapshot(let transfer) = progress[slot].state, transfer.last == last { return true }
      }
    }
    return feeds.isSending(snapshotAt: last)
  }

  /// The first log index that a host with a snapshot up to `last` should keep for lagging nodes; the index after `last`
  /// if none needs any.
  ///
  /// A node that is receiving a snapshot needs the entries after it, and a node that is receiving entries needs its
  /// next one. They are retained up to `maximumBytes`; beyond that, the node gets a new snapshot. For a node that is
  /// catching up the limit is at least twice `snapshotBytes`, so that a large transfer is not in vain. For an
  /// unresponsive one it is at most the `snapshotBytes` that it would be sent instead. Followers retain what members that
  /// are catching up need, too.
  public func firstIndexNeeded(behind last: LogIndex, maximumBytes: Int, snapshotBytes: Int) -> LogIndex {
    var needed = last.next
    func need(_ first: LogIndex, isSilent: Bool, isCatchingUp: Bool) {
      guard first >= log.firstIndex, first < needed else { return }
      var limit = isCatchingUp ? max(maximumBytes, 2 * snapshotBytes) : maximumBytes
      if isSilent { limit = min(maximumBytes, snapshotBytes) }
      // A node needs all of its missing entries, so retain all or none.
      if log.cost(from: first, through: last) <= limit { needed = first }
    }
    if role == .leader {
      for slot in peers {
        need(firstNeeded(by: slot), isSilent: isSilent(slot), isCatchingUp: progress[slot].isCatchingUp)
      }
    }
    if let retention, now < retention.expires {
      // A delegate that lacks the first entries can still send the rest.
      need(max(retention.first, log.firstIndex), isSilent: false, isCatchingUp: true)
    }
    for feed in feeds.subscriptions {
      if let first = feed.firstNeeded { need(first, isSilent: feed.expires <= now, isCatchingUp: feed.pacer != nil) }
    }
    return needed
  }

  /// See ``Heartbeat/firstNeeded``.
  @inline(never)
  mutating func firstNeededForCatchUps() -> LogIndex {
    var first = leadership.fleet.firstNeededByAbsent
    for index in leadership.catchUps.indices {
      let slot = leadership.catchUps[index].slot
      guard progress[slot].isCatchingUp, !isSilent(slot) else { continue }
      let needed = firstNeeded(by: slot)
      if needed >= log.firstIndex { first = min(first ?? needed, needed) }
    }
    return first ?? .zero
  }

  /// In a group with relays, members that are down will fetch what they miss from followers. Call it after each heartbeat.
  mutating func updateRetentionForAbsentMembers() {
    var first: LogIndex?
    for slot in peers where !isPrompt(slot) && progress[slot].match >= max(log.base.index, LogIndex(1)) {
      first = min(first ?? log.lastIndex.next, progress[slot].match.next)
    }
    leadership.fleet.firstNeededByAbsent = first
  }

  private func firstNeeded(by slot: Int) -> LogIndex {
    (snapshotInTransit(to: slot)?.last ?? progress[slot].match).next
  }

  /// The start of the longest run of entries that ends at `last` and fits in `maximumBytes`; not before `floor` or the
  /// log's first entry.
  package func firstIndex(ofLast maximumBytes: Int, through last: LogIndex, notBefore floor: LogIndex) -> LogIndex {
    log.start(ofLast: maximumBytes, through: last, notBefore: max(floor, log.firstIndex))
  }

  /// The snapshot that a member is receiving, from this leader or its delegate, and how many bytes have arrived.
  func snapshotInTransit(to slot: Int) -> (last: LogIndex, received: Int)? {
    guard case .snapshot(let transfer) = progress[slot].state else { return nil }
    let fetched = catchUpIndex(of: slot).flatMap { leadership.catchUps[$0].fetched }
    return fetched.flatMap { $0.last > .zero ? $0 : nil } ?? (transfer.last, transfer.received)
  }
}
