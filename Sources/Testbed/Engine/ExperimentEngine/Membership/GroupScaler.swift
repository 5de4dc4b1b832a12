import Raft
import RaftBase
import RaftCloud
import RaftExperiment
import RaftPolicies
import RaftTraces

/// Adds and removes the groups of a Multi-Raft run, one at a time.
final class GroupScaler {
  private let run: RunContext
  private let fleet: Fleet
  private let leadership: Leadership
  /// The group that is added next.
  private(set) var nextGroup: GroupID
  private var booted: [FleetInstance] = []
  /// Whether a group is being added or removed.
  private(set) var isChanging = false

  init(_ run: RunContext, fleet: Fleet, leadership: Leadership) {
    self.run = run
    self.fleet = fleet
    self.leadership = leadership
    nextGroup = GroupID(UInt16(run.spec.group.count))
  }

  /// Requests the instances of a new group, which starts when all of them have booted.
  func add(on type: InstanceTypeName, _ origin: Origin) throws -> ActionLog.Effect {
    for planned in run.plan.initialNodes {
      try fleet.request(
        .voter, at: Placement(site: planned.site, instance: type, market: .onDemand), in: nextGroup, origin)
    }
    isChanging = true
    return .hasKeys(nextGroup)
  }

  func remove(_ group: GroupID, _ origin: Origin) throws(RunError) -> ActionLog.Effect {
    try run.world.removeGroup(group)
    for node in run.configuration(of: group).members {
      run.traces.recorder.attributeChanges(of: node, to: origin.decidedBy)
    }
    isChanging = true
    return .isRemoved(group)
  }

  func instanceBooted(_ instance: FleetInstance) throws(RunError) {
    booted.append(instance)
    guard booted.count == run.plan.initialNodes.count else { return }
    let start = run.now
    let group = try run.world.addGroup(
      on: instance.pool.type, ledFrom: leadership.assignHome(to: nextGroup), by: instance.origin.decidedBy,
      reason: instance.origin.reason)
    for node in run.configuration(of: group).voters {
      guard let index = booted.firstIndex(where: { $0.site == run.site(of: node) }) else {
        throw RunError("\(run.name(of: node)) was started at a site without an instance for it")
      }
      fleet.adoptVoter(node, on: booted.remove(at: index).id, startedAt: start)
    }
    fleet.recordCounts(at: run.now)
    nextGroup = GroupID(group.rawValue + 1)
  }

  /// A new group needs all of its instances, so it is abandoned if one is rejected or lost.
  func instanceEnded(_ instance: FleetInstance) {
    guard isChanging, instance.group == nextGroup else { return }
    let reason = "the new group has no instance at \(run.name(of: instance.site))"
    (isChanging, booted) = (false, [])
    run.fail(.hasKeys(nextGroup), reason)
    for other in fleet.live where other.group == nextGroup { fleet.release(other.id, because: reason) }
  }

  /// Called when the key migration is complete.
  func finished(_ effect: ActionLog.Effect, at time: Instant) {
    isChanging = false
    run.complete(effect, at: time)
  }
}
