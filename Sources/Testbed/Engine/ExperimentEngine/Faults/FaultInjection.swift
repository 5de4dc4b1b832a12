import Raft
import RaftBase
import RaftCloud
import RaftExperiment
import RaftNetworkModel
import RaftPolicies
import RaftTraces

/// One injection of a fault into a run.
struct FaultInjection: FaultInjector {
  let deployment: Deployment
  let targets: TargetResolver
  let fault: Fault
  /// The fault's index in the spec.
  let index: Int
  private let origin = Origin(decidedBy: "spec", reason: "a fault")
  private var run: RunContext { deployment.run }

  func apply(
    _ operation: NodeOperation, to target: Target, where matches: (ProcessStatus) -> Bool, undo: NodeOperation?
  ) {
    let isOutage = changeOutage(of: target, by: operation)
    let includesFleet = if case .stop = operation { true } else { isOutage }
    let nodes = targets.resolveMachines(target, includingFleet: includesFleet, onMiss: recordMiss) {
      matches($1) && deployment.fleet.instance(of: $0)?.isStopped == false
    }
    if nodes.isEmpty { return recordWithoutNodes(target, isOutage: isOutage) }
    for node in nodes {
      run.faults.markInjected()
      let name = run.name(of: node)
      run.world.perform(operation, on: node)
      if case .restart = operation {
        run.faults.endAll(at: run.now, in: run.traces) { if case .node(node, .restart) = $0 { true } else { false } }
      }
      if let undo {
        begin("\(target)", name, .node(node, undo), isOutage: isOutage)
      } else {
        // A restart can fail.
        let failure = run.world.state(of: node).failure
        record("\(target)", name, failure == nil ? .injected : .failed, failure)
      }
    }
  }

  /// A crash of a whole site or zone begins an outage, and a restart ends it. Returns false for any other fault.
  private func changeOutage(of target: Target, by operation: NodeOperation) -> Bool {
    guard let pools = targets.pools(of: target) else { return false }
    switch operation {
    case .crash: deployment.fleet.beginOutage(of: pools, until: fault.span.map { run.now + $0 } ?? .distantFuture)
    case .restart: deployment.fleet.endOutage(of: pools)
    default: return false
    }
    return true
  }

  private func recordWithoutNodes(_ target: Target, isOutage: Bool) {
    guard isOutage else { return recordMiss(of: target) }
    run.faults.markInjected()
    let detail = "it affects only launches"
    guard fault.span != nil else { return record("\(target)", "\(target)", .injected, detail) }
    begin("\(target)", "\(target)", .nothing, detail)
  }

  func revoke(_ target: Target, notice: TimeSpan) {
    for node in resolve(target, where: { $1.hasProcess }) where run.plan.host(of: node) == node {
      run.faults.markInjected()
      guard let id = deployment.fleet.instance(of: node)?.id else { continue }
      deployment.fleet.planStop(of: id, for: fault.span)
      let stops = deployment.fleet.stopsOnRevocation(deployment.fleet[id])
      let effect = stops ? ", stops" + (fault.span.map { " for \(DurationText.format($0))" } ?? "") : ""
      record("\(target)", run.name(of: node), .injected, (notice > .zero ? "with notice" : "without notice") + effect)
      if notice == .zero {
        deployment.fleet.revoke(id, cause: "fault")
      } else {
        deployment.fleet.notice(id, terminatesAt: run.now + notice, cause: "fault")
        run.schedule.add(.interrupt(id), at: run.now + notice)
      }
    }
  }

  func partition(_ plan: PartitionPlan) {
    let target = plan.label(plan.parts.map { $0.map(\.description) })
    let parties = targets.parties(of: plan)
    for (part, found) in zip(plan.parts, parties) where parties.allSatisfy({ $0.contains { !$0.places.isEmpty } }) {
      for (item, party) in zip(part, found) where party.places.isEmpty && item != .all { recordMiss(of: item) }
    }
    do throws(NetworkError) {
      let id = try run.world.begin(plan.cut(parties.map { $0.flatMap(\.places) }))
      run.faults.markInjected()
      let partition = ActivePartition(id: id, plan: plan, places: parties.map { $0.map(\.places) })
      begin(target, plan.label(parties.map { $0.flatMap(\.names) }), .partition(partition))
    } catch { record(target, nil, .failed, "\(error)") }
  }

  func changeLinks(_ patch: LinkPatch) {
    let (target, sites) = (patch.label(all: ["all"]), run.plan.spec.sites)
    do throws(NetworkError) {
      let id = try run.world.beginLinkFault(run.spec.linkChanges(patch))
      run.faults.markInjected()
      begin(target, patch.label(all: sites), .network(.endLinkFault(id)))
    } catch { record(target, nil, .failed, "\(error)") }
  }

  func healNetwork() {
    run.faults.markInjected()
    for case .network(.endLinkFault(let id)) in run.faults.active.map(\.undo) { run.world.perform(.endLinkFault(id)) }
    run.world.perform(.healAll)
    run.faults.endAll(at: run.now, in: run.traces) { undo in
      switch undo {
      case .network, .partition: true
      case .node, .nothing, .awaitChange: false
      }
    }
    record("", nil, .injected, nil)
  }

