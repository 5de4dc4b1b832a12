import Raft
import RaftBase
import RaftPolicies

/// The membership policy, with its schedule and limits.
package struct PolicyPlan: Hashable, Sendable {
  package var choice = PolicyChoice.none
  /// How long an epoch is: a policy decides at the end of each.
  package var epoch = TimeSpan.seconds(60)
  /// The policy is first invoked at an epoch end at or after this time; nil for the start of the run.
  package var from: TimeSpan?
  /// The maximum number of instances per site, voters included; nil for ``ExperimentSpec/instanceLimits``'s default.
  package var instancesPerSite: Int?
  /// The maximum total number of instances, voters included; nil for the default.
  package var instances: Int?
  /// The default limits of a small fleet. Stored specs spell them out, so they do not count as ignored settings.
  static let leastDefaults = (perSite: 32, total: 64)
  /// The maximum number of groups.
  package var groups = defaultGroups
  package static let defaultGroups = 16
  /// Named parameters: any for a command, validated ones for a built-in policy.
  package var parameters: [JSONValue.Member] = []
  /// The events that a command may be woken for; nil for those that it asks for.
  package var wakeUps: Set<PolicyEvent.Kind>?
  /// What a command's first late or invalid reply, or its exit, does to the run; nil means `continue`.
  package var onFailure: FailureHandling?
  /// Whether observations and replies are written to the run directory; nil means true for external policies only.
  package var isRecorded: Bool?
  /// Whether to fall back to on-demand instances when a pool is empty; nil means true except for `static` and
  /// `external`.
  package var fallsBack: Bool?
  /// The market in which a policy that only sizes a fleet keeps the voters; nil leaves them unmanaged.
  package var voters: VoterMarket?
  /// How long a stopped member is waited for; nil means ``defaultWait`` for built-in policies, and leaves it to a command.
  package var waitForStopped: TimeSpan?
  package static let defaultWait = TimeSpan.seconds(300)
  /// The market in which a policy buys learners with plain Raft; nil for `group.market`.
  package var learners: Purchase?

  package enum FailureHandling: String, CaseIterable, Sendable {
    case `continue`
    case stop
  }
}

/// A policy by its name, with its settings.
package enum PolicyChoice: Hashable, Sendable {
  /// No policy: lost instances are not replaced.
  case none
  /// A built-in policy.
  case shipped(ShippedPolicy)
  /// A policy registered under this name by the program that runs the spec.
  case registered(String)
  /// An external command that is queried for decisions.
  case external(command: [String], timeout: TimeSpan, lookahead: Lookahead)

  /// The name that specs use.
  package var name: String {
    switch self {
    case .none: "none"
    case .shipped(let policy): policy.name
    case .registered(let name): name
    case .external(let command, _, _): BundledCommand.allCases.first { $0.command == command }?.rawValue ?? "external"
    }
  }
}

extension ExperimentSpec {
  /// The most read leases that a leader grants.
  static let mostLeaseHolders = 128

  /// The most instances that a policy may have. By default, a large fleet has room to be replaced all at once.
  package var instanceLimits: (perSite: Int, total: Int) {
    let planned = sites.indices.map { site in
      (fleet.observers + fleet.secretaries).filter { $0.site == sites[site] }.reduce(0) { $0 + $1.count }
        + nodes.count { $0.site.slot == site }
    }
    return (
      policy.instancesPerSite ?? max(PolicyPlan.leastDefaults.perSite, 2 * (planned.max() ?? 0)),
      policy.instances ?? max(PolicyPlan.leastDefaults.total, 2 * planned.reduce(0, +))
    )
  }

  /// How long an epoch of markets and policies is; the last one may be shorter.
  package var epochLength: TimeSpan { policy.epoch }

  /// How many epochs the run has.
  package var epochCount: Int {
    let (whole, rest) = duration.nanoseconds.quotientAndRemainder(dividingBy: epochLength.nanoseconds)
    return Int(whole) + (rest > 0 ? 1 : 0)
  }
}

extension ExperimentSpec {
  /// How long a stopped member is kept from the policy as lost; nil if no instance stops, or the policy decides for itself.
  package var waitForStopped: TimeSpan? {
    guard stopsInstances else { return nil }
    return switch policy.choice {
    case .shipped: policy.waitForStopped ?? PolicyPlan.defaultWait
    case .external(let command, _, _) where BundledCommand.allCases.map(\.command).contains(command):
      policy.waitForStopped ?? PolicyPlan.defaultWait
    case .none, .registered, .external: policy.waitForStopped
    }
  }
}
