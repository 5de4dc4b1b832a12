import Raft
import RaftStorage

/// A snapshot from the leader, restored as its chunks arrive.
struct RestoringSnapshot<State: ReplicatedState>: Sendable {
  var description: SnapshotDescription
  /// The bytes for the disk of a member; nil for an observer, which has none.
  var content: SnapshotBuilder?
  /// The number of bytes received so far.
  var received = 0
  var restorer: StateRestorer<State>
  var restored: State?
}

/// The incoming snapshot, boxed because it is large and rare, and is checked at the end of every turn.
indirect enum SnapshotArrival<State: ReplicatedState>: Sendable {
  case nothing
  case snapshot(RestoringSnapshot<State>)
}

/// Snapshots for log compaction: taking them, sending them to lagging members, and restoring the leader's (thesis, 5).
extension ReplicaServer {
  /// The chunk size in bytes for restoring a snapshot at startup.
  private static var restoredAtOnce: Int { 1 << 20 }

  static func restore(_ content: SnapshotBytes, _ settings: ReplicaSettings<State>) throws(ServerStartError) -> State {
    if let state = content.modelledState { return state.store as! State }
    var restorer = StateRestorer<State>(settings.state)
    var taken = 0
    while taken < content.count {
      let chunk: [UInt8]
      do throws(StorageError) {
        chunk = try content.part(from: taken, limit: restoredAtOnce)
      } catch {
        throw .snapshotUnreadable(error)
      }
      do throws(SnapshotError) {
        try restorer.consume(chunk)
      } catch {
        throw .snapshotCorrupt(error)
      }
      taken += chunk.count
    }
    do throws(SnapshotError) {
      return try restorer.finish()
    } catch {
      throw .snapshotCorrupt(error)
    }
  }

  @inline(__always)
  mutating func snapshotIfDue() {
    guard settings.snapshotEvery > 0, node.appliedIndex >= nextSnapshot else { return }
    if node.compactableIndex - node.snapshot.last.index >= settings.snapshotEvery || isLogLarge { _ = takeSnapshot() }
  }

  /// Whether the log since the last snapshot exceeds both the byte threshold and that snapshot's size.
  /// Inlined, since a call would copy the whole server in every turn.
  @inline(__always)
  private var isLogLarge: Bool {
    bytesSinceSnapshot >= settings.snapshotAfterBytes && bytesSinceSnapshot >= snapshots.latest?.content.count ?? 0
  }

  /// Whether the leader is sending a snapshot.
  var isRestoring: Bool { arriving != nil }

  /// The snapshot that the leader is sending.
  private var arriving: RestoringSnapshot<State>? {
    get { if case .snapshot(let snapshot) = arrival { snapshot } else { nil } }
    set { arrival = newValue.map { .snapshot($0) } ?? .nothing }
  }

  /// Takes a snapshot now, ahead of schedule; false if nothing new was applied, or one is in progress.
  package mutating func takeSnapshot() -> Bool {
    guard node.fault == nil, !isSavingSnapshot, arriving == nil, node.compactableIndex > node.snapshot.last.index,
      let description = node.snapshotDescription
    else { return false }
    isSavingSnapshot = true
    bytesSinceSnapshot = 0
    effects.frozen.append(FrozenState(description: description, store: store, isEmpty: node.isWitness))
    return true
  }

  /// Takes a modelled snapshot that is durable immediately, and drops the entries before `first`. Nil when nothing was applied
  /// since the last one, or while the leader's is arriving.
  package mutating func checkpoint(keepingFrom first: LogIndex) -> SnapshotSave? {
    guard let model = settings.snapshotModel, node.fault == nil, node.incomingSnapshot == nil,
      let description = node.snapshotDescription
    else { return nil }
    let save = FrozenState(description: description, store: store, isEmpty: node.isWitness).modelled(by: model)
    bytesSinceSnapshot = 0
    keep(save)
    node.compact(snapshotAt: description.last.index, keepingFrom: first)
    return save
  }

  /// Reports that a snapshot of `effects.snapshots` is durable.
  package mutating func snapshotSaved(_ save: SnapshotSave, at now: Instant) {
    guard node.fault == nil else { return }
    if save.replacesLog {
      guard let restored = arriving?.restored, arriving?.description == save.description else { return }
      effects.discarded.append(store)
      store = restored
      arriving = nil
      keep(save)
      node.snapshotInstalled(save.description, at: now)
    } else {
      isSavingSnapshot = false
      guard save.description.last.index > node.snapshot.last.index else { return }
      keep(save)
      compact(behind: save)
    }
  }

  /// Compacts the log up to a snapshot, but keeps the entries that members still need. Otherwise a member that receives
  /// a snapshot under write load would find the following entries gone, and be sent snapshot after snapshot.
  private mutating func compact(behind save: SnapshotSave) {
    let last = save.description.last.index
    let kept = UInt64(settings.keepEntries)
    let usual = node.firstIndex(
      ofLast: settings.keepBytes, through: last,
      notBefore: LogIndex(last.rawValue > kept ? last.rawValue - kept + 1 : 1))
    let needed = node.firstIndexNeeded(
      behind: last, maximumBytes: settings.maximumRetainedBytes, snapshotBytes: save.content.count)
    node.compact(snapshotAt: last, keepingFrom: min(usual, needed))
  }