  func transferLeadership(to target: Target) {
    guard let leader = run.leader(of: .first) else { return record("\(target)", nil, .skipped, "nobody leads") }
    let configuration = run.configuration(of: .first)
    let nodes = targets.resolve(target, where: { $1 == .running && $0 != leader && configuration.isFullVoter($0) })
    guard let node = nodes.first else {
      let isLeader = !targets.resolve(target, where: { node, _ in node == leader }).isEmpty
      let row = row("\(target)", nil, .skipped, isLeader ? "it already leads" : "no voter to hand over to")
      return run.faults.record(row, isNeedless: isLeader, in: run.traces)
    }
    let effect = deployment.leadership.transfer(.first, from: leader, to: node)
    let begun = begin("\(target)", run.name(of: node), .awaitChange(effect), "from \(run.name(of: leader))")
    run.schedule.add(.undo(begun.id), at: run.now + run.plan.transferTimeout)
  }

  func addMember(at place: String, as membership: Membership, on market: Purchase?) {
    let plan = run.plan
    guard let planned = plan.nodes.first(where: { $0.origin == .added(byFault: index) }) else {
      preconditionFailure("\(fault.kind.name) adds a member that ExperimentSpec.nodes does not list")
    }
    if let excess = deployment.bill.excess(with: [
      deployment.bill.newMember(planned.placement.instance, at: planned.site)
    ]) {
      return record(place, nil, .failed, "\(excess)")
    }
    let placement = Placement(
      site: planned.site, zone: run.spec.place(named: place)?.zone, instance: planned.placement.instance,
      market: market ?? planned.placement.market)
    do {
      let effect = try deployment.members.add(
        membership == .voter ? .voter : .learner, at: placement, to: .first, called: planned.name,
        leaving: removedNext, origin)
      begin(place, planned.name, .awaitChange(effect), "as \(membership.rawValue)")
    } catch { record(place, nil, .failed, "\(error)") }
  }

  /// The members that the spec's next change of membership removes, as far as they are known now.
  private var removedNext: [NodeID] {
    let changes = run.spec.faults.enumerated().filter { $0 != index && $1.fault.kind.changesMembers }
      .compactMap { _, timed in
        timed.times(within: run.spec.duration).first { .zero + $0 >= run.now }.map { (at: $0, fault: timed.fault) }
      }
    let known = changes.min { $0.at < $1.at }?.fault.removedMembers?.items.filter { !$0.isRandom } ?? []
    return targets.resolve(.list(known), where: { _, _ in true })
  }

  /// A random choice spares the voters that are in a less crowded zone than others at their site.
  func removeMember(_ target: Target) {
    let (members, configured) = (deployment.members, run.configuration(of: .first).members)
    for item in target.itemsInOrderOfChoice {
      func isFit(_ node: NodeID, _: ProcessStatus) -> Bool {
        configured.contains(node) && !(item.isRandom && members.changes.isRemoving(node))
      }
      let crowded = item.isRandom ? targets.resolve(item, where: { isFit($0, $1) && members.isInFullestZone($0) }) : []
      for node in crowded.isEmpty ? resolve(item, where: isFit) : crowded {
        begin("\(target)", run.name(of: node), .awaitChange(members.remove(node, from: .first, origin)))
      }
    }
  }

  func replace(_ target: Target) {
    let nodes = targets.resolve(target, onMiss: recordMiss) { node, _ in deployment.replacements.isReplaceable(node) }
    if nodes.isEmpty { record("\(target)", nil, .skipped, "no such node, or it is joining or leaving") }
    for node in nodes {
      do {
        begin("\(target)", run.name(of: node), .awaitChange(try deployment.replacements.replace(node, origin)))
      } catch { record("\(target)", run.name(of: node), .failed, "\(error)") }
    }
  }

  func drain(_ zone: String) {
    let names = targets.party(.site(zone)).names.joined(separator: " ")
    let effect = deployment.replacements.beginDrain(
      of: zone, pools: targets.pools(of: .site(zone)) ?? [], until: fault.span.map { run.now + $0 }, origin)
    // Its duration is no deadline, so nothing is undone.
    let row = row(zone, zone, .injected, names.isEmpty ? nil : "moves \(names)")
    _ = run.faults.begin(row, .awaitChange(effect), isOutage: false, in: run.traces)
  }

  func promoteLearner(_ target: Target) {
    let learners = run.configuration(of: .first).learners
    for node in resolve(target, where: { node, _ in learners.contains(node) }) {
      begin("\(target)", run.name(of: node), .awaitChange(deployment.members.promote(node, in: .first, origin)))
    }
  }

  /// The nodes of a target; records the fault as skipped if there are none.
  private func resolve(_ target: Target, where matches: (NodeID, ProcessStatus) -> Bool) -> [NodeID] {
    let nodes = targets.resolveMachines(target, includingFleet: false, onMiss: recordMiss, where: matches)
    if nodes.isEmpty { recordMiss(of: target) }
    return nodes
  }

  private func recordMiss(of target: Target) { record("\(target)", nil, .skipped, "nothing to do it to") }

  /// Records a fault with a duration, and schedules its end.
  @discardableResult
  private func begin(
    _ target: String, _ resolved: String, _ undo: ActiveFault.Undo, _ detail: String? = nil, isOutage: Bool = false
  )
    -> ActiveFault
  {
    let row = row(target, resolved, .injected, detail)
    let begun = run.faults.begin(row, undo, isOutage: isOutage, in: run.traces)
    if let span = fault.span { run.schedule.add(.undo(begun.id), at: run.now + span) }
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
