import Raft
import RaftExperimentEngine
import RaftKeyValue
import RaftSimulation

/// Finds the cause of a wait that no chain of messages explains, among the obstacles of only those nodes that it depended on.
struct WaitDiagnosis {
  /// A cause, and how much of the wait it covers.
  private typealias Finding = (cause: RootCause, coverage: TimeSpan)

  let obstacles: Obstacles
  let group: GroupID
  let span: TraceSpan

  /// Why a node waited in a phase of the protocol; nil if there was no unusual obstacle.
  func cause(of phase: DelayPart, at node: NodeID) -> RootCause? {
    guard span.length >= Obstacles.shortest else { return nil }
    let finding: Finding? =
      switch phase {
      case .quorumWait: commit(at: node)
      case .holderWait: leaseHolders(of: node)
      case .readIndex: readIndex(at: node)
      case .applyWait: replication(to: node)
      case .conflictWait: replication(to: node) ?? leader.flatMap { exchange(node, with: $0) }
      default: nil
      }
    return finding?.cause
  }

  /// Why a node could not exchange messages with a peer, by default its group's leader.
  func cause(between node: NodeID, and peer: NodeID? = nil, needsDisk: Bool = false) -> RootCause? {
    guard span.length >= Obstacles.shortest else { return nil }
    return (peer ?? leader).flatMap { exchange(node, with: $0, needsDisk: needsDisk) }?.cause
  }

  // MARK: Dependencies

  /// The last one elected.
  var leader: NodeID? {
    for case (group, .elected(let node, _, let at)) in obstacles.trace.leadership.reversed() where at < span.end {
      return node
    }
    return nil
  }

  /// A request that was sent shortly before the wait may still be outstanding.
  private var recently: TraceSpan { TraceSpan(span.start - Obstacles.aftermath, span.end) }

  private func state(of node: NodeID) -> SimulationTrace.Turn? { obstacles.turn(of: node, at: span.start) }

  private func commit(at leader: NodeID) -> Finding? {
    strongest([quorum(of: leader, for: leader, needsDisk: true), finding(among: obstacles.diskWaits(of: leader))])
      ?? leaseHolders(of: leader) ?? relays(of: leader)
  }

  /// The slowest voter of the fastest majority determines a quorum's latency, so obstacles of the other voters do not
  /// count.
  private func quorum(of leader: NodeID, for node: NodeID, needsDisk: Bool) -> Finding? {
    let turns = [span.start, span.end].compactMap { obstacles.turn(of: leader, at: $0) }
    guard let voters = turns.map(\.peers.voters).first(where: { !$0.isEmpty }) else { return nil }
    let findings = voters.map { exchange(node, with: $0, needsDisk: needsDisk) }
    let ranked = findings.sorted { $0?.coverage ?? .zero < $1?.coverage ?? .zero }
    let decisive = obstacles.settings.commitQuorum.size(.commit, of: voters.count) - 1
    guard let last = ranked[decisive] else { return nil }
    // If most voters were obstructed throughout, their ranking is arbitrary, so use the cause that they share.
    func votes(for finding: Finding) -> Int { findings.count { $0?.cause.kind == finding.cause.kind } }
    return ranked.compactMap { $0 }.last { votes(for: $0) > max(votes(for: last), decisive) } ?? last
  }

  private func leaseHolders(of leader: NodeID) -> Finding? {
    strongest((state(of: leader)?.peers.leaseHolders ?? []).map { exchange(leader, with: $0) })
  }

  /// The relays that a leader used, or only those that served one follower.
  private func relays(of leader: NodeID, to follower: NodeID? = nil) -> Finding? {
    let followers = follower.map { [$0] } ?? state(of: leader)?.peers.voters ?? []
    let relays = obstacles.receivers(of: .relayAppend, from: leader, during: recently).filter { relay in
      obstacles.receivers(of: .appendEntries, from: relay, during: recently).contains(where: followers.contains)
    }
    return strongest(
      relays.flatMap { relay in [exchange(leader, with: relay), follower.flatMap { exchange($0, with: relay) }] })
  }

