import Raft
import RaftKeyValue
import RaftWorkload

/// The input of a caller's own check, collected once all members have caught up.
package struct GroupRecord: Sendable {
  /// What clients asked and were told, in the order in which they were.
  package var commands: ContiguousArray<CommandRecord> = []
  /// The commands that took effect, in the order of the log.
  package var applied: ContiguousArray<AppliedCommand> = []
  /// The replicated state of each member that runs.
  package var stores: [(node: NodeID, store: Store)] = []
}
