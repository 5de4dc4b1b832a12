/// State transfer of a snapshot to a member or an observer, in pipelined chunks.
///
/// Acknowledgements are cumulative. Duplicates trigger a retransmission of the missing chunk, as in TCP NewReno (RFC
/// 6582), and a timeout also resends everything after it (go-back-N). This also works for receivers that accept chunks
/// only in order, or do not acknowledge the last.
struct SnapshotTransfer: Sendable {
  /// The state of reading the next chunk from the host.
  private enum Reading: Sendable {
    case idle
    case requested(TransferPacer.Grant)
    /// The last chunk was sent.
    case ended
  }

  /// The state of sending the first missing chunk again.
  private enum Repair: Sendable {
    case none
    case due(bytes: Int)
    case requested
    case sent
  }

  /// This many duplicate acknowledgements indicate a loss.
  private static var duplicatesForLoss: Int { 3 }
  private static var timeoutsForStall: Int { 3 }

  /// The snapshot, pinned: chunks of two snapshots never mix.
  let snapshot: SnapshotBox
  /// The cumulatively acknowledged offset, in bytes.
  private(set) var received = 0
  /// Where the next chunk begins.
  private(set) var next = 0
  /// When the retransmission timer started, and how often it has expired without progress.
  private var timerStart: Instant
  private var timeouts = 0
  private var reading = Reading.idle
  private var repair = Repair.none
  /// How many chunks beyond a gap have arrived, judging by duplicate acknowledgements.
  private var duplicates = 0
  /// Whether the last repair brought the receiver no further than the repaired chunk.
  private var repairedAlone = false
  /// The newest round in which the receiver made progress.
  private var round = Round.zero

  init(_ snapshot: SnapshotDescription, at now: Instant) {
    self.snapshot = .description(snapshot)
    timerStart = now
  }

  /// The last entry that the snapshot covers.
  var last: LogIndex { snapshot.value.last.index }

  /// Whether the host has been asked for a chunk and has not supplied it.
  var waitsForHost: Bool { if case .requested = reading { true } else { false } }

  /// Whether several retransmissions in a row have brought no progress, as when the receiver's disk has stalled.
  var isStalled: Bool { timeouts >= Self.timeoutsForStall }

  /// The chunk to request from the host, if the pacer allows one.
  mutating func nextChunk(
    for receiver: NodeID, _ pacer: inout TransferPacer, _ limits: TransferLimits, at now: Instant
  ) -> SnapshotChunkRequest? {
    if case .due(let bytes) = repair {
      repair = .requested
      return SnapshotChunkRequest(to: receiver, last: last, offset: received, limit: bytes)
    }
    guard case .idle = reading,
      let grant = pacer.grant(largest: limits.chunkBytes, limit: limits.inflightBytes, at: now)
    else { return nil }
    reading = .requested(grant)
    if next == received { timerStart = now }
    return SnapshotChunkRequest(to: receiver, last: last, offset: next, limit: grant.bytes)
  }

  /// Records a chunk that the host supplied. Returns whether it is the one that was requested last.
  mutating func supplied(
    _ count: Int, for request: SnapshotChunkRequest, isLast: Bool, _ pacer: inout TransferPacer, at now: Instant
  ) -> Bool {
    if case .requested = repair, request.last == last, request.offset == received {
      repair = .sent
      return true
    }
    guard case .requested(let grant) = reading, request.last == last, request.offset == next else { return false }
    next += count
    reading = isLast || count == 0 ? .ended : .idle
    pacer.sent(count, through: UInt64(next), under: grant, at: now)
    return true
  }

  /// Records a cumulative acknowledgement, with its round if any. Returns whether it is new, or reveals a loss.
  mutating func acknowledge(
    _ offset: Int, in answered: Round?, _ pacer: inout TransferPacer, _ limits: TransferLimits, at now: Instant
  ) -> Bool {
    if offset > received {
      let chunks = pacer.acknowledge(through: UInt64(offset), limit: limits.inflightBytes, at: now)
      received = offset
      // A retransmission was not needed.
      if next < offset { (next, reading) = (offset, .idle) }
      continueRepair(afterAcknowledging: chunks, &pacer, at: now)
    } else if offset == 0, received > 0, let answered, answered > round {
      // The receiver lost what it had. An acknowledgement of the same round or an older one may only be late.
      received = 0
      retransmit(&pacer, at: now)
    } else {
      if offset == received, next > received { duplicates += 1 }
      guard offset == received, duplicates >= Self.duplicatesForLoss else { return false }
      return startRepair(&pacer, at: now)
    }
    (timerStart, timeouts) = (now, 0)
    if let answered { round = max(round, answered) }
    return true
  }

  private mutating func startRepair(_ pacer: inout TransferPacer, at now: Instant) -> Bool {
    guard let bytes = pacer.resendOldestIfOverdue(at: now) else { return false }
    repair = .due(bytes: bytes)
    return true
  }

  /// Repairs the next gap, if more chunks have arrived early than an acknowledgement accounts for.
  private mutating func continueRepair(afterAcknowledging chunks: Int, _ pacer: inout TransferPacer, at now: Instant) {
    let wasRepairing = if case .sent = repair { true } else { false }
    repair = .none
    duplicates = next > received ? max(0, duplicates - max(1, chunks - 1)) : 0
    guard wasRepairing, duplicates > 0 else { return }
    // The repair of a chunk that was only late causes another duplicate, and so would sustain itself.
    guard pacer.resendMayHaveArrived(at: now) else { return duplicates = 0 }
    if chunks == 1, duplicates > 2 * Self.duplicatesForLoss, repairedAlone {
      // The receiver drops early chunks.
      (next, reading, duplicates) = (received, .idle, 0)
      pacer.rewind(afterTimeout: false)
    } else {
      _ = startRepair(&pacer, at: now)
    }
    repairedAlone = chunks == 1
  }

  /// Whether the receiver or the host has been awaited for too long. The timeout backs off, since a chunk may only be slow.
  func hasTimedOut(_ pacer: TransferPacer, _ limits: TransferLimits, at now: Instant) -> Bool {
    if case .idle = reading, next == received { return false }
    return now >= timerStart + max(limits.retransmissionTimeout, pacer.roundTrip * 2) * Int64(1 + min(timeouts / 2, 3))
  }

  /// Continues from the last acknowledgement.
  mutating func retransmit(_ pacer: inout TransferPacer, at now: Instant) {
    (next, reading, timerStart) = (received, .idle, now)
    (repair, duplicates) = (.none, 0)
    timeouts += 1
    pacer.rewind(afterTimeout: true)
  }
}
