/// Sends one replica a snapshot or a backlog in the background. A leader has one for each member that is catching up, and a source
/// for each such feed.
struct PacedSender: Sendable {
  private enum Phase: Sendable {
    case entries
    /// Waiting for a free transfer slot, and for a snapshot that is newer than `stale` if that is set.
    case awaitingSnapshot(stale: LogIndex?)
    /// Boxed, since it is large.
    indirect case snapshot(SnapshotTransfer)
  }

  var pacer = TransferPacer()
  private var phase = Phase.entries

  var transfer: SnapshotTransfer? { if case .snapshot(let transfer) = phase { transfer } else { nil } }
  var awaitsSnapshot: Bool { if case .awaitingSnapshot = phase { true } else { false } }
  var sendsEntries: Bool { if case .entries = phase { true } else { false } }

  /// Whether it waits for the host to take a snapshot that is newer than `latest`.
  func wantsSnapshot(after latest: LogIndex) -> Bool {
    if case .awaitingSnapshot(let stale?) = phase { stale >= latest } else { false }
  }

  /// Waits for the latest snapshot, or for one that is newer than `stale`.
  mutating func awaitSnapshot(after stale: LogIndex?) { phase = .awaitingSnapshot(stale: stale) }

  mutating func resumeEntries() { phase = .entries }

  mutating func start(_ snapshot: SnapshotDescription, at now: Instant) {
    phase = .snapshot(SnapshotTransfer(snapshot, at: now))
  }

  /// The next entries that the pacer allows, recorded as sent.
  mutating func nextEntries(
    from first: LogIndex, maximumCount: Int, _ log: borrowing RaftLog, _ limits: TransferLimits, at now: Instant
  ) -> (entries: [Entry], bytes: Int)? {
    guard let grant = pacer.grant(largest: limits.messageBytes, limit: limits.inflightBytes, at: now) else {
      return nil
    }
    let slice = log.cut(from: first, maximumCount: maximumCount, maximumBytes: grant.bytes)
    pacer.sent(slice.bytes, through: (first.previous + slice.entries.count).rawValue, under: grant, at: now)
    return slice
  }

  /// The chunk to request from the host, if the pacer allows one.
  mutating func nextChunk(for receiver: NodeID, _ limits: TransferLimits, at now: Instant) -> SnapshotChunkRequest? {
    withTransfer { $0.nextChunk(for: receiver, &$1, limits, at: now) }
  }

  /// Records a chunk that the host supplied, and returns its snapshot; nil if it is no longer needed.
  mutating func supply(_ count: Int, for request: SnapshotChunkRequest, isLast: Bool, at now: Instant)
    -> SnapshotDescription?
  {
    withTransfer { $0.supplied(count, for: request, isLast: isLast, &$1, at: now) ? $0.snapshot.value : nil }
  }

  /// Returns whether the acknowledgement is for this snapshot, and is new or reveals a loss.
  mutating func acknowledge(
    _ offset: Int, of last: LogIndex, in round: Round?, _ limits: TransferLimits, at now: Instant
  ) -> Bool {
    withTransfer { $0.last == last && $0.acknowledge(offset, in: round, &$1, limits, at: now) } ?? false
  }

  func hasTimedOut(_ limits: TransferLimits, at now: Instant) -> Bool {
    transfer?.hasTimedOut(pacer, limits, at: now) ?? false
  }

  mutating func retransmit(at now: Instant) { withTransfer { $0.retransmit(&$1, at: now) } }

  @discardableResult
  private mutating func withTransfer<Result>(_ step: (inout SnapshotTransfer, inout TransferPacer) -> Result?)
    -> Result?
  {
    guard var transfer else { return nil }
    defer { phase = .snapshot(transfer) }
    return step(&transfer, &pacer)
  }
}
