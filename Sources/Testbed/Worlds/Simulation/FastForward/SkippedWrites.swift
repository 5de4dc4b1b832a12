import Raft
import RaftKeyValue
import RaftWorkload

/// The writes that one group would have committed in skipped time.
///
/// They are in no log and no store, and are charged to the nodes that fetch them. At a skip the members that keep up take a snapshot and drop their
/// log, so every other node continues with a snapshot transfer. Its size is what the node would really fetch: the entries that it
/// missed if the log would still have them, otherwise the state and the entries since the last real snapshot.
struct SkippedWrites: Sendable {
  /// The group at the start of a window.
  private struct Mark: Sendable {
    var commit = LogIndex.zero
    /// What each replica had applied.
    var applied: [NodeID: LogIndex] = [:]
    var transfers: [NodeID: SnapshotProgress] = [:]
  }

  /// What happened in a window.
  private struct Window: Sendable {
    /// The replicas that lagged at its start and received nothing, for example over a link that drops everything.
    var stuck: Set<NodeID>
    /// The bytes of snapshots that were on their way at both ends, by receiver.
    var transferred: [NodeID: Int]
  }

  /// The skipped entries that a node missed since it stopped at an index.
  private struct Missed: Sendable {
    var applied: LogIndex
    var entries = 0.0
    var bytes = 0.0
  }

  private var mark = Mark()
  /// The mean size of a recent entry in a message.
  private var entryBytes = Double(Entry.overhead)
  private var missed: [NodeID: Missed] = [:]
  /// How many entries were skipped.
  private var entries = 0.0
  private(set) var state = SkippedState()

  mutating func markWindowStart(_ replicas: GroupReplicas) {
    mark = Mark(commit: replicas.highestCommit)
    for node in replicas.all {
      mark.applied[node] = replicas.machines.replicationProgress(of: node).applied
      mark.transfers[node] = replicas.snapshotProgress(of: node)
    }
  }

  mutating func forget(_ node: NodeID) {
    (missed[node], mark.applied[node], mark.transfers[node]) = (nil, nil, nil)
  }

  /// The skipped entries that a replica lacks at an index.
  func entries(missedBy node: NodeID, at applied: LogIndex) -> Double {
    applied == .zero ? entries : missed[node].flatMap { $0.applied == applied ? $0.entries : nil } ?? 0
  }

  /// Skips `span`, a multiple of the window since the mark, and returns the replicas that miss its writes. `groups` share the keys of `phase`.
  mutating func skip(
    _ span: TimeSpan, entries added: Double, windows: Double, in phase: LoadPhase?, groups: Int,
    _ replicas: GroupReplicas, _ setup: SimulationSetup
  ) -> [NodeID] {
    let window = endWindow(replicas)
    defer { advanceTransfers(of: window, times: windows, entries: added, replicas) }
    guard let model = replicas.snapshots, let leader = replicas.leader, added > 0 else { return [] }
    let source = replicas.machines[leader.slot].process
    entryBytes = Self.meanEntryBytes(of: source, after: mark.commit) ?? entryBytes
    entries += added
    let commit = source.server.node.commitIndex
    if let phase { state.skip(writes: added, after: Double(commit.rawValue), in: phase, groups: groups) }
    let stateBytes = max(0, Double(source.server.store.estimatedSnapshotBytes) + state.bytes)
    // The log is compacted only once a snapshot is on disk.
    let saving = replicas.machines[leader.slot].times.disk(bytes: Self.byteCount(stateBytes))
    let tail = tailEntries(
      at: commit, saving: added * saving.seconds / span.seconds, stateBytes: stateBytes, setup.server)
    // Without snapshots the tail is the whole log, which has the inserts.
    let takesSnapshots = setup.server.snapshotEvery > 0
    model.skippedStateBytes = takesSnapshots ? Self.byteCount(state.bytes) : 0
    // Rather than send a longer tail, a source takes a new snapshot.
    let longestTail = max(stateBytes / 2, Double(setup.raft.snapshotChunkBytes / 4))
    model.sendsSkippedTail = !takesSnapshots || tail * entryBytes <= longestTail
    // The last snapshot is from before the tail, so it lacks what that added to the state.
    let growth = takesSnapshots ? state.growthPerWrite : 0
    model.skippedTail = (tail, Self.byteCount(tail * max(0, entryBytes - growth)))
    model.skipIndex = commit

    var (current, behind, needed) = ([NodeID](), [NodeID](), commit.next)
    var neededAtSources: [NodeID: LogIndex] = [:]
    for node in replicas.all {
      let (applied, incoming) = replicas.machines.replicationProgress(of: node)
      if replicas.receivesEntries(node), !window.stuck.contains(node) {
        current.append(node)
        if incoming == nil {
          (missed[node], model.missedLogBytes[node]) = (nil, nil)
        } else {
          miss(added, by: node, at: applied)
        }
        // A node that needs a snapshot in any case holds no entries back.
        let next = (incoming ?? applied).next
        if next >= source.server.node.firstIndex { needed = min(needed, next) }
        // A source also keeps what follows the snapshot that it is sending, which the leader may have dropped.
        if incoming != nil, let feeder = replicas.machines.feedSource(of: node) {
          neededAtSources[feeder] = min(neededAtSources[feeder] ?? next, next)
        }
        continue
      }
      behind.append(node)
      let gap = miss(added, by: node, at: applied)
      let simulated = Double(max(0, commit - applied))
      // A leader retains entries only for members that it has heard from. An observer that is cut off together with one gets them too.
      let members =
        replicas.machines.isFleet(node) ? replicas.possibleSources(of: node).filter { !current.contains($0) } : [node]
      let followsMember = members.contains {
        replicas.machines.isFleet($0) || source.server.node.matchIndex(of: $0) > .zero
      }
      let usesLog =
        applied > .zero
        && isRetained(simulated + gap.entries - tail, forMember: followsMember, stateBytes: stateBytes, setup.server)
      model.missedLogBytes[node] = usesLog ? Self.byteCount(simulated * entryBytes + gap.bytes) : nil
    }
    for node in Set(current + (replicas.id == .first ? replicas.machines.fleet : [])).sorted() {
      Self.compactLog(of: &replicas.machines[node.slot], keepingFrom: min(needed, neededAtSources[node] ?? needed))
    }
    return behind
  }

