import Raft
import RaftBase
import RaftKeyValue
import RaftVerification

/// Read leases of simulated replicas.
extension Simulation {
  /// How many reads the processes that are up have served under a read lease.
  package var leasedReadCount: Int {
    (memberIDs + fleet).reduce(0) {
      $0 + (machines[$1.slot].isUp ? machines[$1.slot].process.readLease?.reads ?? 0 : 0)
    }
  }

  /// Tells a member that its machine is about to go.
  package mutating func releaseReadLease(of member: NodeID) {
    guard machines[member.slot].isUp else { return }
    machines[member.slot].process.releaseReadLease()
    if machines[member.slot].status == .running { endTurn(member.slot) }
  }

  func raftSettings(at site: SiteID) -> Settings {
    var settings = setup.raft
    if setup.readLeaseSites?.contains(site) == false { settings.readLeases?.isHolder = false }
    return settings
  }

  /// Checks every lease that is valid by its holder's clock against every leader.
  @inline(never)
  mutating func checkReadLeases(of group: GroupID) {
    guard violation == nil else { return }
    for member in members(of: group) where machines[member.slot].isUp {
      let (process, local) = (machines[member.slot].process, machines[member.slot].clock.local(now))
      let (role, term, commit) = process.server.withNode { ($0.pointee.role, $0.pointee.term, $0.pointee.commitIndex) }
      guard role == .leader else { continue }
      for node in replicas(of: group) where machines[node.slot].isUp {
        guard let lease = machines[node.slot].process.readLease?.holder,
          lease.isValid(at: machines[node.slot].clock.local(now))
        else { continue }
        let isCounted = process.server.readLeaseEnd(of: node, lease.incarnation).map { $0 > local } ?? false
        if let found = ReadLeaseSafety.check(
          lease, of: node, leader: member, in: term, commit: commit, isCounted: isCounted)
        {
          return halt(InvariantBreach(found, at: now))
        }
      }
    }
  }
}
