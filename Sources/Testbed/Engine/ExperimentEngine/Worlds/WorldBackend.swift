import Raft
import RaftBase
import RaftExperiment
import RaftNetworkModel
import RaftPolicies
import RaftRecords
import RaftTraces
import RaftVerification

/// The nodes, clients and network that a spec runs on: simulated machines or real processes.
///
/// A backend executes operations and reports what happened. ``ExperimentRun`` makes all decisions: it owns the schedule,
/// faults, fleet, policy and bill.
package protocol WorldBackend: AnyObject {
  // MARK: Running

  var recording: RunRecording { get }
  /// The run's clock, which all instants of this protocol use.
  var now: Instant { get }
  var progress: WorldProgress { get }
  /// Starts the initial members, and calls `launchFleet`. Unless the spec asks for a cold start, it returns, and the clock starts,
  /// only when the groups have leaders and the fleet serves, or the lead-in is over.
  func start(isInterrupted: () -> Bool, progress: (RunProgress) -> Void, launchFleet: () throws -> Void) throws
  /// Before the clock starts: waits until every request for a machine has an outcome.
  func awaitMachines(unless isInterrupted: () -> Bool) throws
  /// Advances time to `limit` at most. A world that fast-forwards asks `nextCut` when the engine will next change
  /// anything, and may then skip past `limit`, but not past that cut.
  func advance(to limit: Instant, nextCut: CutFinder) throws
  /// Records the operations that ended up to `limit`, and returns the events that the engine has not seen.
  func collect(through limit: Instant) throws -> [WorldEvent]
  /// Writes a row of traffic for each node if a window has ended.
  func sampleTraffic()
  /// Abandons operations in flight and stops all nodes; returns when the run ended.
  func stop(isComplete: Bool) throws -> Instant
  /// The result of the correctness checks, and the world's caveats.
  func check() throws -> (report: CheckReport, remarks: [Remark])

  // MARK: State

  /// The groups in ID order, with the newest confirmed configuration of each.
  var groups: [(id: GroupID, configuration: Configuration)] { get }
  func state(of group: GroupID) -> GroupState
  func state(of node: NodeID) -> NodeState
  /// Whether one of these members has every acknowledged write, or can get the rest from a witness among them; nil if unknown.
  func holdEveryWrite(_ members: [NodeID], of group: GroupID) -> Bool?
  /// Excludes the extrapolation for skipped time.
  func counters(of node: NodeID) -> MachineCounters
  /// How many bytes the nodes of one site have sent to another.
  func bytes(from: SiteID, to: SiteID) -> UInt64
  /// How many of the bytes within a site went from a node in one zone to a node in another.
  func crossZoneBytes(at site: SiteID) -> UInt64
  /// By the current link delays, without jitter and queueing.
  func roundTrip(between one: SiteID, and other: SiteID) -> TimeSpan
  /// The nodes, alive or not, whose read leases a leader waits for. Real processes report them at the end of each epoch.
  func leaseHolders(of leader: NodeID) -> [NodeID]
  /// The members that a leader reaches through a relay, with that relay. Real processes report them with each window.
  func relayRoutes(of leader: NodeID) -> [NodeID: NodeID]

  // MARK: Operations

  /// The sites whose replicas, present and future, request read leases; nil for all.
  var leaseSites: Set<SiteID>? { get set }
  var membershipLimits: MembershipLimits { get }
  /// Nil where every instance can start its node as soon as it has booted.
  var machines: (any MachineSupply)? { get }
  /// Starts a node with an empty disk.
  func launch(_ request: NodeRequest) throws(RunError) -> NodeID
  func perform(_ operation: NodeOperation, on node: NodeID)
  /// The reply, if any, arrives as an event.
  func send(_ command: LeaderCommand, to leader: NodeID)
  /// Asks the members of a group for their status. Exactly one ``WorldEvent/groupViewed(_:_:)`` follows.
  func requestView(of group: GroupID)
  /// Asks only a group's leader for its status, for monitoring: this does not end a steady state. `completion` is called
  /// once, immediately or later, with nil if no leader replied.
  func probeLeader(of group: GroupID, completion: @escaping (LeaderProbe?) -> Void)
  /// The entries that a member will lack at a moment because of time that a sampled run skips. Its leader knows that it has
  /// those up to `match`.
  func skippedEntries(missedBy member: NodeID, match: LogIndex, until moment: Instant) -> Int
  /// Adds a group whose voters are placed like those of the first, and starts to move keys to it.
  func addGroup(on type: InstanceTypeName, ledFrom home: SiteID, by decidedBy: String, reason: String)
    throws(RunError) -> GroupID
  /// Starts to move a group's keys to the other groups.
  func removeGroup(_ group: GroupID) throws(RunError)
  func begin(_ partition: Partition) throws(NetworkError) -> PartitionID
  func beginLinkFault(_ changes: [LinkChange]) throws(NetworkError) -> LinkFaultID
  func perform(_ operation: NetworkOperation)
}

