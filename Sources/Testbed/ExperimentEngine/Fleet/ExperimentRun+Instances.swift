import Raft
import RaftBase
import RaftCloud
import RaftExperiment
import RaftTraces

/// Records the life cycles of instances.
extension ExperimentRun {
  /// The rows of `instances.csv`, once the markets have finished.
  var instanceRows: [InstanceRow] { fleet.fleetInstances.filter { !$0.isInitial }.map(row) }

  private func row(of fleetInstance: FleetManager.FleetInstance) -> InstanceRow {
    let instance = fleet.markets.instances[fleetInstance.instance.slot]
    var row = InstanceRow.blank
    (row.instance, row.role) = (instance.id.slot, fleetInstance.requestedRole)
    (row.group, row.site) = (
      traces.recorder.names.group(fleetInstance.group.place), plan.spec.sites[fleetInstance.site.slot]
    )
    (row.market, row.requested, row.launched) = (
      instance.purchase.rawValue, instance.requested, instance.phase.launched
    )
    (row.end, row.endedBy) = end(of: fleetInstance)
    guard let startedAt = fleetInstance.startedAt else { return row }
    // With real processes, the engine acts slightly after the markets' events.
    let (started, end) = (min(startedAt, row.end), row.end)
    (row.node, row.started) = (fleetInstance.name, started)
    row.ready = fleetInstance.caughtUp.map { min(max($0.at, started), end) }
    row.bytesReceived = fleetInstance.caughtUp?.bytesReceived
    row.draining = fleetInstance.drainingSince.flatMap { $0 <= end ? $0 : nil }
    return row
  }

  private func end(of fleetInstance: FleetManager.FleetInstance) -> (Instant, InstanceEnd) {
    switch fleet.markets.instances[fleetInstance.instance.slot].phase {
    case .ended(_, let at, .user): (at, .user)
    case .ended(_, let at, .provider): (at, .provider)
    case .ended(_, let at, .endOfRun): (at, .endOfRun)
    case .refused(let at, _): (at, .rejection)
    case .cancelled(let at): if case .starting = fleetInstance.state { (at, .endOfRun) } else { (at, .user) }
    case .pending, .booting, .running: preconditionFailure("the markets have not finished")
    }
  }
}
