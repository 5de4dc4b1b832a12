import Raft
import RaftKeyValue
import RaftWorkload

/// The writes that one group would have committed in skipped time, extrapolated from a simulated window.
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
    var entries: Int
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
  /// The window since `mark`, once a skip has ended it.
  private var window: Window?
  /// The mean size of a recent entry in a message.
  private var entryBytes = Double(Entry.overhead)
  private(set) var hasMarginalRetention = false
  private var missed: [NodeID: Missed] = [:]
  /// How many entries were skipped.
  private var entries = 0.0
  private(set) var state = SkippedState()

  mutating func markWindowStart(_ replicas: GroupReplicas) {
    (mark, window) = (Mark(commit: replicas.highestCommit), nil)
    for node in replicas.all {
      mark.applied[node] = replicas.machines.replicationProgress(of: node).applied
      mark.transfers[node] = replicas.snapshotProgress(of: node)
    }
  }

  mutating func forget(_ node: NodeID) {
    (missed[node], mark.applied[node], mark.transfers[node]) = (nil, nil, nil)
    window?.stuck.remove(node)
  }

  /// Skips a multiple of the window since the mark, and returns the replicas that miss its writes. `groups` share the keys of `phase`.
  mutating func skip(
    windows: Double, in phase: LoadPhase?, groups: Int, _ replicas: GroupReplicas, _ setup: SimulationSetup
  ) -> [NodeID] {
    let window = window ?? endWindow(replicas)
    self.window = window
    defer { advanceTransfers(of: window, times: windows, replicas) }
    guard let model = replicas.snapshots, let leader = replicas.leader, window.entries > 0 else { return [] }
    let source = replicas.machines[leader.slot].process
    entryBytes = Self.meanEntryBytes(of: source, after: mark.commit) ?? entryBytes
    let added = Double(window.entries) * windows
    entries += added
    let commit = source.server.node.commitIndex
    if let phase { state.skip(writes: added, after: Double(commit.rawValue), in: phase, groups: groups) }
    let stateBytes = max(0, Double(source.server.store.estimatedSnapshotBytes) + state.bytes)
    let tail = tailEntries(at: commit, stateBytes: stateBytes, setup.server)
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
        if incoming == nil { (missed[node], model.missedLogBytes[node]) = (nil, nil) }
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
      var gap = missed[node].flatMap { $0.applied == applied ? $0 : nil } ?? Missed(applied: applied)
      (gap.entries, gap.bytes) = (gap.entries + added, gap.bytes + added * entryBytes)
      missed[node] = gap
      let simulated = Double(max(0, commit - applied))
      // A leader retains entries only for members that it has heard from. An observer that is cut off together with one gets them too.
      let members =
        replicas.machines.isFleet(node) ? replicas.possibleSources(of: node).filter { !current.contains($0) } : [node]
      let followsMember = members.contains {
        replicas.machines.isFleet($0) || source.server.node.matchIndex(of: $0) > .zero
      }
      func usesLog(times factor: Double) -> Bool {
        applied > .zero
          && isRetained(
            simulated + gap.entries * factor - tail, forMember: followsMember, stateBytes: stateBytes, setup.server)
      }
      // A small state arrives about as quickly as the log.
      if stateBytes > Double(setup.raft.maximumInflightBytes), usesLog(times: 0.75) != usesLog(times: 1.25) {
        hasMarginalRetention = true
      }
      model.missedLogBytes[node] = usesLog(times: 1) ? Self.byteCount(simulated * entryBytes + gap.bytes) : nil
    }
    for node in Set(current + (replicas.id == .first ? replicas.machines.fleet : [])).sorted() {
      Self.compactLog(of: &replicas.machines[node.slot], keepingFrom: min(needed, neededAtSources[node] ?? needed))
    }
    return behind
  }

  /// Advances the snapshots that were on their way throughout the window. The entries that their receivers must fetch afterwards
  /// count against that.
  private func advanceTransfers(of window: Window, times windows: Double, _ replicas: GroupReplicas) {
    for (node, bytes) in window.transferred {
      let gain = Double(bytes) - Double(window.entries) * entryBytes
      replicas.snapshots?.advanceTransfer(to: node, by: Self.byteCount(gain * windows))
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
    return Window(
      entries: max(0, replicas.highestCommit - mark.commit),
      stuck: Set(stuck),
      transferred: transferred)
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

  /// How many entries a real node would have applied since its last snapshot, with `commit` simulated ones.
  private func tailEntries(at commit: LogIndex, stateBytes: Double, _ settings: ServerSettings) -> Double {
    let all = Double(commit.rawValue) + entries
    guard settings.snapshotEvery > 0 else { return all }
    let bySize = max(Double(settings.snapshotAfterBytes), stateBytes) / entryBytes
    return all.truncatingRemainder(dividingBy: min(Double(settings.snapshotEvery), bySize))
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
