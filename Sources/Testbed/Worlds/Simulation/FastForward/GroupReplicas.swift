import Raft
import RaftKeyValue
import RaftNetworkModel

/// A snapshot on its way to a replica.
package struct SnapshotProgress: Sendable {
  package let node: NodeID
  package let snapshot: LogIndex
  /// In bytes.
  package let sent: Int
  package let remaining: Int
}

/// A group's members and observers at one instant: which of them get entries, and how far they are.
struct GroupReplicas {
  let id: GroupID
  let machines: MachineTable
  let members: ContiguousArray<NodeID>
  /// The members, and the observers that exist.
  let all: [NodeID]
  /// Nil unless one is running.
  let leader: NodeID?
  let snapshots: SnapshotModel?
  private let commits: RecentCommits
  /// Nil without a partition.
  private let network: Network?

  init(_ id: GroupID, _ group: Group, leader: NodeID?, _ machines: MachineTable, partitioned network: Network?) {
    let observers = (id == .first ? machines.fleet : []).filter { node in
      if case .observer = machines[node.slot].process { machines[node.slot].isUp } else { false }
    }
    (self.machines, members, all, snapshots) = (machines, group.members, group.members + observers, group.snapshots)
    self.leader = leader.flatMap { machines[$0.slot].status == .running ? $0 : nil }
    (self.id, self.network, commits) = (id, network, group.commits)
  }

  /// What a replica that keeps up has applied. Behind a slow disk, its own or a source's, that is a constant time less.
  private func due(at node: NodeID) -> LogIndex {
    guard let leader else { return .zero }
    let disks = machines.isFleet(node) ? members : [node]
    let lag = disks.map { machines[$0.slot].diskLag }.max() ?? .zero
    return max(commits.older(by: lag), machines[leader.slot].process.server.node.firstIndex.previous)
  }

  var highestCommit: LogIndex { members.reduce(.zero) { max($0, machines[$1.slot].process.server.node.commitIndex) } }

  /// Whether new entries get from the leader to a node: directly to a member, or by any member to an observer.
  func receivesEntries(_ node: NodeID) -> Bool {
    guard let leader, isRunning(node), !machines[node.slot].disk.isStalled else { return false }
    if node == leader { return true }
    guard machines.isFleet(node) else {
      return machines[leader.slot].process.server.node.memberProgress(of: node) != nil && areConnected(node, leader)
    }
    return members.contains { areConnected(node, $0) && receivesEntries($0) }
  }

  /// The running members that a running observer reaches.
  func possibleSources(of observer: NodeID) -> [NodeID] {
    isRunning(observer) ? members.filter { isRunning($0) && areConnected(observer, $0) } : []
  }

  func snapshotProgress(of node: NodeID) -> SnapshotProgress? {
    guard let transfer = snapshots?.transfers[node], transfer.sent < transfer.size,
      transfer.last == machines.replicationProgress(of: node).incoming
    else { return nil }
    return SnapshotProgress(
      node: node, snapshot: transfer.last, sent: transfer.sent, remaining: transfer.size - transfer.sent)
  }

  /// The snapshots that are on their way; nil while a replica has a backlog of entries, a node is ejected from a duty, a
  /// voter is about to take over, a witness's log grows, or a source may give up a transfer.
  var settledTransfers: [SnapshotProgress]? {
    if let leader, machines[leader.slot].process.ejections.contains(where: { $0.duty != .leader }) { return nil }
    if let leader, machines[leader.slot].process.server.node.awaitsTakeover { return nil }
    if hasGrowingWitnessLog { return nil }
    var (transfers, hasWaitingObserver) = ([SnapshotProgress](), false)
    for node in all where isRunning(node) {
      if machines[node.slot].process.mayShedTransfer { return nil }
      let (applied, incoming) = machines.replicationProgress(of: node)
      guard applied < due(at: node) || incoming != nil else { continue }
      guard receivesEntries(node) else {
        if machines.isFleet(node), incoming != nil { return nil }
        continue
      }
      if let progress = snapshotProgress(of: node) {
        transfers.append(progress)
      } else if machines.isFleet(node), applied == .zero, incoming == nil {
        hasWaitingObserver = true
      } else {
        return nil
      }
    }
    // A new observer may wait for its turn behind another transfer.
    return hasWaitingObserver && transfers.isEmpty ? nil : transfers
  }

  /// Whether a witness collects entries that only one full voter has. Their bytes decide whether it reaches its limit, and how long
  /// it would take to forward them.
  private var hasGrowingWitnessLog: Bool {
    guard let leader, commits.older(by: .zero) < highestCommit else { return false }
    let configuration = machines[leader.slot].process.server.node.configuration
    let full = configuration.voters.filter(configuration.isFullVoter)
    return configuration.witnesses.contains { isRunning($0) && !machines[$0.slot].process.server.node.hasWitnessGap }
      && full.count > 1 && !full.contains { $0 != leader && receivesEntries($0) }
  }

  /// When an observer next tries a better source that it avoids at present, and that could feed it.
  func nextSourceTrial(after now: Instant) -> Instant? {
    all.compactMap { node -> Instant? in
      guard isRunning(node), case .observer(let server) = machines[node.slot].process else { return nil }
      let clock = machines[node.slot].clock
      return server.pointee.node.nextTrial(after: clock.local(now)) { source in
        // Feeds can form a cycle for a moment.
        isRunning(source) && areConnected(node, source)
          && !sequence(first: source, next: machines.feedSource).prefix(all.count).contains(node)
      }.map(clock.virtual)
    }.min()
  }

  private func isRunning(_ node: NodeID) -> Bool { machines[node.slot].status == .running }

  private func areConnected(_ one: NodeID, _ other: NodeID) -> Bool {
    guard let network else { return true }
    let (here, there) = (machines[one.slot].endpoint, machines[other.slot].endpoint)
    return !network.isBlocked(from: here, to: there) && !network.isBlocked(from: there, to: here)
  }
}
