import Raft
import RaftReplica
import RaftWire

extension ReplicaHost {
  /// Executes a control command that concerns one group, or starts to.
  package func execute(_ order: AdminOperation, in group: GroupID, at now: Instant) -> AdminResponse {
    if case .setPriority = order, groups != nil {
      return .refused(.notAllowed("a node with several groups has no priority: it would lead them all"))
    }
    if case .change(let change, _) = order, change.isExtended, groups != nil {
      return .refused(.notAllowed("a node with several groups supports no witnesses or commit quorum"))
    }
    if group == .first {
      guard case .member(let server) = process else { return .refused(.notInRole(host.introduction.role)) }
      return Self.execute(order, on: &server.pointee, at: now)
    }
    guard let groups, groups.servers.hosts(group) else {
      return .refused(.notAllowed("the node has no group \(group)"))
    }
    if case .status = order { return .status(memberStatus(groups.servers.server(of: group).pointee)) }
    host.turns.schedule()
    return groups.servers.administer(group, at: now) { Self.execute(order, on: &$0, at: now) }
  }

  package func beginHandoff(isStopping: Bool, at now: Instant) {
    process.leaveCommitPath()
    switch process {
    case .secretary(let server): server.pointee.retire(at: now)
    case .observer(let server): server.pointee.retire()
    case .member(let server):
      if isStopping {
        server.pointee.prepareToStop(at: now) { host.peers[$0]?.isUp == true }
        groups?.servers.prepareToStop(at: now)
      } else {
        server.pointee.prepareToLeave(at: now)
        groups?.servers.prepareToLeave(at: now)
      }
    }
  }

  private static func execute(_ order: AdminOperation, on server: inout ReplicaServer<State>, at now: Instant)
    -> AdminResponse
  {
    switch order {
    case .change(let change, let expected):
      // The core rejects a change while another is unapplied, so one that passes both checks applies to exactly `expected`.
      if let expected, server.node.role == .leader, server.node.configuration != expected { return .refused(.busy) }
      do throws(ConfigurationRefusal) {
        return .proposed(try server.propose(change))
      } catch {
        return .refused(.configuration(error))
      }
    case .transferLeadership(let target, let isRetiring):
      do throws(TransferRefusal) {
        try server.transferLeadership(to: target, isRetiring: isRetiring, at: now)
        return .done
      } catch {
        return .refused(.transfer(error))
      }
    case .campaign:
      server.campaign(at: now)
      return .done
    case .setPriority(let priority):
      server.setPriority(priority)
      return .done
    case .takeSnapshot: return server.takeSnapshot() ? .done : .refused(.busy)
    default: return .refused(.notAllowed("the command applies to the node, not to one of its groups"))
    }
  }
}
