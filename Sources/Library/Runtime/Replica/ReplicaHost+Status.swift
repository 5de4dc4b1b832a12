import Raft
import RaftNodeConfig
import RaftReplica
import RaftSystem
import RaftWire

/// The node's status, for administrators and for the status page.
extension ReplicaHost {
  /// The node's status now.
  package var status: NodeStatus {
    switch process {
    case .member(let server): memberStatus(server.pointee)
    case .secretary(let server): secretaryStatus(server.pointee)
    case .observer(let server): observerStatus(server.pointee)
    }
  }

  package var isReady: Bool { process.isReady }

  package var readLease: (isHeld: Bool, reads: LeasedReadCounts) {
    (process.readLease(at: MonotonicClock.now) != nil, process.leasedReads)
  }

  /// The status of a group's server.
  func memberStatus(_ server: ReplicaServer<State>) -> NodeStatus {
    var status = NodeStatus(node: host.introduction, part: .member(server.node.role))
    status.term = server.node.term
    status.leader = server.node.leader
    status.firstIndex = server.node.firstIndex
    status.lastIndex = server.node.lastPosition.index
    status.commitIndex = server.node.commitIndex
    status.appliedIndex = server.node.appliedIndex
    status.snapshotIndex = server.node.snapshot.last.index
    status.configuration = server.node.reportedConfiguration
    status.isRetiring = host.isLeaving
    status.isRemoved = host.isRemoved
    (status.priority, status.successors) = (server.node.priority, server.node.successors)
    status.fault = server.node.fault.map { "\($0)" }
    status.diskTrouble = host.storage.diskTrouble ?? (server.node.isProvisional ? host.storage.copyTrouble : nil)
    status.isWitnessFull = server.node.isWitnessFull
    status.lastOnAllFullVoters = server.node.lastOnAllFullVoters
    if server.node.hasWitnessGap, status.diskTrouble == nil {
      status.diskTrouble =
        "this witness no longer has the entries that a full voter lacks, so only one disk has them: "
        + "restart or replace the one that is behind"
    }
    if server.node.role == .leader {
      status.members = server.node.configuration.members.map { member in
        guard let progress = server.node.memberProgress(of: member) else {
          let match = server.node.durableIndex
          return NodeStatus.Member(node: member, match: match, next: match.next, isActive: true)
        }
        let sending: NodeStatus.Sending =
          switch progress.replication {
          case .probing: .probing
          case .replicating: .replicating
          case .snapshot(let last, let received):
            .snapshot(received: UInt64(received), of: UInt64(server.snapshotSize(at: last) ?? 0))
          }
        var seen = NodeStatus.Member(
          node: member, match: progress.match, next: progress.next, isActive: wasHeard(member), sending: sending)
        seen.silence = server.node.silence(of: member)
        return seen
      }
      status.fleet = server.node.fleetAtWork.map { worker in
        NodeStatus.FleetNode(
          node: worker.node, role: .secretary, serves: UInt16(clamping: worker.targets), isRetiring: worker.isRetiring)
      }
    }
    return status
  }

  /// Whether anything was received from a node within an election timeout, or within the keepalive interval.
  private func wasHeard(_ node: NodeID) -> Bool {
    guard let connection = host.peers[node]?.connection else { return false }
    let bound = max(
      host.configuration.group.raft.electionTimeout.lowerBound, PeerNetwork.quiet + PeerNetwork.careInterval)
    return MonotonicClock.now - connection.lastHeard <= bound
  }

  private func secretaryStatus(_ server: ReplicaSecretary<State>) -> NodeStatus {
    var status = NodeStatus(node: host.introduction, part: .secretary)
    status.term = server.node.seenTerm
    status.leader = server.node.leader
    status.lastIndex = server.node.held.end
    status.commitIndex = server.node.held.committed
    status.isRetiring = server.node.isRetiring
    return status
  }

  private func observerStatus(_ server: ReplicaObserver<State>) -> NodeStatus {
    var status = NodeStatus(node: host.introduction, part: .observer)
    status.term = server.node.term
    status.leader = server.node.leader
    status.lastIndex = server.node.last.index
    status.commitIndex = server.node.last.index
    status.appliedIndex = server.applied.index
    status.isRetiring = host.isLeaving
    return status
  }
}
