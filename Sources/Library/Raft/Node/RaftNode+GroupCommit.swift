/// Group commit: defers a wave so that more proposals share it; see ``Settings/writeBatchInterval``.
extension RaftNode {
  /// Sends the next wave, or defers it and sets its deadline.
  @inline(__always)
  mutating func flushProposalsIfDue() {
    if now < leadership.batchEnd, let end = endOfWait {
      leadership.waveDeadline = end
    } else {
      flushProposals()
    }
  }

  /// Whether a configuration change or a change of leader is in progress. No message is deferred meanwhile.
  var isChangeInProgress: Bool {
    mutating get { !pendingConfigurations.isEmpty || leadership.transfer != nil || leadership.departure != nil }
  }

  /// Until when the wave should wait to grow. It waits if it has only a commit index, or less than a full message while
  /// entries are in flight or more are expected.
  private var endOfWait: Instant? {
    mutating get {
      guard !isChangeInProgress else { return nil }
      guard let first = leadership.unwritten else {
        return leadership.commitToAnnounce && !leadership.unsent ? leadership.batchEnd : nil
      }
      guard log.lastIndex.next - first < settings.maximumEntriesPerMessage,
        leadership.uncommittedBytes < settings.maximumBytesPerMessage
      else { return nil }
      if commitIndex < first.previous { return leadership.batchEnd }
      return leadership.groupCommit.awaitsMore(than: log.lastIndex, at: now) ? leadership.groupCommit.end : nil
    }
  }

  /// Records a commit of `answered` entries within the batching interval.
  mutating func expectProposals(answered: Int) {
    leadership.groupCommit.recordCommit(
      of: answered, waiting: log.lastIndex - commitIndex, logEnd: log.lastIndex,
      took: settings.writeBatchInterval - (leadership.batchEnd - now), at: now, limit: leadership.batchEnd)
  }
}
