/// Decides at the end of every epoch how the membership should change.
///
/// ```swift
/// struct OneObserverEverywhere: MembershipPolicy {
///   mutating func decide(_ observation: Observation) -> [ProposedAction] { ... }
/// }
/// ```
///
/// A policy proposes actions, and ``ActionRules`` decides which are allowed. A policy must depend only on the
/// observations it has seen, so that runs are reproducible.
package protocol MembershipPolicy {
  /// How many future epochs it needs in ``Observation/forecasts``; none by default.
  var lookahead: Lookahead { get }

  /// The proposed actions, in order of priority.
  mutating func decide(_ observation: Observation) -> [ProposedAction]

  /// The events for which ``react(to:)`` is called; none by default.
  var wakeUps: Set<PolicyEvent.Kind> { get }

  /// The actions proposed during an epoch. Events that coincide with the end of an epoch go to ``decide(_:)``.
  mutating func react(to observation: Observation) -> [ProposedAction]

  /// The policy's internal faults since the last call; a policy written in Swift has none.
  mutating func takeFaults() -> [PolicyFault]

  /// The external policy that this is or wraps.
  var external: ExternalPolicy? { get }
}

extension MembershipPolicy {
  package var lookahead: Lookahead { .epochs(0) }

  package var wakeUps: Set<PolicyEvent.Kind> { [] }

  package mutating func react(to observation: Observation) -> [ProposedAction] { [] }

  package mutating func takeFaults() -> [PolicyFault] { [] }

  package var external: ExternalPolicy? { nil }
}

/// A policy that adds behaviour to another one.
package protocol PolicyWrapper: MembershipPolicy {
  var policy: any MembershipPolicy { get set }
}

extension PolicyWrapper {
  package var lookahead: Lookahead { policy.lookahead }
  package var external: ExternalPolicy? { policy.external }

  package mutating func takeFaults() -> [PolicyFault] { policy.takeFaults() }
}
