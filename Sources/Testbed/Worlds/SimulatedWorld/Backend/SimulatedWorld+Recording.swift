import Raft
import RaftBase
import RaftExperiment
import RaftExperimentEngine
import RaftKeyValue
import RaftSimulation
import RaftTraces
import RaftVerification
import RaftWorkload

/// Feeds the simulation's observations to the traces and checkers.
extension SimulatedWorld {
  func collect(through limit: Instant) throws -> [WorldEvent] {
    defer { events.removeAll(keepingCapacity: true) }
    recordLeadershipChanges()
    for event in simulation.observations.events {
      guard case .configurationApplied(let configuration, let index) = event.event else { continue }
      let group = simulation.group(of: event.node)
      let confirmed = memberships[group.place].applied(
        configuration, at: index, by: event.node, time: event.at, into: traces)
      for (configuration, removed) in confirmed {
        tellClients(of: group, configuration.members)
        events.append(
          .configurationConfirmed(configuration, in: group, removed: removed, at: traces.clock.run(event.at)))
      }
    }
    for groupChange in simulation.observations.groupChanges { recordGroupChange(groupChange) }
    for ready in simulation.observations.ready {
      // An initial member is ready after its first turn, which a timer can begin before any message arrives.
      let wasUnlisted = unlistedMembers.remove(ready.node) != nil
      if wasUnlisted || ready.bytesReceived > 0, !simulation.isFleet(ready.node) {
        let group = simulation.group(of: ready.node)
        tellClients(of: group, simulation.configuration(of: group).members)
      }
      events.append(.ready(ready.node, at: traces.clock.run(ready.at), bytesReceived: ready.bytesReceived))
    }
    for observation in simulation.observations.applied {
      let group = simulation.group(of: observation.node).place
      while lastAudited.count <= group { lastAudited.append(.zero) }
      guard observation.command.index > lastAudited[group] else { continue }
      lastAudited[group] = observation.command.index
      audit.applied(
        client: observation.command.client, sequence: observation.command.sequence, at: observation.command.index)
    }
    try recordCommands()
    // Read the records in place, to avoid copying each one.
    var seen = Observations()
    swap(&seen, &simulation.observations)
    let router = simulation.router
    try seen.records.withUnsafeBufferPointer { records in
      for place in records.indices {
        let group = router.group(of: records[place].key).place
        try recording.record(records[place], group: group)
        fastForward?.record(records[place], group: group)
      }
    }
    let hasChanged = !events.isEmpty || !seen.leadership.isEmpty
    seen.removeAll()
    swap(&seen, &simulation.observations)
    if hasChanged { disturb(.planned) }
    return events
  }

  /// Records the completed commands, which need no ordering relative to other records.
  func recordCommands() throws {
    var commands: ContiguousArray<CommandRecord> = []
    swap(&commands, &simulation.observations.commands)
    let (awaitsValues, isChecked) = (traces.awaitsValues, plan.spec.record.checks != .none)
    commands.withUnsafeBufferPointer { commands in
      for place in commands.indices {
        if awaitsValues { traces.recordReadResult(of: commands[place]) }
        recording.count(commands[place])
        if isChecked { audit.acknowledged(commands[place]) }
      }
    }
    if plan.spec.record.history { packed.append(contentsOf: commands) }
    commands.removeAll(keepingCapacity: true)
    swap(&commands, &simulation.observations.commands)
    if packed.size >= RunTraces.bytesAtOnce { try flushCommands() }
  }

  /// Passes the packed commands to the thread that writes and collects the history.
  func flushCommands() throws {
    try traces.addToHistory(packed)
    if plan.spec.record.checks != .none { history.add(packed) }
    packed = PackedCommands(roomFor: packed)
  }

  /// Records campaigns and leadership changes in time order; a campaign precedes its result.
  private func recordLeadershipChanges() {
    var changes = simulation.observations.leadership[...]
    for event in simulation.observations.events {
      guard case .campaignStarted(let campaign, let term) = event.event else { continue }
      while let change = changes.first, change.at < event.at { report(changes.removeFirst()) }
      traces.recorder.campaignStarted(
        group: simulation.group(of: event.node).place, node: event.node, term: term, at: event.at,
        campaign: campaign)
    }
    for change in changes { report(change) }
  }

  private func report(_ change: LeadershipChange) {
    let group = simulation.group(of: change.node)
    traces.recorder.recordLeadership(change, group: group.place)
    if case .elected(let node, _, let at) = change {
      memberships[group.place].elected(node, at: at)
      events.append(.elected(node, in: group, at: traces.clock.run(at)))
    }
  }

  /// Records the completed addition or removal of a group.
  private func recordGroupChange(_ groupChange: GroupChange) {
    let group: GroupID
    switch groupChange.change {
    case .added(let added): return events.append(.groupAdded(added, at: traces.clock.run(groupChange.ended)))
    case .removed(let removed): group = removed
    }
    events.append(.groupRemoved(group, at: traces.clock.run(groupChange.ended)))
    traces.recorder.groupEnded(group.place, at: groupChange.ended)
    memberships[group.place].removed(at: groupChange.ended, into: traces)
  }
}
