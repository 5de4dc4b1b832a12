/// A leader's state for a member that is brought up to date in the background.
struct MemberCatchUp: Sendable {
  let slot: Int
  var pacer = TransferPacer()
  /// Whether the choice between log and snapshot was made. It is made once, or a busy log could cause snapshot after snapshot.
  var isPlanned = false
  /// Whether that choice was a snapshot, although the log has the missing entries.
  var prefersSnapshot = false
  /// Whether the member waits for a snapshot transfer to start.
  var awaitsSnapshot = false
  /// The snapshot that it waits for must be newer than this one.
  var staleSnapshot: LogIndex?
  /// The member that it was advised to fetch the snapshot from; nil once it accepts the leader's.
  var delegate: NodeID?
  /// The snapshot that it is fetching there, and how many bytes have arrived.
  var fetched: (last: LogIndex, received: Int)?
  /// When the delegation began, or last made progress.
  var lastFetched = Instant.zero
  /// Whether the leader has taken the delegation back.
  var isRecalled = false
  var backlog = BacklogDelegation()

  mutating func endDelegation() { (delegate, fetched, isRecalled) = (nil, nil, false) }

  func waits(forSnapshotAfter latest: LogIndex) -> Bool {
    awaitsSnapshot && staleSnapshot.map { $0 >= latest } ?? false
  }
}
