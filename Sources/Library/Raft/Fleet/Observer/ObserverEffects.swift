/// The actions that an observer requests from its host. Buffers keep their capacity between turns.
public struct ObserverEffects: Sendable {
  /// Messages to send, in order.
  public var messages: ContiguousArray<Envelope> = []
  /// Committed entries to apply, in order.
  public var entries: ContiguousArray<CommittedRun> = []
  /// Chunks of a snapshot to stage in order; after the last one the host restores it and calls
  /// ``ObserverNode/snapshotInstalled(_:at:)`` or ``ObserverNode/snapshotRefused(_:at:)``.
  public var snapshotChunks: ContiguousArray<FeedSnapshot> = []
  /// Reads that have their index or were rejected.
  public var reads: ContiguousArray<ReadOutcome> = []
  /// Requests for chunks of the host's own snapshots, to be sent to other observers.
  package var snapshotChunkRequests: ContiguousArray<SnapshotChunkRequest> = []

  /// No effects.
  public init() {}

  /// Whether there is nothing to do.
  public var isEmpty: Bool {
    messages.isEmpty && entries.isEmpty && snapshotChunks.isEmpty && reads.isEmpty && snapshotChunkRequests.isEmpty
  }
}

/// Consecutive committed entries.
public struct CommittedRun: Sendable {
  /// The entry before the first one.
  public var previous: LogPosition
  /// The entries.
  public var entries: ArraySlice<Entry>
}

/// An observer's event counts since it started.
public struct ObserverCounters: Sendable, Hashable {
  /// The number of switches to another source.
  public var sourceChanges = 0
  /// Streams restarted with the same source after message loss.
  public var streamsRestarted = 0
  /// Snapshots installed.
  public var snapshots = 0
  /// Snapshots taken for other observers.
  public var snapshotsTaken = 0

  /// All counters start at zero.
  public init() {}

  /// The sum of two sets of counters.
  public static func + (left: ObserverCounters, right: ObserverCounters) -> ObserverCounters {
    var sum = left
    sum.sourceChanges += right.sourceChanges
    sum.streamsRestarted += right.streamsRestarted
    sum.snapshots += right.snapshots
    sum.snapshotsTaken += right.snapshotsTaken
    return sum
  }
}
