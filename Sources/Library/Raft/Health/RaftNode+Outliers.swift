/// How a leader judges its own speed and its members' storage; see ``OutlierDetector``.
extension RaftNode {
  /// The nodes that this one denies a duty, itself included.
  package var ejections: [Ejection] {
    let duties: [(Ejection.Duty, OutlierDetector?)] = [
      (.leader, leaderOutliers), (.relay, leadership.fleet.outliers), (.source, leadership.delegateOutliers),
      (.leaseHolder, leadership.grantor?.outliers),
    ]
    return duties.flatMap { duty, outliers in (outliers?.ejected(at: now) ?? []).map { Ejection(node: $0, duty: duty) }
    }
  }

  /// Ages the ejections by a span that a simulation skips.
  package mutating func skipEjections(_ span: TimeSpan) {
    leaderOutliers.skip(span)
    leadership.fleet.outliers.skip(span)
    leadership.delegateOutliers.skip(span)
    leadership.grantor?.outliers.skip(span)
  }

  /// Reports that the process did not run for a span after its deadline. Only the host can tell that from a busy CPU, which any
  /// other leader would have too.
  package mutating func recordPause(_ span: TimeSpan, at now: Instant) {
    guard role == .leader else { return }
    let interval = settings.heartbeatInterval
    leaderOutliers.record(gap: interval + span, of: id, usual: interval, at: now)
  }

  /// Compares this leader's writes with its members'. Call it before each heartbeat.
  @inline(never)
  mutating func judgeOwnStorage() {
    // One slow write is no reason to move, unless it is still in flight after the time in which a crash is noticed.
    let delay = writeStandstill > settings.electionTimeout.lowerBound ? writeStandstill : writes.sustainedWriteTime
    guard delay > OutlierDetector.tolerance else { return }
    let interval = settings.heartbeatInterval
    let usual = OutlierDetector.median(peers.filter { isAnswering($0) }.map { progress[$0].storageDelay })
    // A busy CPU notices completions late. A write that is still in flight at a punctual timer is really waiting for the disk.
    if !writes.isSettled, now - leadership.heartbeatDeadline < OutlierDetector.tolerance / 5 {
      leaderOutliers.record(min(delay, writeStandstill * 2), of: id, peers: usual, lasting: interval, at: now)
    } else if writes.isSettled, delay > settings.electionTimeout.lowerBound, now - writes.lastProgress <= interval {
      leaderOutliers.record(delay, of: id, peers: usual, lasting: max(interval, delay), at: now)
    }
  }

  /// Whether a member's writes take much longer than the others', so that nothing should wait for it.
  @inline(__always)
  func hasSlowStorage(_ slot: Int) -> Bool {
    progress[slot].storageDelay > OutlierDetector.tolerance && isStorageOutlier(slot)
  }

  /// Whether a member is late compared with the median of the others. It counts instead of sorting, since every ack can ask.
  private func isStorageOutlier(_ slot: Int) -> Bool {
    let delay = progress[slot].storageDelay
    var lead = OutlierDetector.isLate(delay, peers: storageDelay) ? 1 : -1
    for other in peers where other != slot && isAnswering(other) {
      lead += OutlierDetector.isLate(delay, peers: progress[other].storageDelay) ? 1 : -1
    }
    return lead >= 0
  }
}
