/// Counts of rare protocol events since the node started, for statistics and fuzzer coverage.
public struct NodeCounters: Sendable, Hashable {
  /// Reads confirmed by a lease, without a round.
  public var leaseReads = 0
  /// Reads that a round confirmed.
  public var roundReads = 0
  /// Reads that waited for the first commit of a term.
  public var readsHeldForTerm = 0
  /// Times that a leader stepped down because it had not heard from a quorum.
  public var quorumStepDowns = 0
  /// Times that a leader stepped down because commits stalled.
  public var stallStepDowns = 0
  /// Times that a leader started a leadership transfer because it was slow, or its storage was nearly full or stalled.
  public var storageHandovers = 0
  /// Appends that were rejected because the logs did not agree.
  public var appendsRejected = 0
  /// Messages from a leader that did not reset the election timer, because their round had already been seen.
  public var roundsRepeated = 0
  /// Requests for votes that leader stickiness ignored.
  public var campaignsIgnored = 0
  /// Commit indices learnt from voters that rejected a vote request.
  public var commitsLearntFromVoters = 0
  /// Snapshots that turned out to be unnecessary when they arrived.
  public var snapshotsUnneeded = 0
  /// Snapshots fetched from a member that the leader named.
  public var snapshotsFetched = 0
  /// Batches of entries fetched from such a member.
  public var batchesFetched = 0
  /// TimeoutNow messages that arrived too late.
  public var transfersOverdue = 0
  /// Leadership transfers that did not begin, because the target could not have been elected or was stopping.
  public var transferChecksFailed = 0
  /// Leadership transfers that were started for a voter's higher priority.
  public var takeovers = 0
  /// Times that a leader which served no writes stepped down without a successor.
  public var strandedStepDowns = 0
  /// Times that a leader began to reject writes because a witness's log was full.
  public var witnessLogsFull = 0
  /// Batches handed to secretaries.
  public var batchesRelayed = 0
  /// Times that the leader took a follower from its relay while entries were in flight.
  public var relaysTakenOver = 0
  /// Times that the host woke the node from quiescence.
  public var wakes = 0

  /// All counters start at zero.
  public init() {}

  /// The sum of two sets of counters.
  public static func + (left: NodeCounters, right: NodeCounters) -> NodeCounters {
    var sum = left
    sum.leaseReads += right.leaseReads
    sum.roundReads += right.roundReads
    sum.readsHeldForTerm += right.readsHeldForTerm
    sum.quorumStepDowns += right.quorumStepDowns
    sum.stallStepDowns += right.stallStepDowns
    sum.storageHandovers += right.storageHandovers
    sum.appendsRejected += right.appendsRejected
    sum.roundsRepeated += right.roundsRepeated
    sum.campaignsIgnored += right.campaignsIgnored
    sum.commitsLearntFromVoters += right.commitsLearntFromVoters
    sum.snapshotsUnneeded += right.snapshotsUnneeded
    sum.snapshotsFetched += right.snapshotsFetched
    sum.batchesFetched += right.batchesFetched
    sum.transfersOverdue += right.transfersOverdue
    sum.transferChecksFailed += right.transferChecksFailed
    sum.takeovers += right.takeovers
    sum.strandedStepDowns += right.strandedStepDowns
    sum.witnessLogsFull += right.witnessLogsFull
    sum.batchesRelayed += right.batchesRelayed
    sum.relaysTakenOver += right.relaysTakenOver
    sum.wakes += right.wakes
    return sum
  }
}
