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

  func skippedEntries(missedBy member: NodeID, match: LogIndex, until moment: Instant) -> Int {
    guard let fastForward, simulation.memberIDs.contains(member) else { return 0 }
    let (count, isGrowing) = simulation.skippedEntries(missedBy: member, match: match)
    guard isGrowing, moment > now else { return Int(count) }
    return Int(count + fastForward.entries(of: simulation.group(of: member), in: now..<moment, simulation))
  }
}
