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
  /// In a weighted run. It caches commands by log position, so groups cannot share it.
  var bundles: BundleModel<Store.Input>?
  var messageCounts = MessageCounts()
  var commits = RecentCommits()
  var skipped = SkippedWrites()
}

extension GroupID {
  /// The group's index among all groups, including removed ones.
  var slot: Int { Int(rawValue) }
}
