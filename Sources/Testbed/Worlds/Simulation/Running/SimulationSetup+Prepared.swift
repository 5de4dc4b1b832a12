import Raft
import RaftKeyValue
import RaftNetworkModel
import RaftStorage

extension SimulationSetup {
  /// Distributes the keys over the `groups` initial groups.
  package mutating func prepare(_ keys: PreparedKeys, groups: Int) {
    let ids = (0..<groups).map { GroupID(UInt16($0)) }
    guard ids.count > 1 else {
      prepared = [keys]
      return
    }
    let router = KeyRouter(groups: ids)
    prepared = ids.map { keys.share(of: $0, by: router) }
  }
}

extension Simulation {
  /// The settings of a group's servers. A group that is added later begins without keys: they are moved to it.
  func serverSettings(of group: GroupID) -> ServerSettings {
    var settings = setup.server
    settings.state.prepared = setup.prepared.indices.contains(group.slot) ? setup.prepared[group.slot] : nil
    settings.snapshotModel = groups[group.slot].snapshots
    settings.commands = groups[group.slot].commands
    settings.state.hashes = groups[group.slot].hashes
    settings.takesBundles = isWeighted
    return settings
  }

  /// The same on a machine, whose speed bounds a turn.
  func serverSettings(of group: GroupID, on machine: MachineModel) -> ServerSettings {
    var settings = serverSettings(of: group)
    settings.operationsPerTurn = min(settings.operationsPerTurn, ServiceTimes(machine).operationsPerTurn)
    return settings
  }

  /// Where the prepared keys are in a group's log; nil if all nodes have them for free. They take index 1, so that no log goes
  /// back to the beginning and no other node can get the keys by replaying one.
  func preparedPosition(of group: GroupID) -> LogPosition? {
    let settings = serverSettings(of: group)
    guard settings.snapshotModel != nil, settings.state.prepared != nil else { return nil }
    return LogPosition(index: LogIndex(1), term: .zero)
  }

  /// The snapshot of the prepared keys that a group's first members start from.
  func initialSnapshot(of group: GroupID, _ configuration: Configuration, for node: NodeID) -> SnapshotSave? {
    let settings = serverSettings(of: group)
    guard let model = settings.snapshotModel, let last = preparedPosition(of: group) else { return nil }
    let isWitness = configuration.isWitness(node)
    let store = Store(settings.state.inMemory)
    return SnapshotSave(
      description: SnapshotDescription(last: last, configuration: configuration),
      content: isWitness ? SnapshotModel.unshared(store) : model.snapshot(of: store, at: last.index), replacesLog: false
    )
  }
}
