import Raft
import RaftBase
import RaftCloud
import RaftPolicies
import RaftTraces

/// An instance that was requested for a node.
struct FleetInstance {
  let id: InstanceID
  let requestedRole: NodeRole
  let group: GroupID
  let pool: MarketID
  let purchase: Purchase
  /// The origin of the request, or of the dismissal once there is one.
  var origin: Origin
  /// The name of its node. A fault that adds a member chooses it in advance.
  var name: String?
  /// What the spec sets for its member, with a priority that a policy may have changed.
  var overrides = MemberOverrides()
  /// What it is to repeat of a real run.
  var recorded = RecordedLife()
  var lifeCycle = InstanceLifeCycle()
  /// Whether it is in the initial fleet of a ready start. Like the initial members, it shows nothing of how long a new node takes.
  var skipsStartUp = false
  /// How long the revocation that a fault has announced stops it; nil if the spot terms decide.
  var plannedStop: TimeSpan?

  var site: SiteID { pool.site }
  var placement: Placement { Placement(pool, purchase) }
  var node: NodeID? { lifeCycle.node }
  var isMember: Bool { requestedRole == .voter || requestedRole == .learner }
  var holdsState: Bool { requestedRole != .secretary && !overrides.isWitness }
  var isStopped: Bool { lifeCycle.stoppedAt != nil }
  /// Whether it may be dismissed to meet the budget.
  var isExpendable: Bool { !isMember || intendedRole == .learner && purchase == .spot }
  /// The role that it has, or is about to get.
  var intendedRole: NodeRole { lifeCycle.role ?? requestedRole }
  /// A new voter is a learner until it has joined.
  var role: NodeRole { lifeCycle.role ?? (isMember ? .learner : requestedRole) }

  var billedRole: NodeRole { overrides.isWitness ? .witness : role }

  /// How policies refer to it. Until it has a node, that is a number beyond all node IDs.
  var observedID: NodeID { node ?? NodeID(NodeID.largest.rawValue + 1 + id.rawValue) }
}
