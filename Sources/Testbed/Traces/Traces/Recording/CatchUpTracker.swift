import Raft

/// Tracks whether voters catch up with their group's commit index.
///
/// A voter has caught up when, at the end of a window, it has applied everything that its group had committed some time
/// earlier, since it learns of commits with a delay. It must catch up when it joins, and again when it recovers from
/// being down.
struct CatchUpTracker: Sendable {
  private struct Group: Sendable {
    /// The current window's number, from 1, and its end.
    var window = 0
    var end = Instant.zero
    /// The highest commit index that any voter knew so far.
    var committed = LogIndex.zero
    /// What had been committed at an earlier window's end, and is due next.
    var next = (committed: LogIndex.zero, at: Instant.zero)
    /// The index that voters must have applied.
    var due = LogIndex.zero

    mutating func begin(windowTo now: Instant, timeout: TimeSpan) {
      if now - next.at >= timeout {
        due = next.committed
        next = (committed, end)
      }
      window += 1
      end = now
    }
  }

  private struct Voter: Sendable {
    var group: Int
    /// The last window in which it was running.
    var window = 0
    var applied = LogIndex.zero
    var hasCaughtUp = false
  }

  /// The first members may start from a snapshot at this index, so having applied it shows no contact with the group.
  private static let initialState = LogIndex(1)

  private let timeout: TimeSpan
  private var groups: [Group] = []
  /// By node.
  private var voters: [Voter?] = []

  /// `timeout` is the minimum time that a voter is given to apply a committed entry.
  init(timeout: TimeSpan) { self.timeout = timeout }

  /// Starts tracking a voter.
  mutating func add(_ node: NodeID, group: Int) {
    while groups.count <= group { groups.append(Group()) }
    while voters.count <= node.slot { voters.append(nil) }
    voters[node.slot] = Voter(group: group, window: groups[group].window)
  }

  /// Stops tracking a node that is no longer a voter.
  mutating func remove(_ node: NodeID) {
    if voters.indices.contains(node.slot) { voters[node.slot] = nil }
  }

  /// Records a node's log indexes at the end of a window; windows come in order.
  mutating func look(at now: Instant, _ node: NodeID, _ log: LogGauges) {
    guard voters.indices.contains(node.slot), var voter = voters[node.slot] else { return }
    if now > groups[voter.group].end { groups[voter.group].begin(windowTo: now, timeout: timeout) }
    groups[voter.group].committed = max(groups[voter.group].committed, log.commit)
    let group = groups[voter.group]
    // A node that missed a window or lost applied entries was down.
    if voter.window < group.window - 1 || log.applied < voter.applied { voter.hasCaughtUp = false }
    if group.due > Self.initialState, log.applied >= group.due { voter.hasCaughtUp = true }
    voter.window = group.window
    voter.applied = log.applied
    voters[node.slot] = voter
  }

  /// The voters that are running at the end, and have not caught up since they joined or recovered.
  func stragglers(names: NameTable) -> [Summary.Straggler] {
    voters.enumerated().compactMap { slot, voter in
      guard let voter, !voter.hasCaughtUp else { return nil }
      let group = groups[voter.group]
      guard voter.window == group.window, voter.applied < group.due else { return nil }
      return Summary.Straggler(
        node: names.node(NodeID(UInt32(slot))), applied: voter.applied, committed: group.committed)
    }
  }
}