  @discardableResult
  private mutating func miss(_ count: Double, by node: NodeID, at applied: LogIndex) -> Missed {
    var gap = missed[node].flatMap { $0.applied == applied ? $0 : nil } ?? Missed(applied: applied)
    gap.entries += count
    gap.bytes += count * entryBytes
    missed[node] = gap
    return gap
  }

  /// Advances the snapshots that were on their way throughout the window. The entries that their receivers must fetch afterwards
  /// count against that.
  private func advanceTransfers(of window: Window, times windows: Double, entries: Double, _ replicas: GroupReplicas) {
    for (node, bytes) in window.transferred {
      replicas.snapshots?.advanceTransfer(to: node, by: Self.byteCount(Double(bytes) * windows - entries * entryBytes))
      replicas.machines[node.slot].bytesInAtLaunch? -= Self.byteCount(Double(bytes) * windows)
    }
  }

  private func endWindow(_ replicas: GroupReplicas) -> Window {
    let stuck = replicas.all.filter { node in
      let (applied, incoming) = replicas.machines.replicationProgress(of: node)
      return incoming == nil && applied < mark.commit && applied == mark.applied[node]
    }
    let transferred = mark.transfers.compactMapValues { start in
      replicas.snapshotProgress(of: start.node).flatMap { $0.snapshot == start.snapshot ? $0.sent - start.sent : nil }
    }
    return Window(stuck: Set(stuck), transferred: transferred)
  }

  private static func compactLog(of machine: inout Machine, keepingFrom first: LogIndex) {
    switch machine.process {
    case .member(let server):
      if let save = server.pointee.checkpoint(keepingFrom: first) { machine.disk.contents.store(.snapshot(save)) }
    case .secretary(let server): server.pointee.dropEntries(before: first)
    case .observer(let server): server.pointee.dropEntries(before: first)
    }
  }

  /// The mean size of the newest entries of a member's log after an index; nil when it has none.
  private static func meanEntryBytes(of member: ServerProcess, after index: LogIndex) -> Double? {
    let (floor, last) = (max(index.next, member.server.node.firstIndex), member.server.node.lastPosition.index)
    guard floor <= last else { return nil }
    let count = min(last - floor + 1, 256)
    let bytes = (0..<UInt64(count)).reduce(0) { $0 + member.server.node.entry(at: LogIndex(last.rawValue - $1)).cost }
    return Double(bytes) / Double(count)
  }

  /// Bounded, so that sums of sizes cannot overflow.
  private static func byteCount(_ bytes: Double) -> Int { Int(max(-0x1p60, min(bytes, 0x1p60))) }

  /// How many entries a real node would have applied since its last durable snapshot, with `commit` simulated ones. It applies
  /// `saving` entries while it writes one.
  private func tailEntries(at commit: LogIndex, saving: Double, stateBytes: Double, _ settings: ServerSettings)
    -> Double
  {
    let all = Double(commit.rawValue) + entries
    guard settings.snapshotEvery > 0, all > saving else { return all }
    let bySize = max(Double(settings.snapshotAfterBytes), stateBytes) / entryBytes
    let interval = max(saving, min(Double(settings.snapshotEvery), bySize))
    return saving + (all - saving).truncatingRemainder(dividingBy: interval)
  }

  /// Whether a real node would still have `count` entries before its last snapshot, by the rules of ``RaftReplica/ReplicaServer``.
  private func isRetained(_ count: Double, forMember isMember: Bool, stateBytes: Double, _ settings: ServerSettings)
    -> Bool
  {
    let bytes = count * entryBytes
    if count <= Double(settings.keepEntries), bytes <= Double(settings.keepBytes) { return true }
    return isMember && bytes <= min(stateBytes, Double(settings.maximumRetainedBytes))
  }
}
