import Raft
import RaftStorage

/// The effects of a ``ReplicaGroups`` for its host to execute. Buffers keep their capacity between turns.
package struct ReplicaGroupEffects<State: ReplicatedState>: Sendable {
  /// Messages to other nodes.
  package var messages: ContiguousArray<(group: GroupID, envelope: Envelope)> = []
  /// Announcements that a group has quiesced, to be sent after `messages`.
  package var quiescenceNotices: ContiguousArray<(group: GroupID, to: NodeID, notice: QuiescenceNotice)> = []
  /// Replies to clients.
  package var replies: ContiguousArray<RoutedReply<State>> = []
  /// Writes of the shared log, to make durable in order.
  package var writes: ContiguousArray<Write> = []
  /// Snapshots of the shared log, to make durable after `writes`.
  package var snapshots: ContiguousArray<SnapshotSave> = []
  /// Work to run off-thread.
  package var jobs: ContiguousArray<EncodingJob> = []
  /// Values that are slow to deallocate.
  package var discarded: ContiguousArray<any Sendable> = []
  /// Why the node must stop; nil while it is healthy.
  package var failure: String?
  /// The fault of the group that caused `failure`; nil if the shared log failed.
  package var fault: NodeFault?
  /// How many client operations were executed.
  package var operations = 0

  package init() {}

  /// Removes all effects, keeping the buffers' capacity.
  package mutating func removeAll() {
    if !messages.isEmpty { messages.removeAll(keepingCapacity: true) }
    if !quiescenceNotices.isEmpty { quiescenceNotices.removeAll(keepingCapacity: true) }
    if !replies.isEmpty { replies.removeAll(keepingCapacity: true) }
    if !writes.isEmpty { writes.removeAll(keepingCapacity: true) }
    if !snapshots.isEmpty { snapshots.removeAll(keepingCapacity: true) }
    if !jobs.isEmpty { jobs.removeAll(keepingCapacity: true) }
    if !discarded.isEmpty { discarded.removeAll(keepingCapacity: true) }
    (failure, fault, operations) = (nil, nil, 0)
  }
}
