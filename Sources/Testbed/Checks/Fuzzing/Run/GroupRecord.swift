import Raft
import RaftKeyValue
import RaftWorkload

/// The input of a caller's own check, collected once all members have caught up.
package struct GroupRecord: Sendable {
  /// The clients' commands and their results, in the order in which they completed.
  package var commands: ContiguousArray<CommandRecord> = []
  /// The commands that took effect, in the order of the log.
  package var applied: ContiguousArray<AppliedCommand> = []
  /// The replicated state of each running member.
  package var stores: [(node: NodeID, store: Store)] = []
}
