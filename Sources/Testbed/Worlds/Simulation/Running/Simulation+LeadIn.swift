import Raft

/// The lead-in: the time before zero, in which groups elect their leaders and the fleet joins them. There are no clients yet, and
/// observers start with the prepared keys, as members do.
extension Simulation {
  /// A machine's clock before any fault. Servers never see a negative time.
  var correctClock: LocalClock { LocalClock(zeroAt: .zero - setup.leadIn) }

  /// Runs to time zero, and forgets how the system got there: counters restart, and the observations say only who leads and who
  /// is ready.
  package mutating func finishLeadIn() {
    run(until: .zero)
    let ready = observations.ready.map { ReadyObservation(at: .zero, node: $0.node, bytesReceived: 0) }
    observations.removeAll()
    observations.ready.append(contentsOf: ready)
    trace?.leadership.removeAll()
    for group in groupIDs {
      guard let leader = leader(of: group) else { continue }
      report(.elected(leader, term: groups[group.slot].tracker.term, at: .zero))
    }
    var restarted = meter
    restarted.restart { bytesSent(from: $0, to: $1) }
    meter = restarted
    let nodes = memberIDs + fleet
    for node in nodes { machines[node.slot].cpu.turns = TurnModel() }
    for node in nodes { machines[node.slot].leadInCounters = machines.counters(of: node.slot, at: now) }
  }
}
