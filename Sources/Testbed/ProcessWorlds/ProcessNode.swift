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
  let address: NetworkAddress
  /// Starting, also, until its process is started for the first time.
  var status = ProcessStatus.starting
  var child: PipedProcess?
  /// How often its process was started.
  var lives: UInt64 = 0
  /// Whether its current process has caught up.
  var hasCaughtUp = false
  /// As of its last sample.
  var leaseHolders: [NodeID] = []
  /// Whether it was told that it goes.
  var isLeaving = false
  /// Whether its machine's provider said so.
  var isRevoked = false
  /// Why it could not be started the last time; nil when it could.
  var failure: String?
  let type: InstanceTypeName

  /// A node that is not started yet.
  init(
    id: NodeID, group: GroupID = .first, name: String, site: SiteID, role: StartRole, address: NetworkAddress,
    type: InstanceTypeName
  ) {
    (self.id, self.group, self.name, self.site, self.role) = (id, group, name, site, role)
    self.address = address
    self.type = type
  }

  /// Whether its process was ever started, and a member's directory set up: one that lost it must not come back.
  var wasStarted: Bool { lives > 0 }
}
