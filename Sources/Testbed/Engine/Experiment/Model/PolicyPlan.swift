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
  /// The maximum number of instances per site, voters included.
  package var instancesPerSite = 32
  /// The maximum total number of instances, voters included.
  package var instances = 64
  /// The maximum number of groups.
  package var groups = 16
  /// Named parameters: any for a command, validated ones for a built-in policy.
  package var parameters: [JSONValue.Member] = []
  /// The events that a command is woken for.
  package var wakeUps: Set<PolicyEvent.Kind> = []
  /// Whether observations and replies are written to the run directory; nil means true for external policies only.
  package var isRecorded: Bool?
  /// Whether to fall back to on-demand instances when a pool is empty; nil means true except for `static` and
  /// `external`.
  package var fallsBack: Bool?
  /// The market in which a policy that only sizes a fleet keeps the voters; nil leaves them unmanaged.
  package var voters: VoterMarket?
  /// The market in which a policy buys learners with plain Raft; nil for `group.market`.
  package var learners: Purchase?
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
    case .external: "external"
    }
  }
}

/// Fast-forward: transients are simulated in full, and a window of each steady state stands for the rest of it.
package struct Sampling: Hashable, Sendable {
  /// A steady state is measured again at every multiple of this.
  package var epoch = TimeSpan.seconds(3_600)
  /// The minimum time for which a steady state is measured.
  package var window = TimeSpan.seconds(10)
  /// The relative change in a rate trace that starts a new segment.
  package var loadChange = 0.02
  /// Whether the spec says `sampling: auto`.
  package var isAutomatic = false

  static let automatic = Sampling(window: .seconds(1), isAutomatic: true)
  /// With `auto`, the target for all windows together, in seconds and operations, capped at a share of the run.
  package static let budget = (seconds: 200.0, operations: 100_000.0, share: 0.1)

  /// The minimum share of a run that its windows cover.
  func leastShare(of duration: TimeSpan) -> Double {
    max(
      min(1, window.seconds / epoch.seconds),
      isAutomatic ? min(Self.budget.share, Self.budget.seconds / duration.seconds) : 0)
  }
}

extension ExperimentSpec {
  /// How long an epoch of markets and policies is; the last one may be shorter.
  package var epochLength: TimeSpan { policy.epoch }

  /// How many epochs the run has.
  package var epochCount: Int {
    let (whole, rest) = duration.nanoseconds.quotientAndRemainder(dividingBy: epochLength.nanoseconds)
    return Int(whole) + (rest > 0 ? 1 : 0)
  }
}
