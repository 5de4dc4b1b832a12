import Foundation
import Raft
import RaftNetworkModel
import RaftNodeConfig
import RaftReplica
import RaftWire

/// What administrators and drivers ask of a node.
extension NodeHost {
  /// Carries an order out, or begins to.
  func answer(_ order: AdminOrder, at now: Instant) -> AdminAnswer {
    defer { scheduleTurn() }
    switch order {
    case .status:
      var status = status
      status.addresses = possibleAddresses
      return .status(status)
    case .change(let change): return propose(change)
    case .transferLeadership(let target): return transfer(to: target, at: now)
    case .campaign:
      guard case .member = process else { return .refused(.notInRole(introduction.role)) }
      process.server.campaign(at: now)
      return .done
    case .takeSnapshot:
      guard case .member = process else { return .refused(.notInRole(introduction.role)) }
      return process.server.takeSnapshot() ? .done : .refused(.busy)
    case .introduce(let nodes):
      learn(nodes)
      return .done
    case .retire:
      guard !introduction.role.isMember else { return .refused(.notInRole(introduction.role)) }
      leave(.administrator, at: now)
      return .done
    case .interrupt(let notice):
      leave(.order(notice), at: now)
      return .done
    case .setLink(let update): return apply(update, at: now)
    case .stop:
      onStopAsked()
      return .done
    case .copyState: return .refused(.notAllowed("a copy of the state belongs to a connection"))
    }
  }

  /// The same for any of the node's groups.
  func answer(_ order: AdminOrder, in group: GroupID, at now: Instant) -> AdminAnswer {
    guard group != .first else { return answer(order, at: now) }
    return groups?.answer(order, in: group, at: now) ?? .refused(.notAllowed("the node has no group \(group)"))
  }

  private func propose(_ change: ConfigurationChange) -> AdminAnswer {
    guard case .member = process else { return .refused(.notInRole(introduction.role)) }
    do {
      return .proposed(try process.server.propose(change))
    } catch {
      return .refused(.configuration(error))
    }
  }

  private func transfer(to target: NodeID, at now: Instant) -> AdminAnswer {
    guard case .member = process else { return .refused(.notInRole(introduction.role)) }
    do {
      try process.server.transferLeadership(to: target, at: now)
      return .done
    } catch {
      return .refused(.transfer(error))
    }
  }

  private func apply(_ update: LinkUpdate, at now: Instant) -> AdminAnswer {
    guard update.peer <= NodeID.largest else {
      return .refused(.notAllowed("node \(update.peer.rawValue) is beyond the largest, \(NodeID.largest.rawValue)"))
    }
    guard linkTable != nil else {
      return .refused(.notAllowed("the node's links have no model: its configuration has no `links`"))
    }
    do throws(NetworkError) {
      try shaper!.set(update, at: now)
      return .done
    } catch {
      return .refused(.notAllowed("\(error)"))
    }
  }

  // MARK: Leaving

  /// Takes the news that the machine is to go: a secretary hands its work over (rule R7), an observer takes no further
  /// requests, so that its clients go elsewhere, and a member leads only while no voter that stays can.
  func leave(_ notice: InterruptionNoticeSource, at now: Instant) {
    guard !isLeaving else { return }
    isLeaving = true
    metrics.notices += 1
    note("the machine is to go, says \(notice)")
    if let timeLeft = notice.timeLeft(at: Date()) { reports?.note(.notice(timeLeft: timeLeft, at: now)) }
    switch process {
    case .secretary(let server): server.pointee.retire(at: now)
    case .observer: break
    case .member(let server):
      server.pointee.prepareToLeave(at: now)
      groups?.handLeadershipOver(at: now)
    }
    scheduleTurn()
  }

  /// Transfers leadership to the fittest voter that is connected, even to one that is leaving too: this node is about to stop.
  func handLeadershipOver(at now: Instant) {
    guard case .member(let server) = process,
      let best = server.pointee.node.fittestVoter(among: { peers[$0]?.isUp == true })
    else { return }
    do {
      try server.pointee.transferLeadership(to: best, at: now)
    } catch {
      note("leadership stays here: \(error)")
    }
  }
}
