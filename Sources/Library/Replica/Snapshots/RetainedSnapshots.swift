import Raft
import RaftStorage

/// The snapshots that a replica can send: the latest, and older ones that are still being transferred.
struct RetainedSnapshots: Sendable {
  /// How often the snapshot sizes are reported to the node, which needs only an estimate.
  static var sizeReportInterval: TimeSpan { .milliseconds(100) }

  private let model: SnapshotModel?
  private let capacity: Int
  /// Oldest first.
  private var saves: [SnapshotSave] = []

  /// Retains the latest snapshot, and up to one more for each of the concurrent `transfers`.
  init(model: SnapshotModel?, transfers: Int) {
    self.model = model
    capacity = min(max(2, transfers), .max - 1) + 1
  }

  var latest: SnapshotSave? { saves.last }

  /// The snapshot that ends at an index.
  subscript(last: LogIndex) -> SnapshotSave? { saves.last { $0.description.last.index == last } }

  /// Adds the latest snapshot, and returns those that are no longer needed.
  mutating func add(_ save: SnapshotSave, isSending: (LogIndex) -> Bool) -> [SnapshotSave] {
    var removed = removeIdle(isSending: isSending)
    saves.append(save)
    while saves.count > capacity { removed.append(saves.removeFirst()) }
    return removed
  }

  /// Removes and returns the snapshots that are not being sent, the latest included.
  mutating func removeIdle(isSending: (LogIndex) -> Bool) -> [SnapshotSave] {
    let idle = saves.filter { !isSending($0.description.last.index) }
    saves.removeAll { !isSending($0.description.last.index) }
    return idle
  }

  /// The sizes for a node whose host could take a snapshot of `state` now.
  func sizes(of state: (some ReplicatedState)?) -> SnapshotSizes {
    let latest = latest?.content.count
    return SnapshotSizes(latest: latest, new: state.map { max($0.knownSnapshotBytes, latest ?? 0) })
  }

  /// The requested chunk; nil if its snapshot is gone.
  func chunk(for request: SnapshotChunkRequest) throws(StorageError) -> (bytes: [UInt8], isLast: Bool)? {
    guard let save = self[request.last] else { return nil }
    if let model, let state = save.content.modelledState { return model.chunk(of: state, for: request) }
    let bytes = try save.content.part(from: request.offset, limit: request.limit)
    return (bytes, bytes.count >= save.content.count - request.offset)
  }
}
