import Raft
import RaftCloud
import RaftPolicies
import RaftTraces

/// The actions that policies requested, and the effects that are still pending.
package struct ActionLog {
  /// The observable event that completes an asynchronous action.
  package enum Effect: Hashable {
    /// A node votes.
    case isVoter(NodeID)
    /// A member does not vote.
    case isLearner(NodeID)
    /// The member on an instance has the role that it was requested for.
    case hasJoined(InstanceID)
    /// A node has left its group.
    case isNoMember(NodeID)
    /// A node becomes leader by the deadline. A later election is not attributed to the action.
    case leads(NodeID, by: Instant = .distantFuture)
    /// A group has its share of the keys.
    case hasKeys(GroupID)
    /// A group is gone.
    case isRemoved(GroupID)
    /// The market launched an instance.
    case isLaunched(InstanceID)
    /// An instance was released or revoked.
    case isOver(InstanceID)
    /// No instance is left in the zone of this name.
    case isDrained(String)

    /// Whether observing `seen` at `time` satisfies this effect.
    package func isMet(by seen: Effect, at time: Instant) -> Bool {
      if case .leads(let node, let limit) = self, case .leads(node, _) = seen { return time <= limit }
      return self == seen
    }
  }

  /// In request order. An action's outcome is unknown until its effect is observed.
  package private(set) var rows: [ActionRow] = []
  private var awaited: [(row: Int, effect: Effect)] = []
  /// By row: what the policy proposed, until it is told the outcome.
  private var proposals: [Int: ProposedAction] = [:]
  /// The rows that ended since the last `drainOutcomes()`.
  private var ended: [Int] = []
  /// Why a file with the policy's observations, replies or standard error is incomplete.
  var recordingProblem: String?

  package init() {}

  /// Adds an action. With an `effect`, its outcome is unknown until that is observed.
  package mutating func add(_ row: ActionRow, awaiting effect: Effect?, proposal: ProposedAction? = nil) {
    if let effect { awaited.append((rows.count, effect)) } else { ended.append(rows.count) }
    proposals[rows.count] = proposal
    rows.append(row)
  }

  /// Removes and returns the outcomes that the policy has not been told of.
  mutating func drainOutcomes() -> [ActionOutcome] {
    let indices = ended
    ended = []
    return indices.compactMap { index in
      let row = rows[index]
      let status: ActionOutcome.Status = row.outcome == .done ? .done : row.outcome == .skipped ? .skipped : .refused
      return proposals.removeValue(forKey: index).map {
        ActionOutcome($0, requestedAt: row.at, status: status, refusal: row.refusal)
      }
    }
  }

  /// Completes the actions that await an effect, whatever caused it.
  package mutating func seen(_ effect: Effect, at time: Instant) {
    for entry in removeAwaited(where: { $0.isMet(by: effect, at: time) }) { rows[entry].outcome = .done }
  }

  /// Fails the actions that await an effect.
  package mutating func failed(_ effect: Effect, _ why: String) {
    for entry in removeAwaited(where: { $0 == effect }) {
      rows[entry].outcome = .refused
      rows[entry].refusal = why
    }
  }

  /// Fails the leadership transfers whose deadlines have passed. All elections up to `time` must have been seen.
  mutating func expireTransfers(before time: Instant) {
    for (_, effect) in awaited {
      if case .leads(_, let limit) = effect, limit < time { failed(effect, "the transfer timed out") }
    }
  }

  /// Caveats for the verdict: a run whose policy failed, or had no effect, does not evaluate that policy.
  package var remarks: [Remark] {
    let incomplete = recordingProblem.map { [Remark(.policyRecordIncomplete, ["reason": $0])] } ?? []
    let decided = rows.filter { $0.policy != "spec" }
    if let reason = decided.first?.refusal, decided.allSatisfy({ $0.outcome == .skipped }) {
      return [Remark(.policyWithoutEffect, ["reason": reason])] + incomplete
    }
    let faults = rows.filter { $0.outcome == .fault }
    return faults.prefix(1).map {
      Remark(.policyFailed, ["count": faults.count, "epoch": $0.epoch, "reason": $0.reason])
    }
      + mostlySkipped + incomplete
  }

  /// A remark for each kind of action that was skipped more often than not.
  private var mostlySkipped: [Remark] {
    Action.Kind.allCases.compactMap { kind in
      let proposed = rows.filter { $0.action == kind.rawValue }
      let skipped = proposed.filter { $0.outcome == .skipped }
      guard 2 * skipped.count > proposed.count, let reason = skipped[0].refusal else { return nil }
      return Remark(
        .actionsSkipped,
        ["count": skipped.count, "proposed": proposed.count, "action": kind.rawValue, "reason": reason])
    }
  }

  private mutating func removeAwaited(where isMeant: (Effect) -> Bool) -> [Int] {
    let taken = awaited.filter { isMeant($0.effect) }.map(\.row)
    if !taken.isEmpty { awaited.removeAll { isMeant($0.effect) } }
    ended += taken
    return taken
  }

  /// The outcomes of the actions requested at the end of each epoch.
  package func summaries(of epochs: Int) -> [EpochRow.Actions] {
    var summaries = Array(repeating: EpochRow.Actions(), count: epochs)
    for row in rows where row.epoch < epochs {
      switch row.outcome {
      case .done, .unknown: summaries[row.epoch].done += 1
      case .skipped, .refused: summaries[row.epoch].skipped += 1
      case .fault: break
      }
      guard summaries[row.epoch].note == nil else { continue }
      switch row.outcome {
      case .done, .unknown: break
      case .skipped, .refused: summaries[row.epoch].note = "\(row.action ?? ""): \(row.refusal ?? "")"
      case .fault: summaries[row.epoch].note = row.reason
      }
    }
    return summaries
  }
}
