import Raft
import RaftBase

/// The roles of the diskless nodes that policies hire and dismiss.
package enum FleetRole: String, Hashable, Sendable, CaseIterable {
  /// Offloads log replication from the leader.
  case secretary
  /// Offloads reads from the voters.
  case observer
}

/// One node on one instance, as it was in the last epoch.
package struct NodeObservation: Hashable, Sendable {
  package enum Role: String, Hashable, Sendable, CaseIterable {
    /// Votes, leads and follows.
    case voter
    /// Receives the log and does not vote.
    case learner
    /// A secretary of the fleet.
    case secretary
    /// An observer of the fleet.
    case observer
  }

  /// A node's lifecycle state.
  package enum State: String, Hashable, Sendable, CaseIterable {
    /// Its instance has been requested, and does not serve yet.
    case starting
    /// It serves.
    case running
    /// Its process is down; its instance and its disk are still there.
    case down
  }

  package var id: NodeID
  package var group: GroupID
  package var role: Role
  package var state: State
  /// The pool and market of its instance.
  package var placement: Placement
  /// The current price of its instance.
  package var price: HourlyRate
  /// The share of the epoch in which its CPU was busy, in 0 ... 1.
  package var cpuBusyRatio: Double
  /// The part of ``cpuBusyRatio`` that full batches would have saved.
  package var cpuSlackRatio = 0.0
  /// The share of the epoch in which its NIC was sending, in 0 ... 1.
  package var egressBusyRatio: Double
  /// The share of its bytes that were state transfers to new nodes.
  package var transferShare = 0.0
  /// Bytes sent per second.
  package var egressBytesPerSecond: Double
  /// Reads served per second.
  package var readsPerSecond: Double
  /// The mean duration of its durable writes; nil if it started none, and with real processes.
  package var diskSync: TimeSpan?
  /// The time since its instance was requested.
  package var age: TimeSpan
  /// When its instance will be revoked, if that has been announced.
  package var revokedAt: Instant?
  /// When its provider sent a rebalance recommendation: the instance is at risk, and a notice is likely to follow.
  package var rebalanceAt: Instant?
  /// The ID of its instance. Unlike ``id``, it does not change at boot and is never reused.
  package var instanceID: Int
  /// The reason of the action that requested it, which a policy can use as a tag.
  package var reason = ""
  /// Whether it runs and is still fetching the state, or waiting for its role.
  package var isCatchingUp = false
  /// How long it took from the request until it served; nil before that, and for the initial members.
  package var readyAfter: TimeSpan?
  /// Whether it was dismissed or removed, and is only draining.
  package var isDismissed = false
  /// Whether a fault of the spec has requested a successor for this learner, secretary or observer. It is dismissed too.
  package var isBeingReplaced = false
  /// The voter that it is about to replace.
  package var replaces: NodeID?
  /// Nil for the fleet, before a member has joined, and if the policy does not watch health.
  package var health: MemberHealth?
  /// Whether a revocation would stop its instance, and keep its disk.
  package var stopsOnRevocation = false
  /// When a revocation stopped its instance; nil once that has booted again. Its state is ``State/down`` meanwhile.
  package var stoppedAt: Instant?
  /// Whether it stays stopped until a policy starts it.
  package var needsStart = false
  /// What the spec sets for this member or its predecessor, with a priority that a policy may have changed.
  package var overrides = MemberOverrides()

  /// Creates an observation of a node that has done nothing yet.
  package init(
    id: NodeID, group: GroupID, role: Role, state: State, placement: Placement, price: HourlyRate,
    age: TimeSpan = .zero
  ) {
    self.id = id
    instanceID = Int(id.rawValue)
    self.group = group
    self.role = role
    self.state = state
    self.placement = placement
    self.price = price
    self.age = age
    cpuBusyRatio = 0
    egressBusyRatio = 0
    egressBytesPerSecond = 0
    readsPerSecond = 0
    revokedAt = nil
  }

  package var site: SiteID { placement.site }
  /// Whether its instance has received a notice or a rebalance recommendation, or the spec replaces it.
  package var isLeaving: Bool { revokedAt != nil || rebalanceAt != nil || isBeingReplaced }
  /// Whether it does the work of its role.
  package var isServing: Bool { state == .running && !isCatchingUp }
  /// Whether it can be counted on: neither its provider nor the policy is about to end it.
  package var isStaying: Bool { !isLeaving && !isDismissed }
  /// The busier of its CPU and its NIC, in 0 ... 1.
  package var busyRatio: Double { max(cpuBusyRatio, egressBusyRatio) }
  /// The share of its CPU's capacity in use. A server batches more as load grows, so it is busy long before it saturates.
  package var cpuUtilisation: Double { max(0, cpuBusyRatio - cpuSlackRatio) }
  /// The share of its NIC's capacity in use. State transfers fill what is spare, so they do not count.
  package var egressUtilisation: Double { egressBusyRatio * (1 - transferShare) }
  /// The share of its capacity in use, of CPU or NIC, in 0 ... 1.
  package var utilisation: Double { max(cpuUtilisation, egressUtilisation) }
  /// Its role in the fleet; nil for a member of the group.
  package var fleetRole: FleetRole? {
    switch role {
    case .voter, .learner: nil
    case .secretary: .secretary
    case .observer: .observer
    }
  }
}

