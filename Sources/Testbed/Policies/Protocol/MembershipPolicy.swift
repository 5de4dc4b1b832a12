/// Decides at the end of every epoch how the membership should change.
///
/// ```swift
/// struct OneObserverEverywhere: MembershipPolicy {
///   mutating func decide(_ observation: Observation) -> [ProposedAction] { ... }
/// }
/// ```
///
/// A policy proposes; ``ActionRules`` says what may happen. It must depend on nothing but the observations it has seen, so
/// that a run can be repeated.
package protocol MembershipPolicy {
  /// How many epochs to come it wants to be told about in ``Observation/forecasts``; none unless it says otherwise.
  var lookahead: Lookahead { get }

  /// What should change now, most wanted first.
  mutating func decide(_ observation: Observation) -> [ProposedAction]

  /// The events for which ``react(to:)`` is called; none unless the policy says so.
  var wakeUps: Set<PolicyEvent.Kind> { get }

  /// What should change before the epoch ends. Events that coincide with the end of an epoch go to ``decide(_:)``.
  mutating func react(to observation: Observation) -> [ProposedAction]

  /// What went wrong inside the policy since the last call; a policy written in Swift has nothing to tell.
  mutating func takeFaults() -> [PolicyFault]

  /// The external policy that this is or wraps.
  var external: ExternalPolicy? { get }
}

extension MembershipPolicy {
  /// None.
  package var lookahead: Lookahead { .epochs(0) }

  package var wakeUps: Set<PolicyEvent.Kind> { [] }

  package mutating func react(to observation: Observation) -> [ProposedAction] { [] }

  /// Nothing.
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
