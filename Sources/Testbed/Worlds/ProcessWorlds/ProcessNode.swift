import Raft
import RaftBase
import RaftCloud
import RaftExperiment
import RaftExperimentEngine
import RaftNetworkModel
import RaftTraces
import RaftWire

/// A node of a run of real processes.
struct ProcessNode {
  let id: NodeID
  /// The group that it belongs to, or that a node of the fleet serves.
  let group: GroupID
  let name: String
  let site: SiteID
  let role: StartRole
  var address: NetworkAddress
  /// Also `starting` before its process is first started.
  var status = ProcessStatus.starting
  var child: (any HostedProcess)?
  /// Nil unless the driver has stopped it gracefully, and it does not listen again yet.
  var shutdown: Shutdown?
  /// How many times its process was started.
  var lives: UInt64 = 0
  /// Whether its current process has caught up.
  var hasCaughtUp = false
  /// As of its last sample.
  var leaseHolders: [NodeID] = []
  var relayRoutes: [NodeID: NodeID] = [:]
  var stateBytes: Int?
  /// Whether the driver sent it an interruption notice.
  var isLeaving = false
  /// Whether its machine's real provider sent a revocation notice.
  var isRevoked = false
  /// Why its last start failed; nil if it succeeded.
  var failure: String?
  /// Nil unless the driver has set one.
  var priority: UInt8?
  /// Whether a member's instance is about to be revoked.
  var hasNotice = false
  let type: InstanceTypeName

  enum Shutdown: Equatable {
    case inProgress(restarts: Bool)
    case done
  }

  /// A node that is not started yet.
  init(
    id: NodeID, group: GroupID = .first, name: String, site: SiteID, role: StartRole, address: NetworkAddress,
    type: InstanceTypeName
  ) {
    (self.id, self.group, self.name, self.site, self.role) = (id, group, name, site, role)
    self.address = address
    self.type = type
  }

  /// Whether its process was ever started. If so, a member has a data directory, and must not rejoin after losing it.
  var wasStarted: Bool { lives > 0 }

  /// Nil unless its process runs on this machine.
  var processID: Int32? { (child as? PipedProcess)?.processID }

  /// The file with its standard error.
  var logName: String { "node-\(id.rawValue).log" }
}
