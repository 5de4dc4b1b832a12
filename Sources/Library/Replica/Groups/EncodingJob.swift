import Raft
import RaftStorage

/// A snapshot to encode, which is too slow for a turn. The host runs it on any thread and passes the result to
/// ``ReplicaGroups/complete(_:at:)``.
package enum EncodingJob: Sendable {
  /// The state of one group.
  case group(GroupID, FrozenState)
  /// The durable state of all groups, which compacts the shared log.
  case sharedLog(SnapshotDescription, GroupStates)

  /// The result of a job.
  package enum Output: Sendable {
    /// A group's snapshot, and its section of the shared log.
    case group(GroupID, SnapshotSave, section: [UInt8])
    /// The group's state could not be read, or the snapshot is no longer wanted.
    case abandoned(GroupID)
    /// The snapshot of the shared log.
    case sharedLog(SnapshotSave)
    /// The durable state of the groups is inconsistent.
    case failed(StorageError)
  }

  /// Does the work; `isWanted` is polled between the chunks of a group's state.
  package func run(while isWanted: () -> Bool = { true }) -> Output {
    switch self {
    case .group(let group, let state):
      guard let save = try? state.encoded(while: isWanted),
        let section = try? GroupSections.section(for: save, of: group)
      else { return .abandoned(group) }
      return .group(group, save, section: section)
    case .sharedLog(let description, let states):
      do throws(StorageError) {
        return .sharedLog(SnapshotSave(description: description, content: try states.encoded(), replacesLog: false))
      } catch {
        return .failed(error)
      }
    }
  }
}
