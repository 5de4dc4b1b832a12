import Raft
import RaftExperimentEngine
import RaftNetworkModel
import RaftRecords

/// Tracks the leader of a group of real processes from the nodes' reports and the driver's faults, in time order. It
/// applies the same rules as the simulation, from outside.
struct LeadershipMonitor {
  private var tracker = LeadershipTracker()
  private var roles: [Role] = []
  private var terms: [Term] = []
  private var isRunning: [Bool] = []
  private var configuration: Configuration
  private var configurationIndex = LogIndex.zero
  private var network: Network
  /// A node's network endpoint.
  private let endpoint: (NodeID) -> EndpointID
  /// The first two leaders seen in the same term; nil unless that has happened.
  private(set) var twoLeaders: (term: Term, first: NodeID, second: NodeID)?
  private var leaders: [Term: NodeID] = [:]

  init(_ configuration: Configuration, network: Network, endpoint: @escaping (NodeID) -> EndpointID) {
    self.configuration = configuration
    self.network = network
    self.endpoint = endpoint
  }

  /// Grows the per-node tables to include a node.
  private mutating func know(_ node: NodeID) {
    while roles.count <= node.slot {
      roles.append(.follower)
      terms.append(.zero)
      isRunning.append(false)
    }
  }

  /// A node's role changed.
  mutating func role(_ role: Role, of node: NodeID, term: Term, at now: Instant) -> [LeadershipChange] {
    know(node)
    (roles[node.slot], terms[node.slot]) = (role, term)
    if role == .leader {
      if let other = leaders[term], other != node { twoLeaders = twoLeaders ?? (term, other, node) }
      leaders[term] = node
      return tracker.elected(node, term, at: now)
    }
    let cause = configuration.isVoter(node) ? tracker.causeOfStepDown(in: term) : LeaderLoss.removal
    return one(tracker.lost(node, cause: cause, at: now))
  }

  /// A node campaigns.
  mutating func campaign(_ campaign: Campaign, term: Term) {
    if campaign == .transfer { tracker.campaignsAsTold(in: term) }
  }

  /// A configuration took effect at a node.
  mutating func took(_ new: Configuration, at index: LogIndex) {
    guard index > configurationIndex else { return }
    (configuration, configurationIndex) = (new, index)
  }

  /// Records that a node's process started, stopped or was paused.
  mutating func set(_ node: NodeID, running: Bool, cause: LeaderLoss, at now: Instant) -> [LeadershipChange] {
    know(node)
    isRunning[node.slot] = running
    if cause.endsProcess {
      roles[node.slot] = .follower
      let lost = one(tracker.lost(node, cause: cause, at: now))
      return lost + review(after: cause, at: now)
    }
    if !running { return one(tracker.lost(node, cause: cause, at: now)) + review(after: cause, at: now) }
    return review(after: cause, at: now)
  }

  /// Records a change of the network.
  mutating func set(_ network: Network, at now: Instant) -> [LeadershipChange] {
    self.network = network
    return review(after: .partition, at: now)
  }

  /// Rechecks whether the leader reaches a quorum.
  private mutating func review(after cause: LeaderLoss, at now: Instant) -> [LeadershipChange] {
    guard let leader = tracker.leader, isRunning[leader.slot], roles[leader.slot] == .leader,
      terms[leader.slot] == tracker.term
    else { return [] }
    return one(
      reachesQuorum(leader)
        ? tracker.resumed(leader, at: now) : tracker.lost(leader, cause: cause, at: now))
  }

  private func reachesQuorum(_ node: NodeID) -> Bool {
    configuration.hasQuorum(.commit) { voter in
      voter == node
        || (voter.slot < isRunning.count && isRunning[voter.slot] && !isCut(from: node, to: voter)
          && !isCut(from: voter, to: node))
    }
  }

  /// A node that was added after the last network change is not partitioned.
  private func isCut(from: NodeID, to: NodeID) -> Bool {
    let (from, to) = (endpoint(from), endpoint(to))
    return max(from, to).slot < network.sites.count && network.isBlocked(from: from, to: to)
  }

  private func one(_ change: LeadershipChange?) -> [LeadershipChange] { change.map { [$0] } ?? [] }
}
