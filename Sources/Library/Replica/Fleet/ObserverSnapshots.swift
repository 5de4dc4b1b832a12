import Raft
import RaftStorage

/// The snapshots that an observer takes for other observers. They are in memory, so they are kept only while they are in demand.
struct ObserverSnapshots: Sendable {
  /// How long a snapshot is kept after its last transfer, for observers that were told to wait.
  private static var linger: TimeSpan { .seconds(5) }

  private var shelf: RetainedSnapshots
  private var isEncoding = false
  /// No snapshot is offered before this time, because the last one failed.
  private var pausedUntil = Instant(nanoseconds: .min)
  private var lastTransfer = Instant.zero
  private var nextSizeReport = Instant(nanoseconds: .min)

  init(_ shelf: RetainedSnapshots) { self.shelf = shelf }

  @inline(__always)
  func needsAttention(_ node: inout ObserverNode, at now: Instant) -> Bool {
    now >= nextSizeReport || node.isTransferringState
  }

  /// Freezes the state if another observer waits for it, drops idle snapshots, and keeps the node's sizes current.
  @inline(never)
  mutating func attend<State>(
    to node: inout ObserverNode, _ store: State, at applied: LogPosition, _ effects: inout ReplicaEffects<State>,
    now: Instant
  ) {
    if node.isTransferringState { lastTransfer = now }
    if node.wantsSnapshot, !isEncoding, now >= pausedUntil {
      isEncoding = true
      effects.frozen.append(FrozenState(description: node.snapshotDescription(at: applied), store: store))
    }
    guard now >= nextSizeReport else { return }
    nextSizeReport = now + RetainedSnapshots.sizeReportInterval
    if now >= lastTransfer + Self.linger {
      for idle in shelf.removeIdle(isSending: { node.isSending(snapshotAt: $0) }) { effects.discarded.append(idle) }
    }
    var sizes = shelf.sizes(of: now >= pausedUntil ? store : nil)
    if shelf[node.snapshotIndex] == nil { sizes.latest = nil }
    node.setSnapshotSizes(sizes)
  }

  /// Accepts an encoded snapshot, or nil if the encoding failed.
  mutating func finish(
    _ save: SnapshotSave?, _ node: inout ObserverNode, discarding discarded: inout ContiguousArray<any Sendable>,
    at now: Instant
  ) {
    (isEncoding, lastTransfer, nextSizeReport) = (false, now, now)
    guard let save else { return pausedUntil = now + Self.linger }
    for old in shelf.add(save, isSending: { node.isSending(snapshotAt: $0) }) { discarded.append(old) }
    node.snapshotTaken(save.description)
    node.setSnapshotSizes(SnapshotSizes(latest: save.content.count, new: save.content.count))
  }

  func supply(_ request: SnapshotChunkRequest, to node: inout ObserverNode, at now: Instant) {
    do throws(StorageError) {
      guard let (bytes, isLast) = try shelf.chunk(for: request) else { return }
      node.supplySnapshotChunk(request, bytes: bytes, isLast: isLast, at: now)
    } catch {
      preconditionFailure("a snapshot in memory cannot be read: \(error)")
    }
  }
}
