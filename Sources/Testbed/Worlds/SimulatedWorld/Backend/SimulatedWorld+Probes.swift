import Raft
import RaftExperimentEngine
import RaftSimulation

/// Monitoring reads the simulated nodes directly, and sends no messages.
extension SimulatedWorld {
  func probeLeader(of group: GroupID, completion: @escaping (LeaderProbe?) -> Void) {
    guard let leader = simulation.leader(of: group), let view = simulation.view(from: leader) else {
      return completion(nil)
    }
    completion(LeaderProbe(view: view, stateBytes: simulation.stateBytes(of: leader)))
  }
}
