import Raft
import RaftKeyValue
import RaftNetworkModel
import RaftVerification

/// One Raft group of a simulation: its members, its leadership and its group-wide invariant checks.
struct Group: Sendable {
  /// Its members' machines, ordered by node ID; departed ones are included until they are released.
  var members: ContiguousArray<NodeID> = []
  var tracker = LeadershipTracker()
  var checker = InvariantChecker()
  /// Whether the group was removed, and all its machines with it.
  var isRemoved = false
  /// The sizes and states of its snapshots; nil when they are encoded.
  var snapshots: SnapshotModel?
  /// Nil when snapshots are encoded: each replica is then tested with commands that it decodes itself.
  var commands: CommandCache<Store.Input>?
  var hashes: EntryHashCache?
  var commits = RecentCommits()
  var skipped = SkippedWrites()

  func highestCommitIndex(_ machines: MachineTable) -> LogIndex {
    members.reduce(.zero) { max($0, machines[$1.slot].process.server.node.commitIndex) }
  }
}

/// A group's commit index of a while ago: a node that keeps up has applied that much, however many entries are in flight.
struct RecentCommits: Sendable {
  /// The commit index between one and two sampling intervals ago.
  var older = LogIndex.zero
  var newer = LogIndex.zero
  var nextSample = Instant.zero
  var interval = TimeSpan.seconds(1)

  /// The commit index a span before ``older``, at the recent rate.
  func older(by span: TimeSpan) -> LogIndex {
    let entries = UInt64(Double(max(0, newer - older)) * span.seconds / interval.seconds)
    return LogIndex(older.rawValue - min(entries, older.rawValue))
  }
}

extension GroupID {
  /// The group's index among all groups, including removed ones.
  var slot: Int { Int(rawValue) }
}
