import Raft
import RaftExperiment
import RaftNetworkModel
import RaftTraces

/// Runs scheduled actions, and injects and undoes faults.
extension ExperimentRun {
  func perform(_ action: Schedule.Action) {
    switch action {
    case .inject(let index): inject(faultAt: index)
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

  private func inject(faultAt index: Int) {
    faults.due += 1
    let fault = plan.spec.faults[index].fault
    fault.inject(with: FaultInjection(run: self, fault: fault, index: index))
  }

  private func undo(_ fault: ActiveFault) {
    if case .awaitChange(let effect) = fault.undo {
      return faults.failed(effect, "nothing had come of it in time", at: now, in: traces)
    }
    guard faults.end(fault, at: now, in: traces) else { return }
    switch fault.undo {
    case .node(let node, let operation):
      world.perform(operation, on: node)
      guard case .restart = operation, let failure = world.state(of: node).failure else { return }
      let name = name([node])
      faults.record(
        FaultRow(at: now, fault: "restart", target: name, resolved: name, outcome: .failed, detail: failure), in: traces
      )
    case .network(let operation): world.perform(operation)
    case .awaitChange: break
    }
  }
}
