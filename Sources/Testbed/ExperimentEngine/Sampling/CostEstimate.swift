import Raft
import RaftBase
import RaftCloud
import RaftExperiment
import RaftTraces

extension Deployment {
  /// The variance of a sampled run's cost, in square dollars; nil if the run is not sampled or not billed.
  func costVariance() throws -> Double? {
    guard run.spec.costs != nil, let groups = run.world.recording.transfer?.groups else { return nil }
    let transfer = try groups.map {
      Double(try run.spec.transferCost(bytes: $0.bytes, crossZoneBytes: $0.crossZoneBytes).nanoUSD) / 1e9
    }
    // Elections and catch-ups, which vary by about an election timeout, decide when instances are requested and released.
    let hours = run.spec.group.raft.electionTimeout.upperBound.seconds / 3_600
    let instances = fleet.added.map { Double(bill.billedPrice(of: $0).nanoUSDPerHour) / 1e9 * hours }
    return instances.reduce(RandomGroups(clock: run.traces.clock).variance(of: transfer)) { $0 + $1 * $1 }
  }
}
