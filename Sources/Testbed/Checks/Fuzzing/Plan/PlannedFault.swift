import Raft

/// A fault that is injected into the group at a given time in the safety phase.
///
/// Its target and other random choices are drawn at injection time from its own stream, so that removing one fault from
/// a plan does not change what the others draw. Only how much of a torn write survives, and which bit of a disk flips,
/// come from the simulation's own stream.
package struct PlannedFault: Sendable, Hashable {
  /// Its number in the plan.
  package var number: Int
  /// When it begins.
  package var at: Instant
  /// Its duration, for kinds that have one.
  package var span: TimeSpan
  package var kind: FaultKind
}
