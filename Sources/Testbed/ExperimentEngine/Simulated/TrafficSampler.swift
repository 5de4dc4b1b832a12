import Raft
import RaftSimulation
import RaftTraces

/// Turns what machines have done into a row for each node and window.
package struct TrafficSampler {
  private let windows: WindowPlan
  private var start = Instant.zero
  /// What each machine had done when the window began.
  private var before: [NodeID: MachineCounters] = [:]
  /// When the window ends.
  package var next: Instant { windows.end(after: start) }

  package init(_ windows: WindowPlan) { self.windows = windows }

  package mutating func sample(_ simulation: borrowing Simulation, into traces: RunTraces) {
    let now = simulation.now
    guard now > start else { return }
    sampleMembers(simulation, into: traces)
    for id in simulation.fleet {
      let change = advance(id, simulation)
      if change == MachineCounters(), simulation.fleetStatus(id) == .gone { continue }
      let applied = simulation.observedIndex(of: id)
      write(
        id, applied == nil ? .secretary : .observer, change,
        LogGauges(last: applied ?? .zero, commit: applied ?? .zero, applied: applied ?? .zero), at: now, into: traces)
    }
    start = now
  }

  private mutating func sampleMembers(_ simulation: borrowing Simulation, into traces: RunTraces) {
    var seen: [(id: NodeID, change: MachineCounters)] = []
    var committed = CommittedByGroup()
    for slot in 0..<simulation.machineCount {
      let id = NodeID(UInt32(slot))
      let change = advance(id, simulation)
      // A machine that was down for the whole window has nothing to report.
      if change == MachineCounters(), !simulation.status(id).isUp { continue }
      seen.append((id, change))
      committed.recordCommit(simulation.commitIndex(of: id), in: simulation.group(of: id))
    }
    for (id, change) in seen {
      let role: NodeRole =
        simulation.configuration(of: id).isLearner(id)
        ? .learner : simulation.status(id).isUp ? NodeRole(simulation.role(of: id)) : .voter
      let log = LogGauges(
        last: simulation.lastPosition(of: id).index, commit: simulation.commitIndex(of: id),
        applied: simulation.appliedIndex(of: id))
      write(
        id, role, change, log, behind: committed.entriesMissing(after: log.applied, in: simulation.group(of: id)),
        at: simulation.now, into: traces)
    }
  }

  /// What a machine did in the window.
  private mutating func advance(_ id: NodeID, _ simulation: borrowing Simulation) -> MachineCounters {
    let counters = simulation.counters(id)
    defer { before[id] = counters }
    return counters - (before[id] ?? MachineCounters())
  }

  private func write(
    _ id: NodeID, _ role: NodeRole, _ change: MachineCounters, _ log: LogGauges, behind: Int? = nil, at now: Instant,
    into traces: RunTraces
  ) {
    traces.recorder.traffic(
      from: start, to: now, node: id, role: role, counters: TrafficCounters(change), cpuBusy: change.cpuBusy,
      nicBusy: change.egressBusy, diskBusy: change.diskBusy, log: log, behind: behind)
  }
}

/// The highest commit index that any member of a group knew at the end of a window.
package struct CommittedByGroup {
  private var highest: [GroupID: LogIndex] = [:]

  /// Nothing is committed yet.
  package init() {}

  package mutating func recordCommit(_ commit: LogIndex, in group: GroupID = .first) {
    highest[group] = max(highest[group] ?? .zero, commit)
  }

  /// How many entries the state of a member lacks.
  package func entriesMissing(after applied: LogIndex, in group: GroupID = .first) -> Int {
    max(0, (highest[group] ?? .zero) - applied)
  }
}

extension MachineStatus {
  /// Whether its process is there, at work or not.
  var isUp: Bool { self == .running || self == .paused }
}

extension TrafficCounters {
  package init(_ counters: MachineCounters) {
    self.init(
      messagesOut: counters.messagesOut, bytesOut: counters.bytesOut, messagesIn: counters.messagesIn,
      bytesIn: counters.bytesIn, wanBytesOut: counters.wanBytesOut, localBytesOut: counters.localBytesOut)
  }
}
