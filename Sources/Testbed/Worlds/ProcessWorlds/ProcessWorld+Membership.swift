import Raft
import RaftBase
import RaftExperiment
import RaftExperimentEngine
import RaftNetworkModel
import RaftRuntime
import RaftTraces
import RaftWire

/// Starts new nodes, and changes a real group's membership with admin commands to its leader.
extension ProcessWorld {
  func send(_ command: LeaderCommand, to leader: NodeID) {
    switch command {
    case .transferLeadership(let node, let effect):
      ask(.transferLeadership(to: node), of: leader.slot) { world, answer in
        switch answer {
        case .success(.refused(let refusal)): world.events.append(.transferRejected(effect, reason: "\(refusal)"))
        case .failure(let error): world.events.append(.transferRejected(effect, reason: "\(error)"))
        case .success: break
        }
      }
    case .propose(let change, _): ask(.change(change), of: leader.slot)
    }
  }

  /// The view is reported when the leader replies, with the others' recent statuses, so that a hung member cannot delay
  /// it.
  func requestView(of group: GroupID) {
    guard let leader = memberGroups[group.place].leader, nodes[leader.slot].status == .running else {
      return events.append(.groupViewed(group, nil))
    }
    for node in nodes where node.group == group && node.role.isMember && node.status == .running && node.id != leader {
      ask(.status, of: node.id.slot) { world, answer in
        guard case .success(.status(let status)) = answer else { return }
        world.memberGroups[group.place].statuses[status.node.node] = (status, world.now)
      }
    }
    ask(.status, of: leader.slot) { world, answer in
      guard case .success(.status(let status)) = answer else { return world.events.append(.groupViewed(group, nil)) }
      let recent = world.memberGroups[group.place].statuses.filter { node, last in
        world.nodes[node.slot].status == .running && world.now - last.at <= .seconds(2)
      }
      world.events.append(.groupViewed(group, GroupView(leader: status, others: recent.values.map(\.status))))
    }
  }

  func launch(_ request: NodeRequest) throws(RunError) -> NodeID {
    let role: StartRole = request.role == .secretary ? .secretary : request.role == .observer ? .observer : .learner
    // Members that the spec names have their addresses from the start.
    let planned = nodes.first { $0.name == request.name && !$0.wasStarted }?.id
    let name = request.name ?? nextName(at: request.site)
    guard let id = planned ?? addNode(name, at: request.site, role, on: request.type, in: request.group) else {
      throw RunError("no machine could be added")
    }
    try startNewNode(id)
    return id
  }

  /// The name of the next member at a site.
  func nextName(at site: SiteID) -> String {
    "\(plan.spec.sites[site.slot]).\(nodes.count { $0.role.isMember && $0.site == site })"
  }

  /// Adds a node that the spec does not name; nil, and a failure of the run, when it cannot be placed.
  func addNode(
    _ name: String, at site: SiteID, _ role: StartRole, on type: InstanceTypeName, in group: GroupID = .first
  ) -> NodeID? {
    let id = NodeID(UInt32(nodes.count))
    do {
      let place = NewEndpoint(
        end: .node(id), name: name, site: site, siteName: plan.spec.sites[site.slot], guest: HostMachine.Guest(role),
        endpoint: try network.addEndpoint(at: site), egress: plan.machine(of: type).egress)
      nodes.append(
        ProcessNode(
          id: id, group: group, name: name, site: site, role: role, address: try testbed.allocateAddress(place),
          type: type))
      merger.registerNode(in: group)
    } catch {
      failures.append("\(name): \(error)")
      return nil
    }
    traces.recorder.names.add(id, name: name, site: site)
    return id
  }

  /// Starts a node for the first time.
  func startNewNode(_ node: NodeID) throws(RunError) {
    do { try start(node, waits: origin == nil) } catch {
      failures.append("\(nodes[node.slot].name): \(error)")
      throw RunError("\(error)")
    }
  }

  /// A node has applied a configuration.
  func configurationApplied(_ configuration: Configuration, at index: LogIndex, by node: NodeID) {
    let group = nodes[node.slot].group
    for entry in memberGroups[group.place].confirmations.record(configuration, at: index, appliedBy: node) {
      let new = entry.configuration
      let removed = memberGroups[group.place].configuration.members.filter { !new.members.contains($0) }
      memberGroups[group.place].configuration = new
      tellServers(of: group)
      events.append(.configurationConfirmed(new, in: group, removed: removed, at: now))
    }
  }
}
