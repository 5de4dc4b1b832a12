import Raft
import RaftKeyValue
import RaftNetworkModel
import RaftVerification

/// One Raft group of a simulation: who belongs to it, who leads it, and what is checked of it as a whole.
struct Group: Sendable {
  /// Its members' machines, departed ones included until they are released, in order of their numbers.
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
  /// The group's place among those that there ever were.
  var slot: Int { Int(rawValue) }
}
