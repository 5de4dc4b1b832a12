import Raft
import RaftExperiment
import RaftNetworkModel
import RaftTraces

/// A fault that lasts, and how it is undone.
package struct FaultInForce {
  package var id: FaultID
  package var undoing: Undoing
  /// The number of the strike that it belongs to.
  package var strike: Int

  package enum Undoing {
    case restart(NodeID)
    case resume(NodeID)
    case heal(PartitionID)
    case restoreLinks(LinkFaultID)
    case clock(NodeID)
    case disk(NodeID, DiskFault)
    /// Nothing undoes it: it was asked of the group, and is over when this is seen.
    case change(ActionLog.Effect)
  }
}
