import Raft
import RaftBase
import RaftCloud
import RaftPolicies
import RaftWorkload

extension ExperimentSpec {
  /// The state on a machine that holds replicas: that of one group, or of all that share it.
  var stateBytesPerMachine: Double { stateBytes * Double(MachineLayout(self)?.mostReplicas ?? 1) / Double(group.count) }

  /// The types on offer that can take only witnesses and secretaries.
  package var typesWithoutRoomForState: Set<InstanceTypeName> {
    let state = stateBytesPerMachine
    return Set(pools.map(\.id.type)).filter { state > Double(memoryBytes(of: $0) ?? .max) }
  }

  /// The keys and values that are preloaded or that open loops insert. The log and the store's overhead are not counted.
  package var stateBytes: Double {
    var (bytes, records, counters) = (0.0, 0, 0)
    // A short prefix and a number.
    let keyBytes = 8.0
    for (index, phase) in workload.enumerated() {
      let (load, end) = (phase.load, workload.dropFirst(index + 1).first?.load.start ?? duration)
      if load.mix.share(of: [.increment]) > 0 { counters = max(counters, load.keyCount) }
      guard load.mix.usesValues else { continue }
      let operations = phase.sites.reduce(0) { $0 + phase.arrival(at: $1).openLoopCount(in: end - load.start) }
      let added = Double(max(0, load.keyCount - records)) + operations * load.mix.share(of: [.insert])
      bytes += added * (keyBytes + load.value.meanBytes)
      records = max(records, load.keyCount)
    }
    return bytes + Double(counters) * keyBytes
  }
}
