import Raft
import RaftKeyValue

/// One phase of a workload: the clients' behaviour from `start` until the next phase.
package struct LoadPhase: Hashable, Sendable {
  /// When the phase begins, since the start of the run.
  package var start: TimeSpan
  /// The mix of operations.
  package var mix: OperationMix
  /// When operations begin.
  package var arrival: Arrival
  /// In a closed loop, the mean of an exponentially distributed time that is added to each think time.
  package var thinkJitter = TimeSpan.zero
  /// How keys are chosen.
  package var keys: KeyDistribution
  /// How many keys exist at the start.
  package var keyCount: Int
  /// How long values are.
  package var value: ValueSize
  /// How fresh reads must be.
  package var consistency: ReadConsistency

  package init(
    start: TimeSpan, mix: OperationMix, arrival: Arrival, keys: KeyDistribution, keyCount: Int, value: ValueSize,
    consistency: ReadConsistency
  ) {
    self.start = start
    self.mix = mix
    self.arrival = arrival
    self.keys = keys
    self.keyCount = keyCount
    self.value = value
    self.consistency = consistency
  }
}
