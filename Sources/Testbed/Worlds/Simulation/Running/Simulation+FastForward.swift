import DequeModule
import Raft
import RaftKeyValue
import RaftNetworkModel
import RaftStorage
import RaftWorkload

/// Fast-forward: the run's clock skips ahead while simulated time stays contiguous.
///
/// Skipped writes are charged to the nodes that fetch them. At a skip the members that keep up take a snapshot and drop their
/// log, so every other node continues with a snapshot transfer. Its size is what the node would really fetch: the entries that it
/// missed if the log would still have them, otherwise the state and the entries since the last real snapshot.
extension Simulation {
  /// Starts the steady window that the next skips resemble.
  package mutating func markWindowStart() {
    for group in groupIDs {
      var mark = SkippedWrites.Mark(commit: highestCommitIndex(of: group), insertedKeys: insertedKeyCount(of: group))
      for node in replicas(of: group) { mark.applied[node] = replicationProgress(of: node).applied }
      (groups[group.slot].skipped.mark, groups[group.slot].skipped.window) = (mark, nil)
    }
  }

  /// Moves every site's load schedule (phases, rate traces, stop) forward by `span`, without generating the skipped arrivals.
  /// Operations in flight are not affected.
  ///
  /// - Parameters:
  ///   - span: How far the run's clock skips.
  ///   - measured: The length of the window from ``markWindowStart()`` to the first skip after it. The log and the state grow
  ///     during `span` as they did in that window; further skips reuse it until the next mark. With zero nothing grows.
  ///   - done: The part of `span` that ``skipSchedules(_:)`` has already skipped.
  package mutating func skip(_ span: TimeSpan, like measured: TimeSpan = .zero, done: TimeSpan = .zero) {
    network.skipRoutes(span - done, at: now)
    for group in groupIDs {
      if let leader = runningLeader(of: group) { machines[leader.slot].process.skipEjections(span) }
    }
    if span > .zero, measured > .zero {
      for group in groupIDs { skipWrites(of: group, windows: Double(span.nanoseconds) / Double(measured.nanoseconds)) }
    }
    for slot in clients.indices {
      clients[slot].skip(span, done: done, at: now)
      drainClients(slot)
    }
  }

  /// Moves only the schedules of load and routes forward, by a part of the coming skip.
  package mutating func skipSchedules(_ span: TimeSpan) {
    network.skipRoutes(span, at: now)
    for slot in clients.indices {
      clients[slot].skipLoad(span, at: now)
      drainClients(slot)
    }
  }

  /// Whether the choice between log and snapshot for a replica has depended on the estimate of the skipped writes.
  package var hasMarginalRetention: Bool { groups.contains { $0.skipped.hasMarginalRetention } }

  /// A replica is gone: the next one with its node ID starts empty.
  mutating func forgetSkippedWrites(missedBy node: NodeID) {
    let group = group(of: node)
    groups[group.slot].skipped.missed[node] = nil
    groups[group.slot].skipped.mark.applied[node] = nil
    groups[group.slot].skipped.window?.stuck.remove(node)
    groups[group.slot].snapshots?.missedLogBytes[node] = nil
  }

