import Raft
import RaftKeyValue
import RaftNetworkModel
import RaftWorkload

/// Fast-forward: the run's clock skips ahead while simulated time stays contiguous.
extension Simulation {
  /// The snapshots that are on their way; nil if anything else has yet to settle. That includes keys that are being moved, and
  /// clients that still avoid a working replica after timeouts.
  package var settledTransfers: [SnapshotProgress]? {
    let groups = groupIDs.map { replicas(of: $0) }
    let transfers = groups.compactMap(\.settledTransfers)
    guard !isRegrouping, transfers.count == groups.count else { return nil }
    for slot in clients.indices {
      for node in clients[slot].avoidedReplicas(at: now)
      where !transport.isCut(clients.endpoints[slot], endpoint(of: node)) {
        // Its reads will keep timing out.
        if machines[node.slot].diskLag >= clients[slot].attemptTimeout / 2 { continue }
        if replicas(of: group(of: node)).receivesEntries(node) { return nil }
      }
    }
    return Array(transfers.joined())
  }

  /// When an observer next tries a better source that it avoids at present, and that could feed it.
  package var nextSourceTrial: Instant? { replicas(of: .first).nextSourceTrial(after: now) }

  /// Starts the steady window that the next skips resemble.
  package mutating func markWindowStart() {
    for group in groupIDs { groups[group.slot].skipped.markWindowStart(replicas(of: group)) }
  }

  /// Moves every site's load schedule (phases, rate traces, stop) forward by `span`, without generating the skipped arrivals.
  /// Operations in flight are not affected.
  ///
  /// - Parameters:
  ///   - span: How far the run's clock skips.
  ///   - measured: The length of the window since ``markWindowStart()``. Transfers go on during `span` as they did in it.
  ///   - entries: How many entries each group commits during `span`.
  ///   - done: The part of `span` that ``skipSchedules(_:)`` has already skipped.
  package mutating func skip(
    _ span: TimeSpan, like measured: TimeSpan, done: TimeSpan = .zero, entries: (GroupID) -> Double
  ) {
    transport.change { [now] in $0.skipRoutes(span - done, at: now) }
    for node in memberIDs + fleet where machines[node.slot].status == .running {
      machines[node.slot].process.skip(span)
    }
    let phase = clients.indices.compactMap { clients[$0].currentPhase }.first
    for group in groupIDs {
      let (replicas, windows) = (replicas(of: group), Double(span.nanoseconds) / Double(measured.nanoseconds))
      let behind = groups[group.slot].skipped.skip(
        span, entries: entries(group), windows: windows, in: phase, groups: groupIDs.count, replicas, setup)
      // The entries in a paused node's inbox would let it catch up across the skip for free.
      for node in behind where machines[node.slot].status == .paused {
        for place in machines.host(of: node.slot).pointee.cpu.discardInputs() { _ = queue.remove(place) }
      }
    }
    updateClients { [now] in $0.skip(span, done: done, at: now) }
  }

  /// Moves only the schedules of load and routes forward, by a part of the coming skip.
  package mutating func skipSchedules(_ span: TimeSpan) {
    transport.change { [now] in $0.skipRoutes(span, at: now) }
    updateClients { [now] in $0.skipLoad(span, at: now) }
  }

  /// The skipped entries that a member lacks if it is known to have those up to `match`, and whether it misses further ones.
  package func skippedEntries(missedBy node: NodeID, match: LogIndex) -> (count: Double, isGrowing: Bool) {
    let replicas = replicas(of: group(of: node))
    let (applied, incoming) = machines.replicationProgress(of: node)
    let count = groups[replicas.id.slot].skipped.entries(missedBy: node, at: match > .zero ? applied : .zero)
    return (count, !replicas.receivesEntries(node) || incoming != nil)
  }

  /// A replica is gone: the next one with its node ID starts empty.
  mutating func forgetSkippedWrites(missedBy node: NodeID) {
    let group = group(of: node)
    groups[group.slot].skipped.forget(node)
    groups[group.slot].snapshots?.missedLogBytes[node] = nil
  }

  private func replicas(of group: GroupID) -> GroupReplicas {
    GroupReplicas(
      group, groups[group.slot], leader: leader(of: group), machines,
      partitioned: transport.isPartitioned ? network : nil)
  }
}
