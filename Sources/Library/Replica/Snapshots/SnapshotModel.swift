import Raft
import RaftStorage

/// Snapshots of one simulated group that have a size but are never encoded.
///
/// The state travels by reference, and the protocol transfers as many filler bytes as the real snapshot would have, with its
/// usual chunks and flow control. So keys cost time and traffic without taking memory, and a transfer costs the simulator one
/// event per chunk. All nodes of the group share one model, on the simulation's only thread.
package final class SnapshotModel: Hashable, @unchecked Sendable {
  /// The state at one index of the log, which is the same on all replicas.
  final class State: Sendable {
    let store: any ReplicatedState
    let bytes: Int

    init(_ store: any ReplicatedState) {
      self.store = store
      bytes = store.estimatedSnapshotBytes
    }
  }

  /// The progress of a snapshot on its way to a node, in bytes.
  package struct Transfer: Sendable {
    /// The snapshot's last entry.
    package let last: LogIndex
    package fileprivate(set) var sent = 0
    /// Less what was sent in skipped time.
    package fileprivate(set) var size: Int
    /// What was sent in skipped time. The receiver writes that to its disk too.
    fileprivate var skipped = 0
  }

  private struct Registered {
    weak var state: State?
  }

  /// The bytes of keys that were inserted in skipped time, less those that were deleted. They count in every snapshot.
  package var skippedStateBytes = 0
  /// The last index that was committed before the last skip. A snapshot up to there also stands for skipped entries.
  package var skipIndex = LogIndex.zero
  /// The log after the last real snapshot, as of `skipIndex`. A node that restarts loads it.
  package var skippedTail = (entries: 0.0, bytes: 0)
  /// Whether a new node fetches that log too, rather than a new snapshot.
  package var sendsSkippedTail = true
  /// For nodes that were absent during skips and would catch up from the log: the bytes of log up to `skipIndex`.
  package var missedLogBytes: [NodeID: Int] = [:]

  /// The latest transfer to each node.
  package private(set) var transfers: [NodeID: Transfer] = [:]

  /// The states that a server or a disk still has.
  private var states: [LogIndex: Registered] = [:]
  /// A buffer for each size of chunk. Sizes are rounded down to four significant bits, so that there are few.
  private var fillers: [Int: [UInt8]] = [:]

  package init() {}

  /// The content of a snapshot of a state at an index.
  package func snapshot(of store: any ReplicatedState, at index: LogIndex) -> SnapshotBytes {
    let state = states[index]?.state ?? State(store)
    if states[index]?.state == nil {
      states = states.filter { $0.value.state != nil }
      states[index] = Registered(state: state)
    }
    return SnapshotBytes(count: size(of: state), standIn: state)
  }

  /// The content of a witness's snapshot. No other node may get it, and it has the size of a header.
  package static func unshared(_ store: any ReplicatedState) -> SnapshotBytes {
    SnapshotBytes(count: SnapshotWriter.empty(StoreLimits()).count, standIn: State(store))
  }

  /// The estimate of skipped deletes can exceed a state that is nearly empty.
  private func size(of state: State) -> Int { max(1, state.bytes + skippedStateBytes) }

  /// The state at an index; nil when no member has its snapshot any more.
  func state(at index: LogIndex) -> State? { states[index]?.state }

  /// Shortens a transfer by what it gained on the log in skipped time.
  package func advanceTransfer(to node: NodeID, by bytes: Int) {
    guard let transfer = transfers[node], transfer.sent < transfer.size else { return }
    let gain = min(bytes, transfer.size - transfer.sent - 1)
    transfers[node]?.size -= gain
    transfers[node]?.skipped += gain
  }

  /// The size of a snapshot of which a node has received these bytes in simulated time.
  func size(of last: LogIndex, at node: NodeID, received: Int) -> Int {
    received + (transfers[node].flatMap { $0.last == last && $0.size == received ? $0.skipped : nil } ?? 0)
  }

  /// The chunk of a snapshot that was asked for.
  func chunk(of state: State, for request: SnapshotChunkRequest) -> (bytes: [UInt8], isLast: Bool) {
    var transfer = Transfer(last: request.last, size: size(of: state))
    let known = transfers[request.to]
    if let known, known.last == request.last, request.offset > known.sent / 2 {
      transfer = known
    } else if request.last <= skipIndex {
      transfer.size = missedLogBytes[request.to] ?? transfer.size + (sendsSkippedTail ? skippedTail.bytes : 0)
    }
    let chunk = filler(left: max(0, transfer.size - request.offset), limit: request.limit)
    transfer.sent = max(transfer.sent, request.offset + chunk.bytes.count)
    // A leader keeps offering its own first chunk to a member that fetches from a delegate. Only a second one is a restart.
    let isNeeded = known.map { $0.sent < $0.size || $0.skipped != 0 } ?? false
    if request.offset > 0 || !isNeeded { transfers[request.to] = transfer }
    return chunk
  }

  private func filler(left: Int, limit: Int) -> (bytes: [UInt8], isLast: Bool) {
    guard left > limit else { return ([UInt8](repeating: 0, count: left), true) }
    let dropped = max(0, Int.bitWidth - limit.leadingZeroBitCount - 4)
    let count = (limit >> dropped) << dropped
    if fillers[count] == nil { fillers[count] = [UInt8](repeating: 0, count: count) }
    return (fillers[count]!, false)
  }

  /// Models are equal only to themselves.
  package static func == (left: SnapshotModel, right: SnapshotModel) -> Bool { left === right }

  package func hash(into hasher: inout Hasher) { hasher.combine(ObjectIdentifier(self)) }
}

extension SnapshotBytes {
  /// The state of a modelled snapshot; nil for one that was encoded.
  var modelledState: SnapshotModel.State? { standIn as? SnapshotModel.State }
}