  private mutating func skipWrites(of group: GroupID, windows: Double) {
    let window = groups[group.slot].skipped.window ?? endWindow(of: group)
    groups[group.slot].skipped.window = window
    guard let model = groups[group.slot].snapshots, let leader = runningLeader(of: group), window.entries > 0 else {
      return
    }
    var skipped = groups[group.slot].skipped
    defer { groups[group.slot].skipped = skipped }
    skipped.entryBytes = meanEntryBytes(of: leader, after: skipped.mark.commit) ?? skipped.entryBytes
    let entries = skipped.add(window, times: windows)
    let commit = commitIndex(of: leader)
    let stateBytes = Double(store(of: leader).estimatedSnapshotBytes) + skipped.insertedBytes
    let tail = skipped.tailEntries(at: commit, stateBytes: stateBytes, setup.server)
    // Without snapshots the tail is the whole log, which has the inserts.
    model.skippedStateBytes = setup.server.snapshotEvery > 0 ? Self.byteCount(skipped.insertedBytes) : 0
    // Rather than send a longer tail, a source takes a new snapshot.
    let longestTail = max(stateBytes / 2, Double(setup.raft.snapshotChunkBytes / 4))
    let isTailSent = setup.server.snapshotEvery == 0 || tail * skipped.entryBytes <= longestTail
    model.skippedTailBytes = isTailSent ? Self.byteCount(tail * skipped.entryBytes) : 0
    model.skipIndex = commit

    var current: [NodeID] = []
    var needed = commit.next
    for node in replicas(of: group) {
      let (applied, incoming) = replicationProgress(of: node)
      if canReplicate(to: node, from: leader), !window.stuck.contains(node) {
        current.append(node)
        if incoming == nil { (skipped.missed[node], model.missedLogBytes[node]) = (nil, nil) }
        // A node that needs a snapshot in any case holds no entries back.
        let next = (incoming ?? applied).next
        if next >= firstIndex(of: leader) { needed = min(needed, next) }
        continue
      }
      var missed = skipped.missed[node].flatMap { $0.applied == applied ? $0 : nil } ?? .init(applied: applied)
      missed.entries += entries
      missed.bytes += entries * skipped.entryBytes
      skipped.missed[node] = missed
      let simulated = Double(max(0, commit - applied))
      // An observer that is cut off together with a member gets the entries that were retained for that.
      let followsMember = !isFleet(node) || possibleSources(of: node).contains { !current.contains($0) }
      func isRetained(times factor: Double) -> Bool {
        applied > .zero
          && skipped.isRetained(
            simulated + missed.entries * factor - tail, forMember: followsMember, stateBytes: stateBytes, setup.server)
      }
      let usesLog = isRetained(times: 1)
      // A small state arrives about as quickly as the log.
      if stateBytes > Double(setup.raft.maximumInflightBytes), isRetained(times: 0.75) != isRetained(times: 1.25) {
        skipped.hasMarginalRetention = true
      }
      model.missedLogBytes[node] = usesLog ? Self.byteCount(simulated * skipped.entryBytes + missed.bytes) : nil
      if machines[node.slot].status == .paused { dropInbox(of: node) }
    }
    compactLogs(of: group, on: current, keepingFrom: needed)
  }

  private func endWindow(of group: GroupID) -> SkippedWrites.Window {
    let mark = groups[group.slot].skipped.mark
    let stuck = replicas(of: group).filter { node in
      let (applied, incoming) = replicationProgress(of: node)
      return incoming == nil && applied < mark.commit && applied == mark.applied[node]
    }
    return SkippedWrites.Window(
      entries: max(0, highestCommitIndex(of: group) - mark.commit),
      insertedKeys: max(0, insertedKeyCount(of: group) - mark.insertedKeys), stuck: Set(stuck))
  }

  private mutating func compactLogs(of group: GroupID, on nodes: [NodeID], keepingFrom first: LogIndex) {
    for node in nodes where !isFleet(node) {
      guard let save = machines[node.slot].process.server.checkpoint(keepingFrom: first) else { continue }
      machines[node.slot].disk.contents.store(.snapshot(save))
    }
    guard group == .first else { return }
    for node in fleet {
      switch machines[node.slot].process {
      case .secretary(let server): server.pointee.dropEntries(before: first)
      case .observer(let server): server.pointee.dropEntries(before: first)
      case .member: break
      }
    }
  }

  /// Drops a paused node's inbox, whose entries would otherwise let it catch up across the skip for free.
  private mutating func dropInbox(of node: NodeID) {
    while let arrival = host(of: node.slot).pointee.inbox.popFirst() { _ = queue.remove(Int(arrival.place)) }
  }

  private func insertedKeyCount(of group: GroupID) -> Int {
    let furthest = groups[group.slot].members.max { appliedIndex(of: $0) < appliedIndex(of: $1) }
    return furthest.map { machines[$0.slot].process.server.store.insertedKeyCount } ?? 0
  }

  /// The mean size of the newest entries of a member's log after an index; nil when it has none.
  private func meanEntryBytes(of member: NodeID, after index: LogIndex) -> Double? {
    let (floor, last) = (max(index.next, firstIndex(of: member)), lastPosition(of: member).index)
    guard floor <= last else { return nil }
    let count = min(last - floor + 1, 256)
    var bytes = 0
    for age in 0..<UInt64(count) {
      bytes += machines[member.slot].process.server.node.entry(at: LogIndex(last.rawValue - age)).cost
    }
    return Double(bytes) / Double(count)
  }

  /// Bounded, so that sums of sizes cannot overflow.
  private static func byteCount(_ bytes: Double) -> Int { Int(min(bytes, 0x1p60)) }
}
