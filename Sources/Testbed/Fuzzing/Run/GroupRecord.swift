import Raft
import RaftKeyValue
import RaftReplica
import RaftWorkload

/// What a run leaves for a check of its owner's, once everybody is up to date.
package struct GroupRecord: Sendable {
  /// What clients asked and were told, in the order in which they were.
  package var commands: ContiguousArray<CommandRecord> = []
  /// The commands that took effect, in the order of the log.
  package var applied: ContiguousArray<AppliedCommand> = []
  /// The replicated state of each member that runs.
  package var stores: [(node: NodeID, store: Store)] = []
}
