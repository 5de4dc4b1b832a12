/// A member whose storage is nearly full, stalled or very slow should not lead.
///
/// Such a leader would keep sending heartbeats while blocking all writes. The host reports low free space; the node
/// detects stalled writes itself. Members report their condition in heartbeat responses.
extension RaftNode {
  // Inlined, since a call would copy the whole node for every heartbeat.
  /// The current condition of this node's storage.
  @inline(__always)
  public var storageCondition: StorageCondition {
    // Longer than a slow disk takes, but much shorter than an operator's response time.
    if writeStandstill > settings.electionTimeout.upperBound * 2 { return .stalled }
    return isStorageNearlyFull ? .nearlyFull : .sound
  }

  /// How long writes have been in flight without any becoming durable; zero if none is in flight.
  public var writeStandstill: TimeSpan { writes.isSettled ? .zero : now - writes.lastProgress }

  /// The write time that a follower reports. One slow write suffices, so that leadership does not move when all disks slow
  /// down together.
  @inline(__always)
  var storageDelay: TimeSpan { max(writes.lastWriteTime, writeStandstill) }

  /// Adds this follower's write time to a response, and what it has received meanwhile.
  @inline(never)
  mutating func reportSlowStorage(in response: inout HeartbeatResponse) {
    response.storageDelay = storageDelay
    response.isStorageSlow = storageDelay > settings.electionTimeout.lowerBound
    // Only an entry of the leader's term shows that the logs match.
    if !writes.isSettled, log.last.term == term { response.received = log.lastIndex }
  }

  /// Tells the node that its storage has only reserved space left, or has free space again.
  ///
  /// A leader transfers leadership immediately if it can. Any other node continues, but lets others be elected first.
  public mutating func setStorageNearlyFull(_ isNearlyFull: Bool, at now: Instant) {
    guard fault == nil, isNearlyFull != isStorageNearlyFull else { return }
    observe(now)
    isStorageNearlyFull = isNearlyFull
    timeoutsPassed = 0
    transferLeadershipIfUnfit()
  }

  // MARK: Elections

  /// Whether the node skips an election timeout so that others campaign first. The skips are limited, since the others
  /// may be no healthier, or may be missing committed entries.
  mutating func leavesElectionToOthers() -> Bool {
    guard storageCondition == .nearlyFull, timeoutsPassed < 2, !isAloneInQuorum else { return false }
    timeoutsPassed += 1
    return true
  }
}