  /// Reports that a state of `effects.frozen` could not be encoded; a later snapshot may succeed. If the disk is full,
  /// the next attempt waits for a tenth of the snapshot interval, counted in applied entries.
  package mutating func snapshotGivenUp(forWantOfRoom isFull: Bool = false) {
    isSavingSnapshot = false
    if isFull { nextSnapshot = node.appliedIndex + max(1, settings.snapshotEvery / 10) }
  }

  private mutating func keep(_ save: SnapshotSave) {
    for old in snapshots.add(save, isSending: { [node] in node.isSending(snapshotAt: $0) }) {
      effects.discarded.append(old)
    }
    node.setSnapshotSizes(snapshots.sizes(of: settings.snapshotEvery > 0 ? store : nil))
  }

  /// The size in bytes of the snapshot that ends at an index; nil if it is not retained.
  package func snapshotSize(at last: LogIndex) -> Int? { snapshots[last]?.content.count }

  /// Takes a snapshot if a lagging replica waits for one, and keeps the node's sizes current.
  @inline(never)
  mutating func attendToTransfers(at now: Instant) {
    // An abandoned transfer must not keep this server from taking its own snapshots.
    if case .snapshot(let partial) = arrival, partial.restored == nil, node.incomingSnapshot == nil {
      effects.discarded.append(partial)
      arrival = .nothing
    }
    var mayTake = settings.snapshotEvery > 0 && node.appliedIndex >= nextSnapshot
    if mayTake, node.wantsSnapshot, !isSavingSnapshot, !takeSnapshot() {
      mayTake = false
    } else if now < nextSizeReport {
      return
    }
    nextSizeReport = now + RetainedSnapshots.sizeReportInterval
    node.setSnapshotSizes(snapshots.sizes(of: mayTake ? store : nil))
  }

  mutating func supplySnapshotChunks(at now: Instant) {
    // The node requests chunk after chunk while its window allows; transfers are interleaved so that each makes
    // progress.
    while !node.effects.snapshotChunkRequests.isEmpty {
      var requests: ContiguousArray<SnapshotChunkRequest> = []
      swap(&requests, &node.effects.snapshotChunkRequests)
      for request in requests {
        do throws(StorageError) {
          guard let (bytes, isLast) = try snapshots.chunk(for: request) else { continue }
          node.supplySnapshotChunk(request, bytes: bytes, isLast: isLast, at: now)
        } catch {
          snapshotFailure = "\(error)"
          return
        }
      }
    }
    effects.messages.append(contentsOf: node.effects.messages)
    node.effects.messages.removeAll(keepingCapacity: true)
  }

  mutating func stageSnapshotChunks(at now: Instant) {
    let chunks = node.effects.snapshotChunks
    node.effects.snapshotChunks.removeAll()
    for chunk in chunks { stage(chunk, at: now) }
  }

  private mutating func stage(_ chunk: InstallSnapshot, at now: Instant) {
    let description = chunk.snapshot.value
    if chunk.offset == 0 {
      if let arriving { effects.discarded.append(arriving) }
      arriving = RestoringSnapshot<State>(
        description: description,
        content: SnapshotBuilder(description, in: settings.snapshotDirectory, waitsForDisk: false),
        restorer: StateRestorer<State>(settings.state))
    }
    guard var snapshot = arriving, snapshot.description == description, snapshot.received == chunk.offset else {
      return
    }
    arriving = nil
    // A joining node first receives only the configuration, and a witness never more.
    let hasState =
      description.last != .zero
      && (!description.configuration.isWitness(node.id) || chunk.offset + chunk.bytes.count > 0)
    if let model = settings.snapshotModel, hasState {
      snapshot.received += chunk.bytes.count
      if chunk.isLast {
        guard let state = model.state(at: description.last.index) else {
          return node.snapshotRefused(description, at: now)
        }
        snapshot.restored = state.store as? State
        let size = model.size(of: description.last.index, at: node.id, received: snapshot.received)
        let content = SnapshotBytes(count: size, standIn: state)
        effects.snapshots.append(SnapshotSave(description: description, content: content, replacesLog: true))
      }
      arriving = snapshot
      return
    }
    let bytes = hasState ? chunk.bytes : SnapshotWriter.empty(settings.state.limits)
    snapshot.received += bytes.count
    guard snapshot.received <= settings.maximumSnapshotBytes else { return node.snapshotRefused(description, at: now) }
    do {
      try snapshot.restorer.consume(bytes)
      try snapshot.content?.append(bytes)
      if chunk.isLast {
        snapshot.restored = try snapshot.restorer.finish()
        let content = try snapshot.content?.finish() ?? SnapshotBytes()
        effects.snapshots.append(SnapshotSave(description: description, content: content, replacesLog: true))
        // The disk or its writer thread owns the bytes from here on.
        snapshot.content = nil
      }
    } catch let error as StorageError {
      snapshotFailure = "\(error)"
      return
    } catch {
      return node.snapshotRefused(description, at: now)
    }
    arriving = snapshot
  }
}
