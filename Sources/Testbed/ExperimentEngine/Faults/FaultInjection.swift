import Raft
import RaftBase
import RaftCloud
import RaftExperiment
import RaftNetworkModel
import RaftPolicies
import RaftTraces

/// One injection of a fault into a run.
struct FaultInjection: FaultInjector {
  let run: ExperimentRun
  let fault: Fault
  /// The fault's index in the spec.
  let index: Int

  func apply(
    _ operation: NodeOperation, to target: Target, where matches: (ProcessStatus) -> Bool, undo: NodeOperation?
  ) {
    for node in resolve(target, where: { matches($1) }) {
      run.faults.markInjected()
      let name = run.name([node])
      run.world.perform(operation, on: node)
      if case .restart = operation {
        run.faults.endAll(at: run.now, in: run.traces) { if case .node(node, .restart) = $0 { true } else { false } }
      }
      if let undo {
        begin("\(target)", name, .node(node, undo))
      } else {
        // A restart can fail.
        let failure = run.world.state(of: node).failure
        record("\(target)", name, failure == nil ? .injected : .failed, failure)
      }
    }
  }

  func revoke(_ target: Target, notice: TimeSpan) {
    for node in resolve(target, where: { $1.isUp }) {
      run.faults.markInjected()
      guard let place = run.fleet.place(of: node) else { continue }
      record("\(target)", run.name([node]), .injected, notice > .zero ? "with notice" : "without notice")
      if notice == .zero {
        run.interrupt(place)
      } else {
        run.notice(place, kill: run.now + notice)
        run.timeline.add(.interrupt(instance: place), at: run.now + notice)
      }
    }
  }

  func partition(_ plan: PartitionPlan) {
    let target = plan.label(plan.parts.map { $0.map(\.description) })
    let parties = plan.parts.map { part in part.map { run.party($0) } }
    do throws(NetworkError) {
      let id = try run.world.begin(plan.cut(parties.map { $0.flatMap(\.places) }))
      run.faults.markInjected()
      begin(target, plan.label(parties.map { $0.flatMap(\.names) }), .network(.heal(id)))
    } catch { record(target, nil, .failed, "\(error)") }
  }

  func changeLinks(_ patch: LinkPatch) {
    let (target, sites) = (patch.label(all: ["all"]), run.plan.spec.sites)
    do throws(NetworkError) {
      let id = try run.world.beginLinkFault(patch.changes(sites: sites))
      run.faults.markInjected()
      begin(target, patch.label(all: sites), .network(.endLinkFault(id)))
    } catch { record(target, nil, .failed, "\(error)") }
  }

  func healNetwork() {
    run.faults.markInjected()
    for case .network(.endLinkFault(let id)) in run.faults.active.map(\.undo) { run.world.perform(.endLinkFault(id)) }
    run.world.perform(.healAll)
    run.faults.endAll(at: run.now, in: run.traces) { if case .network = $0 { true } else { false } }
    record("", nil, .injected, nil)
  }

  func transferLeadership(to target: Target) {
    guard let leader = run.leader(of: .first) else { return record("\(target)", nil, .skipped, "nobody leads") }
    let configuration = run.configuration
    let nodes = run.resolve(target, where: { $1 == .running && $0 != leader && configuration.isVoter($0) })
    guard let node = nodes.first else { return record("\(target)", nil, .skipped, "no voter to hand over to") }
    let effect = run.transferLeadership(of: .first, from: leader, to: node)
    let begun = begin("\(target)", run.name([node]), .awaitChange(effect), "from \(run.name([leader]))")
    run.timeline.add(.undo(begun), at: run.now + run.plan.transferTimeout)
  }

  func addMember(at site: String, as membership: Membership, on market: Purchase?) {
    let plan = run.plan
    guard let planned = plan.nodes.first(where: { $0.origin == .added(byFault: index) }) else {
      preconditionFailure("\(fault.kind.name) adds a member that ExperimentSpec.nodes does not list")
    }
    if let excess = run.excess(with: [run.newMember(plan.memberType, at: planned.site)]) {
      return record(site, nil, .failed, "\(excess)")
    }
    let placement = Placement(site: planned.site, instance: plan.memberType, market: market ?? plan.spec.group.market)
    do {
      let effect = try run.requestMember(
        membership == .voter ? .voter : .learner, at: placement, in: .first, called: planned.name, by: "spec", "a fault"
      )
      begin(site, planned.name, .awaitChange(effect), "as \(membership.rawValue)")
    } catch { record(site, nil, .failed, "\(error)") }
  }

  func removeMember(_ target: Target) {
    let members = run.configuration.members
    for node in resolve(target, where: { node, _ in members.contains(node) }) {
      begin("\(target)", run.name([node]), .awaitChange(run.remove(node, from: .first)))
    }
  }

  func promoteLearner(_ target: Target) {
    let learners = run.configuration.learners
    for node in resolve(target, where: { node, _ in learners.contains(node) }) {
      begin("\(target)", run.name([node]), .awaitChange(.isVoter(node)))
      run.changeMembership(of: .first, .promote(node), effect: .isVoter(node))
    }
  }

  /// The nodes of a target; records the fault as skipped if there are none.
  private func resolve(_ target: Target, where matches: (NodeID, ProcessStatus) -> Bool) -> [NodeID] {
    let nodes = run.resolve(target, where: matches)
    if nodes.isEmpty { record("\(target)", nil, .skipped, "nothing to do it to") }
    return nodes
  }

  /// Records a fault that lasts, and schedules its end.
  @discardableResult
  private func begin(_ target: String, _ resolved: String, _ undo: ActiveFault.Undo, _ detail: String? = nil)
    -> ActiveFault
  {
    let row = row(target, resolved, .injected, detail)
    let begun = run.faults.begin(row, undo, in: run.traces)
    if let span = fault.span { run.timeline.add(.undo(begun), at: run.now + span) }
    return begun
  }

  private func record(_ target: String, _ resolved: String?, _ outcome: FaultOutcome, _ detail: String?) {
    let row = row(target, resolved, outcome, detail)
    run.faults.record(row, in: run.traces)
  }

  private func row(_ target: String, _ resolved: String?, _ outcome: FaultOutcome, _ detail: String?) -> FaultRow {
    FaultRow(at: run.now, fault: fault.kind.name, target: target, resolved: resolved, outcome: outcome, detail: detail)
  }
}
