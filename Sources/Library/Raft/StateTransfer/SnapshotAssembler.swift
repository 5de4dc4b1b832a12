/// A message that carries a snapshot chunk.
protocol SnapshotChunk: Sendable {
  var snapshot: SnapshotBox { get }
  var offset: Int { get }
  var bytes: [UInt8] { get }
  var isLast: Bool { get }
}

extension InstallSnapshot: SnapshotChunk {}
extension FeedSnapshot: SnapshotChunk {}

/// Puts the chunks of the snapshot that a member or an observer is receiving in order.
struct SnapshotAssembler<Chunk: SnapshotChunk>: Sendable {
  enum Outcome { case new, duplicate, ofOlderSnapshot }

  /// The most chunks that may wait for their predecessors, regardless of their size.
  static var capacity: Int { 1_024 }

  /// Nil while no snapshot is arriving.
  private(set) var snapshot: SnapshotBox?
  /// How many contiguous bytes have arrived.
  private(set) var received = 0
  /// Whether all have, so that the host is restoring the snapshot.
  private(set) var isComplete = false
  /// Sorted by offset, without duplicates.
  private var early: ContiguousArray<Chunk> = []
  private var earlyBytes = 0

  var isEmpty: Bool { if case nil = snapshot { true } else { false } }
  var last: LogIndex? { snapshot?.value.last.index }

  /// What to request of the snapshot's source.
  var rest: FeedRequest.Want? { last.map { .snapshot(last: $0, offset: received) } }

  mutating func reset() { self = SnapshotAssembler() }

  /// Passes on the chunks that are in order now, and keeps up to `limit` bytes of others. One of another snapshot starts over.
  @discardableResult
  mutating func add(_ chunk: Chunk, limit: Int, to ordered: inout ContiguousArray<Chunk>) -> Outcome {
    if chunk.snapshot != snapshot {
      if chunk.offset > 0, let last, last >= chunk.snapshot.value.last.index { return .ofOlderSnapshot }
      reset()
      snapshot = chunk.snapshot
    }
    guard !isComplete, chunk.offset >= received else { return .duplicate }
    let place = early.firstIndex { chunk.offset <= $0.offset } ?? early.count
    let fits = early.count < Self.capacity && earlyBytes + chunk.bytes.count <= limit
    guard chunk.offset == received || fits, place == early.count || early[place].offset != chunk.offset else {
      return .new
    }
    early.insert(chunk, at: place)
    earlyBytes += chunk.bytes.count
    while !isComplete, let next = early.first, next.offset <= received {
      earlyBytes -= early.removeFirst().bytes.count
      guard next.offset == received else { continue }
      ordered.append(next)
      (received, isComplete) = (received + next.bytes.count, next.isLast)
    }
    return .new
  }
}
