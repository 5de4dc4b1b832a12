import RaftKeyValue

extension PreparedKeys {
  /// The keys that exist when a workload begins: as many as the phase with the most keys has, of the families that the
  /// phases use. Their values are as long as those that the first phase with the key writes.
  package convenience init(for phases: [LoadPhase]) {
    var runs: [Run] = []
    var (records, counters) = (0, 0)
    for phase in phases {
      if phase.mix.concernsRecords, phase.keyCount > records {
        runs.append(
          Run(
            prefix: WorkloadKey.Family.record.rawValue, numbers: records..<phase.keyCount,
            content: .text(phase.value.range)))
        records = phase.keyCount
      }
      if phase.mix.kinds.contains(.increment) { counters = max(counters, phase.keyCount) }
    }
    if counters > 0 {
      runs.append(Run(prefix: WorkloadKey.Family.counter.rawValue, numbers: 0..<counters, content: .zero))
    }
    self.init(runs)
  }
}