  private func readIndex(at node: NodeID, visited: [NodeID] = []) -> Finding? {
    if state(of: node)?.role == .leader { return quorum(of: node, for: node, needsDisk: false) ?? relays(of: node) }
    guard let leader else { return nil }
    if !obstacles.receivers(of: .quorumReadRequest, from: node, during: recently).isEmpty {
      return quorum(of: leader, for: node, needsDisk: false) ?? replication(to: node)
    }
    let asked = obstacles.receivers(of: .readIndexRequest, from: node, during: recently)
    // An observer may ask through its source.
    let sources = asked.filter { state(of: $0).map { $0.role == nil } == true && !visited.contains($0) }
    if !sources.isEmpty, !asked.contains(leader) {
      return strongest(asked.map { exchange(node, with: $0) })
        ?? strongest(sources.map { readIndex(at: $0, visited: visited + [node]) })
    }
    return strongest((asked + [leader]).map { exchange(node, with: $0) })
      ?? quorum(of: leader, for: leader, needsDisk: false)
      // An observer learns of the leader from its feed.
      ?? (asked.contains(leader) ? nil : replication(to: node))
  }

  /// Follows the entries that a replica is missing upstream.
  private func replication(to node: NodeID, visited: [NodeID] = []) -> Finding? {
    guard let turn = state(of: node), !visited.contains(node) else { return nil }
    if turn.role == .leader { return commit(at: node) }
    let known = [turn, obstacles.turn(of: node, at: span.end)].compactMap { $0?.peers.upstream }
    let sources = Set(known.isEmpty ? [leader].compactMap { $0 } : known).sorted()
    let direct = strongest(
      sources.map { exchange(node, with: $0) }
        + [finding(among: obstacles.diskWaits(of: node)), leader.flatMap { relays(of: $0, to: node) }])
    // TCP's slow start is part of any transfer of a backlog.
    if let direct, turn.backlog == 0 || direct.cause.kind != .tcpWindow { return direct }
    if let upstream = strongest(sources.map { replication(to: $0, visited: visited + [node]) }) { return upstream }
    return Self.catchUp(in: turn, obstacles).map { ($0, span.length) }
  }

  /// Nil unless the node had a backlog in that turn.
  static func catchUp(in turn: SimulationTrace.Turn, _ obstacles: Obstacles) -> RootCause? {
    guard turn.backlog > 0 else { return nil }
    let entries = turn.backlog == 1 ? "1 entry" : "\(turn.backlog) entries"
    return RootCause(.catchUp, "\(obstacles.name(turn.node, at: turn.at)) was \(entries) behind")
  }

  private func exchange(_ node: NodeID, with peer: NodeID, needsDisk: Bool = false) -> Finding? {
    guard node != peer else { return nil }
    return finding(
      among: obstacles.absences(of: peer) + obstacles.onPath(from: node, to: peer)
        + obstacles.onPath(from: peer, to: node) + (needsDisk ? obstacles.diskWaits(of: peer) : []))
  }

  // MARK: Evidence

  /// The kind of obstacle that covers most of the wait, if that is at least a third.
  private func finding(among candidates: [Obstacles.Obstacle]) -> Finding? {
    // Many short service times can cover a wait without causing it.
    let shortest = TimeSpan.nanoseconds(min(span.length.nanoseconds / 4, 100_000_000))
    func overlap(_ obstacle: Obstacles.Obstacle) -> TraceSpan { obstacle.span.clipped(to: span) }
    let relevant = candidates.filter { $0.span.length >= shortest && overlap($0).length > .zero }
    return strongest(
      DelayPart.allCases.map { kind in
        let ofKind = relevant.filter { $0.cause.kind == kind }
        let coverage = TraceSpan.union(ofKind.map(overlap)).reduce(TimeSpan.zero) { $0 + $1.length }
        guard coverage * 3 >= span.length else { return nil }
        return ofKind.max { overlap($0).length < overlap($1).length }.map { ($0.cause, coverage) }
      })
  }

  private func strongest(_ findings: [Finding?]) -> Finding? {
    findings.compactMap { $0 }.max { $0.coverage < $1.coverage }
  }
}
