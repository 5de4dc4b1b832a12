import Raft

/// One thing that is done to the group at an instant of the safety phase.
///
/// Whom it meets and what else chance decides is drawn when it is carried out, from a stream of its own, so that
/// leaving one fault out of a plan does not change what the others draw. Only how much of a torn write survives, and
/// which bit of a disk flips, come from the simulation's own stream.
package struct PlannedFault: Sendable, Hashable {
  /// Its number in the plan.
  package var number: Int
  /// When it begins.
  package var at: Instant
  /// How long it lasts, where that means something.
  package var span: TimeSpan
  /// What is done.
  package var kind: FaultKind
}
