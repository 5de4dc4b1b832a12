/// When a wave is put off, so that more proposals share it; see ``Settings/writeBatchInterval``.
extension RaftNode {
  /// Lets the next wave leave, or says when it will at the latest.
  @inline(__always)
  mutating func flushProposalsIfDue() {
    if now < leadership.batchEnd, let end = endOfWait {
      leadership.waveDeadline = end
    } else {
      flushProposals()
    }
  }

  /// Whether the members or the leader are about to change: no message is kept back meanwhile.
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
