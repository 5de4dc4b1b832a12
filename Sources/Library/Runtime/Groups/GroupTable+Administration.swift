import Raft
import RaftReplica
import RaftWire

extension GroupTable {
  /// Executes a control command that concerns one group, or starts to.
  func answer(_ order: AdminOrder, in group: GroupID, at now: Instant) -> AdminAnswer {
    guard servers.hosts(group) else { return .refused(.notAllowed("the node has no group \(group)")) }
    if case .status = order { return .status(host.memberStatus(servers.server(of: group).pointee)) }
    host.scheduleTurn()
    return servers.administer(group, at: now) { GroupTable.execute(order, on: &$0, at: now) }
  }

  private static func execute(_ order: AdminOrder, on server: inout Server, at now: Instant) -> AdminAnswer {
    switch order {
    case .change(let change):
      do throws(ConfigurationRefusal) {
        return .proposed(try server.propose(change))
      } catch {
        return .refused(.configuration(error))
      }
    case .transferLeadership(let target):
      do throws(TransferRefusal) {
        try server.transferLeadership(to: target, at: now)
        return .done
      } catch {
        return .refused(.transfer(error))
      }
    case .campaign:
      server.campaign(at: now)
      return .done
    case .takeSnapshot: return server.takeSnapshot() ? .done : .refused(.busy)
    default: return .refused(.notAllowed("the order concerns the node, not one of its groups"))
    }
  }
}
