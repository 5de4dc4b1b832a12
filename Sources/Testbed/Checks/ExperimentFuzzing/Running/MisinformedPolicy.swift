import RaftExperiment
import RaftPolicies

/// A built-in policy whose observations a mutant distorts.
struct MisinformedPolicy: PolicyWrapper {
  typealias Distortion = @Sendable (inout NodeObservation, Observation) -> Void

  var policy: any MembershipPolicy
  let distort: Distortion

  /// Replaces a spec's built-in policy; returns the registry to run the spec with.
  static func install(in spec: inout ExperimentSpec, _ distort: @escaping Distortion) throws -> PolicyRegistry {
    var registry = PolicyRegistry()
    guard case .shipped(let shipped) = spec.policy.choice else { return registry }
    spec.policy.choice = .registered("misinformed")
    try registry.register(
      .init(name: "misinformed", summary: "") { MisinformedPolicy(policy: shipped.makePolicy(), distort: distort) })
    return registry
  }

  var wakeUps: Set<PolicyEvent.Kind> { policy.wakeUps }

  mutating func decide(_ observation: Observation) -> [ProposedAction] { policy.decide(view(of: observation)) }
  mutating func react(to observation: Observation) -> [ProposedAction] { policy.react(to: view(of: observation)) }

  private func view(of observation: Observation) -> Observation {
    var view = observation
    for index in view.nodes.indices { distort(&view.nodes[index], observation) }
    return view
  }
}