extension WorldBackend {
  package var membershipLimits: MembershipLimits { MembershipLimits() }
  package var machines: (any MachineSupply)? { nil }
  package func skippedEntries(missedBy member: NodeID, match: LogIndex, until moment: Instant) -> Int { 0 }
  package func holdEveryWrite(_ members: [NodeID], of group: GroupID) -> Bool? { nil }
  package func awaitMachines(unless isInterrupted: () -> Bool) {}
}

/// What the system under test cannot do, although eraft's nodes can.
package struct MembershipLimits {
  /// The voters that must be up for a new member to be accepted.
  package enum Addition {
    case commitQuorum
    /// A majority of the voters and the new member, which counts as down.
    case largerMajority
    case allVoters
  }

  package var unsupported: Set<Action.Kind> = []
  package var additionNeeds = Addition.commitQuorum

  package init() {}

  /// Whether the members that are down have to be removed before one can be added.
  func removalComesFirst(voters: Int, down: Int) -> Bool {
    switch additionNeeds {
    case .commitQuorum: false
    case .largerMajority: down > 0 && 2 * (voters - down) <= voters + 1
    case .allVoters: true
    }
  }
}

/// Returns when the engine next changes the system, at most the end of the range; nil if no time may be skipped yet.
package typealias CutFinder = (_ worthSkippingTo: ClosedRange<Instant>) throws -> Instant?

/// How far a world has run.
package struct WorldProgress {
  /// All operations that ended up to this instant can be collected. Reports of real processes arrive with a delay.
  package var known: Instant
  /// Whether clients still wait for replies.
  package var hasOperationsInFlight: Bool
  /// Whether an invariant was violated or an adapter failed, after which nothing happens.
  package var isHalted: Bool
  /// Whether a steady window is being measured, whose skip is still to come.
  package var isSkipPending = false
  /// Identifies the steady state of a sampled run; nil during a transient.
  package var steadyState: Int?
  package var events: UInt64

  package init(known: Instant, hasOperationsInFlight: Bool, isHalted: Bool = false, events: UInt64) {
    self.known = known
    self.hasOperationsInFlight = hasOperationsInFlight
    self.isHalted = isHalted
    self.events = events
  }
}

/// What a world knows of a group.
package struct GroupState {
  package var leader: NodeID?
  /// Whether a configuration change is in flight.
  package var isChangePending: Bool

  package init(leader: NodeID?, isChangePending: Bool) {
    self.leader = leader
    self.isChangePending = isChangePending
  }
}

/// What a leader reports of its group.
package struct LeaderProbe {
  package var view: GroupView
  /// The size of a snapshot.
  package var stateBytes: Int

  package init(view: GroupView, stateBytes: Int) {
    self.view = view
    self.stateBytes = stateBytes
  }
}

/// What a world knows of a node.
package struct NodeState {
  package var site: SiteID
  package var endpoint: EndpointID
  package var status: ProcessStatus
  /// Why its last start failed.
  package var failure: String?
  /// Whether its start found its disk unreadable or damaged.
  package var hasLostDisk = false

  package init(site: SiteID, endpoint: EndpointID, status: ProcessStatus, failure: String?) {
    self.site = site
    self.endpoint = endpoint
    self.status = status
    self.failure = failure
  }
}
