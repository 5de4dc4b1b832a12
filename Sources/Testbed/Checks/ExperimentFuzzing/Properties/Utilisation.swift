import Raft
import RaftExperiment
import RaftExperimentEngine
import RaftLinkPlans
import RaftNetworkModel
import RaftTraces
import RaftWorkload

/// An upper bound on the share of the narrowest NIC or link that a workload needs, if one node does all the work.
///
/// It follows from the offered load, not from measured traffic: a retry storm must not excuse the failures that it causes.
/// CPUs and disks are far from their limits at the rates that are drawn.
struct Utilisation {
  /// Headers and keys, per message.
  private static let overhead = 200.0

  private var reads = 0.0
  private var replication = 0.0
  /// How long a state transfer takes over the narrowest NIC or link.
  private(set) var transferSeconds = 0.0

  init(_ run: FinishedRun) throws {
    let (spec, plan) = (run.spec, try RunPlan(run.spec))
    let types = spec.sites.flatMap(spec.memberTypes) + [spec.fleet.instance]
    let limits = types.map { plan.machine(of: $0).egress } + [spec.links.bandwidth]
    let capacity = limits.compactMap { $0.map { Double($0.bitsPerSecond) / 8 } }.min() ?? .infinity
    let nodes = try run.rows(MembershipRow.self).map(\.counts).map {
      $0.voters + $0.learners + $0.secretaries + $0.observers
    }
    for phase in spec.workload {
      let share = (Double(Self.largest(phase.load.value)) + Self.overhead) / capacity
      let rate = phase.sites.reduce(0) { $0 + Self.peakRate(phase.arrival(at: $1)) }
      reads = max(reads, rate * share)
      replication = max(replication, rate * (1 - phase.load.mix.readShare) * share * Double(nodes.max() ?? 1))
      transferSeconds = max(transferSeconds, Double(phase.load.keyCount) * share)
    }
  }

  var hasSpareCapacity: Bool { reads + replication < 0.5 }
  /// Whether log replication alone may saturate the leader, so that no replica can catch up.
  var isWriteBound: Bool { replication >= 0.5 }

  private static func largest(_ size: ValueSize) -> Int {
    switch size {
    case .constant(let bytes): bytes
    case .uniform(let range): range.upperBound
    }
  }

  private static func peakRate(_ arrival: Arrival) -> Double {
    switch arrival {
    case .poisson(let rate), .constant(let rate): rate
    case .trace(let points): points.map(\.rate).max() ?? 0
    case .closed(let clients, let think): Double(clients) / think.seconds
    }
  }
}