/// A member as its leader sees it.
package struct MemberHealth: Hashable, Sendable {
  /// False once a leader with a quorum has not heard from it for the longest election timeout.
  package var isHealthy: Bool
  /// How many entries of the leader's log it has not made durable, with a bundle counted by its weight; nil without a leader.
  package var lag: Int?
  /// The time since a leader last heard from it; zero while it misses no heartbeat.
  package var lastContact: TimeSpan
  /// False if it is silent, or the group would take leadership from it again, as for a slow disk.
  package var isFitToLead: Bool

  package init(isHealthy: Bool, lag: Int?, lastContact: TimeSpan) {
    self.isHealthy = isHealthy
    isFitToLead = isHealthy
    self.lag = lag
    self.lastContact = lastContact
  }
}

/// One Raft group's configuration.
package struct GroupObservation: Hashable, Sendable {
  /// The group.
  package var id: GroupID
  /// The voters of its configuration, also those whose instances are gone.
  package var voters: [NodeID]
  /// Its leader, when one is known.
  package var leader: NodeID?
  /// Whether a configuration change or leadership transfer is in progress.
  package var isChangePending: Bool
  /// Nodes that were requested as voters and are still booting or catching up.
  package var joining: [NodeID] = []
  /// Members whose removal is in progress.
  package var removing: [NodeID] = []
  /// How many more voters may fail before the quorum is lost.
  package var failureTolerance = 0
  /// The size of the state that a new node fetches.
  package var stateBytes = 0
  /// The nodes whose read leases the leader waits for, also those whose instances are gone, and their sites.
  package var leaseHolders: [NodeID: SiteID] = [:]
  /// The members without a state machine, also those whose instances are gone.
  package var witnesses: [NodeID] = []
  package var commitQuorum = CommitQuorum.majority

  /// How many of its voters form a quorum.
  package func quorumSize(_ kind: Quorum.Kind) -> Int { commitQuorum.size(kind, of: voters.count) }

  package init(id: GroupID, voters: [NodeID], leader: NodeID?, isChangePending: Bool = false) {
    self.id = id
    self.voters = voters
    self.leader = leader
    self.isChangePending = isChangePending
  }
}

extension NodeObservation {
  /// Whether it has no capacity left, not even for another state transfer.
  var isSaturated: Bool { max(cpuUtilisation, egressBusyRatio) >= 0.95 }

  /// Node IDs are reused, so they only break ties.
  func isNewer(than other: NodeObservation) -> Bool { age != other.age ? age < other.age : id > other.id }
}
