import Raft
import RaftBase
import RaftKeyValue

/// Read leases of simulated replicas.
extension Simulation {
  /// How many reads the processes that are up have served under a read lease.
  package var leasedReadCount: Int {
    (memberIDs + fleet).reduce(0) {
      $0 + (machines[$1.slot].isUp ? machines[$1.slot].process.leasedReads.served : 0)
    }
  }

  package func leaseHolders(of leader: NodeID) -> [NodeID] {
    machines[leader.slot].process.server.node.leaseHolders.filter { machines.contains($0) }
  }

  /// A replica that is no longer a holder releases its lease at its next turn, which a renewal or a read causes.
  package mutating func setLeaseSites(_ sites: Set<SiteID>?) {
    leaseSites = sites
    for node in memberIDs + fleet where machines[node.slot].isUp {
      machines[node.slot].process.setLeaseHolder(sites?.contains(site(of: node)) ?? true)
    }
  }

  func raftSettings(at site: SiteID) -> Settings {
    var settings = setup.raft
    if leaseSites?.contains(site) == false { settings.readLeases?.isHolder = false }
    return settings
  }
}
