import Raft
import RaftBase

/// Autopilot's lag limit and stabilization time, sampled at each decision.
struct ServerHealth {
  let stabilization: TimeSpan
  private let lastContact: TimeSpan
  private let maxTrailingLogs: Int
  private var healthySince: [NodeID: Instant] = [:]
  private var laggingSince: [NodeID: Instant] = [:]

  init(_ values: PolicyParameters) {
    (stabilization, lastContact) = (values.span(.serverStabilization), values.span(.lastContact))
    maxTrailingLogs = values.count(.maxTrailingLogs)
  }

  private var isEnabled: Bool { stabilization > .zero || maxTrailingLogs > 0 }

  mutating func record(_ group: GroupObservation, in observation: Observation) {
    // Without a leader the last verdicts stand, or no standby could replace a lost leader.
    guard isEnabled, let leader = observation.leader(of: group) else { return }
    let (wasHealthy, wasLagging) = (healthySince, laggingSince)
    (healthySince, laggingSince) = ([:], [:])
    for node in observation.nodes where node.isServing && node.id != leader.id {
      guard let health = node.health, health.isHealthy, health.lastContact <= lastContact else { continue }
      if maxTrailingLogs == 0 || observation.backlog(of: node, leader) <= Double(maxTrailingLogs) {
        healthySince[node.id] = wasHealthy[node.id] ?? observation.at
      } else if !leader.isSaturated, !node.isSaturated {
        // Under overload a successor would lag too, and its state transfer would add to the load.
        laggingSince[node.id] = wasLagging[node.id] ?? observation.at
      }
    }
  }

  func mayPromote(_ learner: NodeObservation, at now: Instant) -> Bool {
    learner.isServing && (!isEnabled || healthySince[learner.id].map { now - $0 >= stabilization } == true)
  }

  func keepsLagging(_ voter: NodeID, at now: Instant) -> Bool {
    laggingSince[voter].map { now - $0 >= stabilization } ?? false
  }
}

extension Observation {
  /// A member's lag without the writes of one round trip, which distance alone keeps unacknowledged.
  fileprivate func backlog(of member: NodeObservation, _ leader: NodeObservation) -> Double {
    Double(member.health?.lag ?? 0) - writesPerSecond * roundTrip(from: leader, to: member).seconds
  }

  /// Whether a member's backlog exceeds a quarter of a second of writes, and the few entries that may arrive together.
  func isBehind(_ member: NodeObservation, _ leader: NodeObservation) -> Bool {
    backlog(of: member, leader) > max(4, writesPerSecond / 4)
  }

  func roundTrip(from node: NodeObservation, to other: NodeObservation) -> TimeSpan {
    sites.first { $0.id == node.site }?.roundTrips[other.site] ?? .zero
  }
}
