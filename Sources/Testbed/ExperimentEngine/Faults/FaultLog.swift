import Raft
import RaftExperiment
import RaftNetworkModel
import RaftTraces

/// What became of a spec's faults: how many were due and injected, those that last, and their records in the traces.
package struct FaultLog {
  /// How many faults came due, and how many of them were injected.
  package var counts = (due: 0, injected: 0)
  private var inForce: [FaultInForce] = []
  /// The strikes that asked something of the group and got it.
  private var fulfilled: Set<Int> = []
  /// How many rows of `faults.csv` have another outcome than `injected`, and the first of them in words.
  private var missed: (count: Int, first: String)?

  /// Nothing came due yet.
  package init() {}

  /// The remark on a run that is milder than its spec says.
  package var remarks: [String] {
    guard let missed else { return [] }
    return [
      missed.count == 1
        ? "a fault was not injected: \(missed.first)"
        : "\(missed.count) faults were not injected (see faults.csv), first \(missed.first)"
    ]
  }

  private mutating func recordMiss(_ row: FaultRow) {
    let reason = row.detail ?? row.outcome.rawValue
    missed = (
      (missed?.count ?? 0) + 1, missed?.first ?? "\(row.label) at \(row.at.nanoseconds / 1_000_000_000) s (\(reason))"
    )
  }

  private mutating func record(_ row: FaultRow, in traces: RunTraces) {
    if row.outcome != .injected { recordMiss(row) }
    traces.recorder.fault(row)
  }

  /// Notes what became of a fault that does not last.
  package mutating func note(
    _ fault: Fault, _ target: String, _ resolved: String?, _ outcome: FaultOutcome, _ detail: String?, at now: Instant,
    in traces: RunTraces
  ) {
    record(
      FaultRow(
        at: now, fault: fault.kind.rawValue, target: target, resolved: resolved, outcome: outcome, detail: detail),
      in: traces)
  }

  /// Notes that a node that was to start again did not.
  package mutating func noteRefusedRestart(of node: String, _ detail: String, at now: Instant, in traces: RunTraces) {
    record(
      FaultRow(
        at: now, fault: Fault.Kind.restart.rawValue, target: node, resolved: node, outcome: .failed, detail: detail),
      in: traces)
  }

  /// Records a fault that lasts.
  package mutating func begin(
    _ fault: Fault, _ target: String, _ resolved: String, _ undoing: FaultInForce.Undoing, _ detail: String?,
    at now: Instant, in traces: RunTraces
  ) -> FaultInForce {
    let id = traces.recorder.faultBegan(
      FaultRow(
        at: now, fault: fault.kind.rawValue, target: target, resolved: resolved, outcome: .injected, detail: detail))
    let begun = FaultInForce(id: id, undoing: undoing, strike: counts.due)
    inForce.append(begun)
    return begun
  }

  /// Ends the record of a fault; false when something else has undone it before.
  package mutating func end(_ fault: FaultInForce, at now: Instant, in traces: RunTraces) -> Bool {
    guard let place = inForce.firstIndex(where: { $0.id == fault.id }) else { return false }
    inForce.remove(at: place)
    traces.recorder.faultEnded(fault.id, at: now)
    return true
  }

  /// Ends the records of faults that something else has undone.
  package mutating func endAll(at now: Instant, in traces: RunTraces, where isUndone: (FaultInForce.Undoing) -> Bool) {
    for fault in inForce where isUndone(fault.undoing) { _ = end(fault, at: now, in: traces) }
  }

  /// The link faults in force.
  package var linkFaults: [LinkFaultID] {
    inForce.compactMap { if case .restoreLinks(let id) = $0.undoing { id } else { nil } }
  }
}

// Faults that ask something of the group.
extension FaultLog {
  /// An effect was seen, whoever asked for it.
  package mutating func seen(_ effect: ActionLog.Effect, at now: Instant, in traces: RunTraces) {
    for fault in inForce {
      guard case .change(let asked) = fault.undoing, asked.isMet(by: effect, at: now) else { continue }
      if fulfilled.insert(fault.strike).inserted { counts.injected += 1 }
      _ = end(fault, at: now, in: traces)
    }
  }

  /// An effect will not come about.
  package mutating func failed(_ effect: ActionLog.Effect, _ why: String, at now: Instant, in traces: RunTraces) {
    for fault in inForce {
      guard case .change(effect) = fault.undoing else { continue }
      fail(fault, why, at: now, in: traces)
    }
  }

  private mutating func fail(_ fault: FaultInForce, _ why: String, at now: Instant, in traces: RunTraces) {
    inForce.removeAll { $0.id == fault.id }
    traces.recorder.faultEnded(fault.id, at: now) { row in
      (row.until, row.outcome, row.detail) = (nil, .failed, why)
      recordMiss(row)
    }
  }

  /// The run is over, and with it all that lasts.
  package mutating func finish(at now: Instant, in traces: RunTraces) {
    for fault in inForce {
      if case .change = fault.undoing {
        fail(fault, "nothing had come of it at the end of the run", at: now, in: traces)
      } else {
        _ = end(fault, at: now, in: traces)
      }
    }
  }
}

extension FaultInForce.Undoing {
  /// Whether the fault is one of the network, which healing it undoes.
  package var isOfNetwork: Bool {
    switch self {
    case .heal, .restoreLinks: true
    case .restart, .resume, .clock, .disk, .change: false
    }
  }
}
