import Raft
import RaftBase
import RaftCloud
import RaftExperiment
import RaftNetworkModel
import RaftPolicies
import RaftTraces

/// The end of an epoch: the policy gets an observation, and its proposals are checked against the limits.
extension ExperimentRun {
  /// Ends the current epoch; `isLast` when nothing more is to be decided.
  func endEpoch(at moment: Instant, isLast: Bool = false) {
    guard epochs != nil, moment > epochs!.start else { return }
    advanceMarkets()
    let (counts, revocations) = fleet.changes.closeEpoch(at: moment, current: memberCounts)
    // What it cost, and what came of the policy's actions, is known at the end of the run.
    epochs!.rows.append(
      EpochRow(
        epoch: epochs!.number, start: epochs!.start, end: moment,
        sampledStart: epochs!.start, sampledEnd: moment, operations: world.recording.statistics!.operations,
        counts: counts, revocations: revocations, cost: 0, actions: .init()))
    if !isLast {
      settleFleet()
      askPolicy(at: moment, trigger: nil)
      advanceMarkets()
      keepBudget()
    }
    let nodes = fleet.present.compactMap { fleet.fleetInstances[$0].node }
    epochs!.counters = Dictionary(uniqueKeysWithValues: nodes.map { ($0, world.counters(of: $0)) })
    world.recording.statistics!.removeAll()
    epochs!.number += 1
    epochs!.start = moment
  }

  /// Asks the policy, and carries out what may happen. `trigger` is nil at the end of an epoch.
  func askPolicy(at moment: Instant, trigger: PolicyEvent.Kind?) {
    guard epochs!.policy != nil else { return }
    if trigger == nil { epochs!.measured = measurements(at: moment) }
    var observation = observation(at: moment)
    let inbox = epochs!.inbox
    (observation.decision, observation.trigger, observation.events) = (inbox.decisions, trigger, inbox.events)
    observation.outcomes = actions.drainOutcomes().suffix(PolicyInbox.capacity)
    (epochs!.inbox.events, epochs!.inbox.wakeUp) = ([], nil)
    (epochs!.inbox.decisions, epochs!.inbox.lastDecision) = (inbox.decisions + 1, now)

    let files = epochs!.files ?? openPolicyFiles()
    files.beginDecision(observation.decision, atSeconds: moment.seconds)
    if epochs!.isRecorded { files.recordObservation(ObservationJSON.encode(observation)) }
    let proposals = trigger == nil ? epochs!.policy!.decide(observation) : epochs!.policy!.react(to: observation)
    if epochs!.isRecorded { files.recordReply(ActionJSON.encode(proposals, in: observation)) }
    actions.recordingProblem = files.problem
    carryOut(proposals, in: observation)
  }

  private func openPolicyFiles() -> PolicyFiles {
    let files = PolicyFiles(directory: traces.directory.path)
    (epochs!.policy as? ExternalPolicy)?.errorSink = files.recordErrors
    epochs!.files = files
    return files
  }

  private func carryOut(_ proposals: [ProposedAction], in observation: Observation) {
    for fault in epochs!.policy!.takeFaults() { report(nil, "\(fault)", .fault) }
    for decision in ActionRules().decide(proposals, in: observation) {
      let proposal = decision.proposal
      switch decision.verdict {
      case .allowed:
        switch carryOut(proposal) {
        case .done: report(proposal.action, proposal.reason, .done)
        case .begun(let effect): report(proposal.action, proposal.reason, .unknown, awaiting: effect)
        case .refused(let why): report(proposal.action, proposal.reason, .refused, refusal: why)
        case .skipped(let why): report(proposal.action, proposal.reason, .skipped, refusal: why)
        }
      case .skipped(let reason): report(proposal.action, proposal.reason, .skipped, refusal: reason.rawValue)
      }
    }
  }

  private func report(
    _ action: Action?, _ reason: String, _ outcome: ActionRow.Outcome, refusal: String? = nil,
    awaiting effect: ActionLog.Effect? = nil
  ) {
    let row = ActionRow(
      epoch: epochs!.number, at: now, policy: epochs!.name, action: action?.kind.rawValue,
      target: action.flatMap { target(of: $0) }, reason: reason, outcome: outcome, refusal: refusal)
    actions.add(row, awaiting: effect, proposal: action.map { ProposedAction($0, because: reason) })
  }

  private func target(of action: Action) -> String? {
    func place(_ placement: Placement) -> String {
      "\(placement.market.rawValue) \(placement.instance)@\(placement.zone ?? plan.spec.sites[placement.site.slot])"
    }
    switch action {
    case .hire(let role, _, let at): return "\(role.rawValue) on \(place(at))"
    case .addVoter(_, let at), .addLearner(_, let at): return place(at)
    case .dismiss(let node), .removeVoter(let node), .removeLearner(let node), .transferLeadership(_, let node):
      return name([node])
    case .promote(let node), .demote(let node): return name([node])
    case .replaceVoter(let node, let at): return "\(name([node])) by \(place(at))"
    case .addGroup(let type): return type.rawValue
    case .removeGroup(let group): return traces.recorder.names.group(Int(group.rawValue))
    }
  }
}

/// Instances that have no node yet have numbers beyond those of nodes, by the place of their post.
package enum StartingInstance {
  package static func node(_ place: Int) -> NodeID { NodeID(NodeID.largest.rawValue + 1 + UInt32(place)) }

  package static func place(_ node: NodeID) -> Int? {
    node > NodeID.largest ? Int(node.rawValue - NodeID.largest.rawValue) - 1 : nil
  }
}
