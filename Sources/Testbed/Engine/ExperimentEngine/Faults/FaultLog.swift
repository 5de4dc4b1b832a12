import Raft
import RaftExperiment
import RaftNetworkModel
import RaftTraces

/// A fault that is still in effect.
package struct ActiveFault {
  var id: FaultID
  var undo: Undo
  var since: Instant
  /// The number of the injection that it belongs to.
  var injection: Int
  /// Whether a whole site or zone has failed, which outlasts the nodes there.
  var isOutage: Bool

  enum Undo {
    case node(NodeID, NodeOperation)
    case network(NetworkOperation)
    case partition(ActivePartition)
    /// An outage without a node.
    case nothing
    /// A request to the group: it is not undone, and ends when this effect is observed.
    case awaitChange(ActionLog.Effect)
  }
}

/// A partition in force, with the places that each of its targets stands for.
struct ActivePartition {
  var id: PartitionID
  let plan: PartitionPlan
  /// By part, then by target.
  var places: [[[NetworkLocation]]]
}

/// Tracks the outcomes of a spec's faults, and writes them to the traces.
struct FaultLog {
  /// How many injections came due, which is also the number of the latest.
  var due = 0
  private(set) var active: [ActiveFault] = []
  /// The injections that took effect.
  private var injected: Set<Int> = []
  /// Those of which a part failed or was skipped.
  private var failures: Set<Int> = []
  /// How many rows of `faults.csv` have an outcome other than `injected`, and the first of them.
  private var missed: (count: Int, first: FaultRow)?

  var counts: (due: Int, injected: Int) { (due, injected.subtracting(failures).count) }

  /// Counts the latest injection, once.
  mutating func markInjected() { injected.insert(due) }

  /// The remark for a run in which faults were not injected.
  var remarks: [Remark] {
    guard let (count, row) = missed else { return [] }
    let reason = row.detail ?? row.outcome.rawValue
    return [Remark(.faultMissed, ["count": count, "fault": row.label, "at_s": Int(row.at.seconds), "reason": reason])]
  }

  private mutating func recordMiss(_ row: FaultRow) { missed = ((missed?.count ?? 0) + 1, missed?.first ?? row) }

  /// Records a fault without a duration. One that `isNeedless` asks for what is so already, and gets no remark.
  mutating func record(_ row: FaultRow, isNeedless: Bool = false, in traces: RunTraces) {
    if row.outcome != .injected, !isNeedless {
      failures.insert(due)
      recordMiss(row)
    }
    traces.recorder.fault(row)
  }

  /// Records a fault with a duration.
  mutating func begin(_ row: FaultRow, _ undo: ActiveFault.Undo, isOutage: Bool, in traces: RunTraces) -> ActiveFault {
    let begun = ActiveFault(
      id: traces.recorder.faultBegan(row), undo: undo, since: row.at, injection: due, isOutage: isOutage)
    active.append(begun)
    return begun
  }

  mutating func end(_ fault: ActiveFault, at now: Instant, in traces: RunTraces) {
    active.removeAll { $0.id == fault.id }
    traces.recorder.faultEnded(fault.id, at: now)
  }

  mutating func setUndo(of fault: ActiveFault, to undo: ActiveFault.Undo) {
    for index in active.indices where active[index].id == fault.id { active[index].undo = undo }
  }

  /// A node is gone, and its faults with it. They must not be undone on the next node with its ID.
  mutating func endAll(of node: NodeID, at now: Instant, in traces: RunTraces) {
    for index in active.indices where active[index].isOutage {
      if case .node(node, _) = active[index].undo { active[index].undo = .nothing }
    }
    endAll(at: now, in: traces) { if case .node(node, _) = $0 { true } else { false } }
  }

  /// A node's instance has stopped, so no fault may restart or resume its process. Those of its disk and clock stay.
  mutating func endProcessFaults(of node: NodeID, at now: Instant, in traces: RunTraces) {
    for fault in active {
      switch fault.undo {
      case .node(node, .restart), .node(node, .resume):
        if fault.isOutage { setUndo(of: fault, to: .nothing) } else { end(fault, at: now, in: traces) }
      default: break
      }
    }
  }

  /// Ends the records of faults that something else has undone.
  mutating func endAll(at now: Instant, in traces: RunTraces, where isUndone: (ActiveFault.Undo) -> Bool) {
    for fault in active where isUndone(fault.undo) { end(fault, at: now, in: traces) }
  }
}

// Faults that request a change from the group.
extension FaultLog {
  /// Ends the faults that await an effect, whatever caused it.
  mutating func seen(_ effect: ActionLog.Effect, at now: Instant, in traces: RunTraces) {
    for fault in active {
      guard case .awaitChange(let asked) = fault.undo, asked.isMet(by: effect, at: now) else { continue }
      injected.insert(fault.injection)
      end(fault, at: now, in: traces)
    }
  }

  /// Fails the faults that await an effect.
  mutating func failed(_ effect: ActionLog.Effect, _ why: String, at now: Instant, in traces: RunTraces) {
    for fault in active {
      guard case .awaitChange(effect) = fault.undo else { continue }
      fail(fault, why, at: now, in: traces)
    }
  }

  private mutating func fail(_ fault: ActiveFault, _ why: String, at now: Instant, in traces: RunTraces) {
    active.removeAll { $0.id == fault.id }
    failures.insert(fault.injection)
    traces.recorder.faultEnded(fault.id, at: now) { row in
      (row.outcome, row.detail) = (.failed, why)
      recordMiss(row)
    }
  }

  /// Ends all active faults at the end of the run.
  mutating func finish(at now: Instant, in traces: RunTraces) {
    for fault in active {
      if case .awaitChange = fault.undo {
        fail(fault, "nothing had come of it at the end of the run", at: now, in: traces)
      } else {
        end(fault, at: now, in: traces)
      }
    }
  }
}
