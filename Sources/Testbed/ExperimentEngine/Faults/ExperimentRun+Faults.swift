import Raft
import RaftExperiment
import RaftNetworkModel
import RaftTraces

/// Injects faults, and says of each what became of it.
extension ExperimentRun {
  /// Does what is due.
  func perform(_ action: Schedule.Action) {
    switch action {
    case .strike(let fault): strike(fault)
    case .undo(let fault): undo(fault)
    case .pollGroup(let group): poll(group)
    case .dismiss(let place): endService(of: place)
    case .interrupt(let place): interrupt(place)
    case .giveBack(let node): giveBack(node)
    case .bringHome(let group): bringHome(group)
    case .pinFirstLeader: pinFirstLeader()
    case .keepBudget: keepBudgetAsPlanned()
    case .drain(let place): drain(place)
    case .wakePolicy: break
    }
  }

  private func strike(_ place: Int) {
    faults.counts.due += 1
    let fault = plan.spec.faults[place].fault
    switch fault {
    case .crash(let target, let restartAfter):
      forEach(target, fault, { $1.isUp }) { node in
        world.perform(.crash, on: node)
        return restartAfter == nil ? nil : .restart(node)
      }
    case .restart(let target):
      forEach(target, fault, { $1 == .down }) { node in
        world.perform(.restart, on: node)
        faults.endAll(at: now, in: traces) { if case .restart(node) = $0 { true } else { false } }
        return nil
      }
    case .pause(let target, _):
      forEach(target, fault, { $1 == .running }) { node in
        world.perform(.pause, on: node)
        return .resume(node)
      }
    case .clock(let target, let error, _):
      forEach(target, fault, { $1 != .over }) { node in
        world.perform(.setClockError(partsPerMillion: Int64((error * 1e6).rounded())), on: node)
        return .clock(node)
      }
    case .disk(let target, let disk, _):
      forEach(target, fault, { $1 != .over }) { node in
        world.perform(.beginDiskFault(disk), on: node)
        return .disk(node, disk)
      }
    case .partition(let partition, _): cut(partition, fault)
    case .link(let patch, _): change(patch, fault)
    case .heal: healEverything(fault)
    case .transfer(let target): transfer(to: target, fault)
    case .add(let site, let membership, let market): add(site, membership, on: market, fault, place)
    case .remove(let target): remove(target, fault)
    case .promote(let target): promote(target, fault)
    case .revoke(let target, let notice): revoke(target, notice: notice, fault)
    }
  }

  /// Does something to each node that a target stands for; what it returns undoes it later.
  func forEach(
    _ target: Target, _ fault: Fault, _ isFit: (NodeID, ProcessStatus) -> Bool,
    _ body: (NodeID) -> FaultInForce.Undoing?
  ) {
    let nodes = resolve(target, where: isFit)
    guard !nodes.isEmpty else { return note(fault, "\(target)", nil, .skipped, "nothing to do it to") }
    faults.counts.injected += 1
    for node in nodes {
      let resolved = name([node])
      if let undoing = body(node) {
        begin(fault, "\(target)", resolved, undoing)
      } else {
        // A machine that is told to start may refuse to.
        let failure = world.state(of: node).failure
        note(fault, "\(target)", resolved, failure == nil ? .injected : .failed, failure)
      }
    }
  }

  /// Records a fault that lasts, and plans its end: as long after this as the spec says, by the run's clock.
  @discardableResult
  func begin(
    _ fault: Fault, _ target: String, _ resolved: String, _ undoing: FaultInForce.Undoing, _ detail: String? = nil
  ) -> FaultInForce {
    let begun = faults.begin(fault, target, resolved, undoing, detail, at: now, in: traces)
    if let span = fault.span { timeline.add(.undo(begun), at: now + span) }
    return begun
  }

  func note(_ fault: Fault, _ target: String, _ resolved: String?, _ outcome: FaultOutcome, _ detail: String?) {
    faults.note(fault, target, resolved, outcome, detail, at: now, in: traces)
  }

  private func undo(_ fault: FaultInForce) {
    if case .change(let effect) = fault.undoing {
      return faults.failed(effect, "nothing had come of it in time", at: now, in: traces)
    }
    guard faults.end(fault, at: now, in: traces) else { return }
    switch fault.undoing {
    case .restart(let node): restartAfterCrash(node)
    case .resume(let node): world.perform(.resume, on: node)
    case .heal(let partition): world.perform(.heal(partition))
    case .restoreLinks(let id): world.perform(.endLinkFault(id))
    case .clock(let node): world.perform(.setClockError(partsPerMillion: 0), on: node)
    case .disk(let node, let disk): world.perform(.endDiskFault(disk), on: node)
    case .change: break
    }
  }

  /// Starts a machine at the end of a crash; if it refuses, that is on record.
  private func restartAfterCrash(_ node: NodeID) {
    world.perform(.restart, on: node)
    guard let failure = world.state(of: node).failure else { return }
    faults.noteRefusedRestart(of: name([node]), failure, at: now, in: traces)
  }

  // MARK: The network

  private func cut(_ partition: PartitionPlan, _ fault: Fault) {
    let target = partition.label(partition.parts.map { $0.map(\.description) })
    let parties = partition.parts.map { part in part.map { party($0) } }
    do throws(NetworkError) {
      let id = try world.begin(partition.cut(parties.map { $0.flatMap(\.places) }))
      faults.counts.injected += 1
      begin(fault, target, partition.label(parties.map { $0.flatMap(\.names) }), .heal(id))
    } catch {
      note(fault, target, nil, .failed, "\(error)")
    }
  }

  private func change(_ patch: LinkPatch, _ fault: Fault) {
    let target = patch.label(all: ["all"])
    do throws(NetworkError) {
      let id = try world.beginLinkFault(patch.changes(sites: plan.spec.sites))
      faults.counts.injected += 1
      begin(fault, target, patch.label(all: plan.spec.sites), .restoreLinks(id))
    } catch {
      note(fault, target, nil, .failed, "\(error)")
    }
  }

  private func healEverything(_ fault: Fault) {
    faults.counts.injected += 1
    for id in faults.linkFaults { world.perform(.endLinkFault(id)) }
    world.perform(.healAll)
    faults.endAll(at: now, in: traces, where: \.isOfNetwork)
    note(fault, "", nil, .injected, nil)
  }
}
