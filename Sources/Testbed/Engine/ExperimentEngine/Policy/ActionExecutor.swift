import Raft
import RaftBase
import RaftCloud
import RaftExperiment
import RaftPolicies
import RaftTraces

/// Executes a policy's actions, such as hire and dismiss, within the budget, and logs them for `actions.csv`.
struct ActionExecutor {
  let deployment: Deployment
  let epoch: Int
  /// The number of the observation that the actions reply to.
  let decision: Int?
  private var run: RunContext { deployment.run }

  func record(_ fault: PolicyFault) { run.actions.add(row(nil, "\(fault)", .fault), awaiting: nil) }

  func execute(_ decision: Decision) {
    let proposal = decision.proposal
    var row = row(proposal.action, proposal.reason, .skipped)
    var effect: ActionLog.Effect?
    if case .skipped(let reason) = decision.verdict {
      row.refusal = reason.rawValue
    } else if run.world.membershipLimits.unsupported.contains(proposal.action.kind) {
      row.refusal = "not supported by the implementation"
    } else if let excess = excess(after: proposal.action) {
      row.refusal = "\(excess)"
    } else {
      do {
        effect = try begin(proposal.action, Origin(decidedBy: row.policy, reason: proposal.reason))
        row.outcome = effect == nil ? .done : .unknown
      } catch { (row.outcome, row.refusal) = (.refused, "\(error)") }
    }
    run.actions.add(row, awaiting: effect, proposal: proposal)
  }

  private func excess(after action: Action) -> BudgetExcess? {
    let bill = deployment.bill
    return switch action {
    case .hire(let role, _, let at): bill.excess(withNew: NodeRole(role), at: at)
    case .addLearner(_, let at): bill.excess(withNew: .learner, at: at)
    case .addVoter(_, let at), .addWitness(_, let at): bill.excess(withNew: .voter, at: at)
    case .replaceVoter(let voter, let at): bill.excess(withNew: .voter, at: at, replacing: voter)
    case .addGroup(let type): bill.excess(with: run.plan.initialNodes.map { bill.newMember(type, at: $0.site) })
    case .start(let node): instance(observedAs: node).flatMap { bill.excess(withNew: $0.role, at: $0.placement) }
    case .dismiss, .removeVoter, .removeLearner, .promote, .demote, .transferLeadership, .removeGroup, .setLeaseSites,
      .setPriority:
      nil
    }
  }

  /// Returns the effect that completes the action, or nil if it is complete. Throws if the market or the group rejects it.
  private func begin(_ action: Action, _ origin: Origin) throws -> ActionLog.Effect? {
    let (fleet, members) = (deployment.fleet, deployment.members)
    switch action {
    case .hire(let role, _, let at): return .isLaunched(try fleet.request(NodeRole(role), at: at, origin))
    case .dismiss(let node):
      guard let instance = instance(observedAs: node) else { throw RunError("it is gone") }
      fleet.dismiss(instance.id, origin)
      return instance.node == nil ? nil : .isOver(instance.id)
    case .addVoter(let group, let at): return try members.add(.voter, at: at, to: group, origin)
    case .addWitness(let group, let at):
      guard run.spec.adapter == nil else { throw RunError("an adapter's nodes cannot be witnesses") }
      return try members.add(.voter, at: at, to: group, asWitness: true, origin)
    case .addLearner(let group, let at): return try members.add(.learner, at: at, to: group, origin)
    case .removeVoter(let node), .removeLearner(let node):
      guard let instance = instance(observedAs: node), run.group(of: node) == nil, !instance.lifeCycle.hasJoined else {
        return members.remove(node, from: try group(of: node), origin)
      }
      fleet.release(instance.id, because: origin.reason)
      return nil
    case .start(let node):
      guard let instance = instance(observedAs: node) else { throw RunError("it is gone") }
      try fleet.start(instance.id)
      return .isLaunched(instance.id)
    case .setPriority(let node, let priority):
      guard run.spec.adapter == nil else { throw RunError("an adapter's nodes have no priorities") }
      guard let instance = instance(observedAs: node) else { throw RunError("it is gone") }
      deployment.leadership.setPriority(Int(priority), of: instance.id)
      return nil
    case .promote(let node): return members.promote(node, in: try group(of: node), origin)
    case .demote(let node): return members.demote(node, in: try group(of: node), origin)
    case .replaceVoter(let node, let at):
      guard let group = run.group(of: node), run.configuration(of: group).isVoter(node) else {
        throw RunError("it does not vote")
      }
      return try members.add(.voter, at: at, to: group, replacing: node, origin)
    case .transferLeadership(let group, let node):
      guard let leader = run.leader(of: group) else { throw RunError("nobody leads") }
      return deployment.leadership.transfer(group, from: leader, to: node)
    case .addGroup(let type): return try deployment.groups.add(on: type, origin)
    case .removeGroup(let group): return try deployment.groups.remove(group, origin)
    case .setLeaseSites(let sites):
      run.world.leaseSites = sites
      return nil
    }
  }

  private func instance(observedAs node: NodeID) -> FleetInstance? {
    deployment.fleet.live.last { $0.observedID == node }
  }

  private func group(of node: NodeID) throws -> GroupID {
    guard let group = run.group(of: node) else { throw RunError("it has not joined its group") }
    return group
  }

  private func name(of node: NodeID) -> String {
    instance(observedAs: node).map(deployment.fleet.records.label) ?? run.name(of: node)
  }

  private func row(_ action: Action?, _ reason: String, _ outcome: ActionRow.Outcome) -> ActionRow {
    var row = ActionRow(
      epoch: epoch, at: run.now, policy: run.spec.policy.choice.name, action: action?.kind.rawValue,
      target: action.map(target), reason: reason, outcome: outcome, refusal: nil)
    row.decision = decision
    return row
  }

  private func target(of action: Action) -> String {
    func place(_ placement: Placement) -> String {
      "\(placement.market.rawValue) \(placement.instance)@\(placement.zone ?? run.spec.sites[placement.site.slot])"
    }
    switch action {
    case .hire(let role, _, let at): return "\(role.rawValue) on \(place(at))"
    case .addVoter(_, let at), .addWitness(_, let at), .addLearner(_, let at): return place(at)
    case .dismiss(let node), .removeVoter(let node), .removeLearner(let node), .transferLeadership(_, let node):
      return name(of: node)
    case .promote(let node), .demote(let node), .start(let node): return name(of: node)
    case .setPriority(let node, let priority): return "\(name(of: node)) to \(priority)"
    case .replaceVoter(let node, let at): return "\(name(of: node)) by \(place(at))"
    case .addGroup(let type): return type.rawValue
    case .removeGroup(let group): return run.traces.recorder.names.group(Int(group.rawValue))
    case .setLeaseSites(let sites):
      return sites.isEmpty ? "none" : sites.sorted().map { run.name(of: $0) }.joined(separator: " ")
    }
  }
}

extension NodeRole {
  fileprivate init(_ role: FleetRole) { self = role == .secretary ? .secretary : .observer }
}
