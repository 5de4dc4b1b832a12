import Raft
import RaftBase
import RaftKeyValue
import RaftVerification

/// Read leases of simulated replicas.
extension Simulation {
  /// How many reads the processes that are up have served under a read lease.
  package var leasedReadCount: Int {
    (memberIDs + fleet).reduce(0) {
      $0 + (machines[$1.slot].isUp ? machines[$1.slot].process.leasedReads.served : 0)
    }
  }

  package func leaseHolders(of leader: NodeID) -> [NodeID] {
    machines[leader.slot].process.server.node.leaseHolders.filter { exists($0) }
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

  /// Checks every lease that is valid by its holder's clock against every member.
  @inline(never)
  mutating func checkReadLeases(of group: GroupID) {
    for member in members(of: group) { checkReadLease(of: member.slot) }
    guard group == .first else { return }
    for offset in 0..<fleetCount { checkReadLease(of: Simulation.firstFleetNode.slot + offset) }
  }

  private mutating func checkReadLease(of slot: Int) {
    guard violation == nil, machines[slot].isUp,
      let lease = machines[slot].process.readLease(at: machines[slot].clock.local(now))
    else { return }
    for member in members(of: machines[slot].group) where machines[member.slot].isUp {
      let process = machines[member.slot].process
      let end = member == lease.grantor ? process.server.readLeaseEnd(of: lease.holder, lease.incarnation) : nil
      let isCounted = end.map { $0 > machines[member.slot].clock.local(now) } ?? false
      if let found = process.server.withNode({ ReadLeaseSafety.check(lease, against: $0, isCounted: isCounted) }) {
        return halt(InvariantBreach(found, at: now))
      }
    }
  }
}
