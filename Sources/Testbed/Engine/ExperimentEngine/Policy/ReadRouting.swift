import Raft
import RaftExperiment
import RaftKeyValue
import RaftWorkload

extension ExperimentSpec {
  /// Whether clients send reads to observers at a moment. `leader-only` applies to linearizable reads only.
  func observersServeReads(at moment: Instant) -> Bool {
    let phase = workload.last { .zero + $0.load.start <= moment } ?? workload.first
    return clients.linearizableReads != .leaderOnly || phase?.load.consistency != .linearizable
  }
}
