import Raft
import RaftReplica

/// Receives a node's events, on its event loop.
package protocol NodeObserver: AnyObject, Sendable {
  /// Whether the node runs in an experiment, where `group.heartbeat` also sets an observer's timeouts, as in the simulator.
  var isExperiment: Bool { get }
  /// Whether ``observe(_:applied:at:)`` is to get every applied command.
  var reportsApplied: Bool { get }
  func observe(_ events: ContiguousArray<Event>, applied: ContiguousArray<AppliedCommand>, at now: Instant)
  func interruptionAnnounced(timeLeft: TimeSpan, at now: Instant)
  func turnEnded()
}

extension NodeObserver {
  package var isExperiment: Bool { false }
  package var reportsApplied: Bool { false }
  package func interruptionAnnounced(timeLeft: TimeSpan, at now: Instant) {}
  package func turnEnded() {}
}
