import Raft
import RaftExperiment
import RaftNetworkModel
import RaftTraces

/// Injects the spec's faults, and undoes them.
struct FaultRunner {
  private let deployment: Deployment
  private let targets: TargetResolver
  private var run: RunContext { deployment.run }

  init(_ deployment: Deployment) {
    self.deployment = deployment
    targets = TargetResolver(deployment)
  }

  func inject(faultAt index: Int) {
    run.faults.due += 1
    let fault = run.spec.faults[index].fault
    fault.inject(with: FaultInjection(deployment: deployment, targets: targets, fault: fault, index: index))
  }

  func undo(_ id: FaultID) {
    guard let fault = run.faults.active.first(where: { $0.id == id }) else { return }
    if case .awaitChange(let effect) = fault.undo {
      return run.faults.failed(effect, "nothing had come of it in time", at: run.now, in: run.traces)
    }
    run.faults.end(fault, at: run.now, in: run.traces)
    switch fault.undo {
    case .node(let node, let operation):
      run.world.perform(operation, on: node)
      guard case .restart = operation, let failure = run.world.state(of: node).failure else { return }
      let name = run.name(of: node)
      run.faults.record(
        FaultRow(at: run.now, fault: "restart", target: name, resolved: name, outcome: .failed, detail: failure),
        in: run.traces
      )
    case .network(let operation): run.world.perform(operation)
    case .partition(let partition): run.world.perform(.heal(partition.id))
    case .awaitChange, .nothing: break
    }
  }

  /// A node that starts in a partitioned zone is cut off with it. The network knows sites, but not zones.
  func extendPartitions(to node: NodeID) {
    for fault in run.faults.active {
      guard case .partition(let old) = fault.undo else { continue }
      var new = old
      new.places = zip(old.plan.parts, old.places).map { part, places in
        zip(part, places).map { targets.isZone($0, of: node) ? targets.party($0).places : $1 }
      }
      guard new.places != old.places else { continue }
      // The new partition begins before the old one heals, or real packets would pass in between.
      do { new.id = try run.world.begin(new.plan.cut(new.places.map { $0.flatMap { $0 } })) } catch {
        let name = run.name(of: node)
        run.faults.record(
          FaultRow(at: run.now, fault: "partition", target: name, resolved: name, outcome: .failed, detail: "\(error)"),
          in: run.traces)
        continue
      }
      run.world.perform(.heal(old.id))
      run.faults.setUndo(of: fault, to: .partition(new))
    }
  }
}
