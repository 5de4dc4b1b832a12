import Raft
import RaftBase
import RaftPolicies

/// The policy that decides about the membership, and how often.
package struct PolicyPlan: Hashable, Sendable {
  /// Which policy.
  package var choice = PolicyChoice.none
  /// How long an epoch is: a policy decides at the end of each.
  package var epoch = TimeSpan.seconds(60)
  /// The policy is first asked at the end of an epoch from this time on; nil for the start.
  package var from: TimeSpan?
  /// The most instances at one site, voters included.
  package var instancesPerSite = 32
  /// The most instances in all, voters included.
  package var instances = 64
  /// The most groups.
  package var groups = 16
  /// Named parameters: any for a command, validated ones for a built-in policy.
  package var parameters: [JSONValue.Member] = []
  /// The events that a command is woken for.
  package var wakeUps: Set<PolicyEvent.Kind> = []
  /// Whether observations and replies are written to the run directory; nil for commands only.
  package var isRecorded: Bool?
  /// Whether on-demand instances stand in for an empty pool; nil for all but `static` and `external`.
  package var fallsBack: Bool?
  /// Where a policy that only sizes a fleet keeps the voters; nil leaves them alone.
  package var voters: VoterMarket?
  /// Where a policy buys learners with plain Raft; nil for `group.market`.
  package var learners: Purchase?
}

/// A policy by its name, with its settings.
package enum PolicyChoice: Hashable, Sendable {
  /// No policy: lost instances are not replaced.
  case none
  /// One that comes with eraft.
  case shipped(ShippedPolicy)
  /// One that the program which runs the spec has registered under this name.
  case registered(String)
  /// A command that is asked.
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
  /// A steady state is measured anew at every multiple of this.
  package var epoch = TimeSpan.seconds(3_600)
  /// How long a steady state is measured, at least.
  package var window = TimeSpan.seconds(10)
  /// By what share a rate trace must move to start a new segment.
  package var loadChange = 0.02
  /// Whether the spec says `sampling: auto`.
  package var isAutomatic = false

  static let automatic = Sampling(window: .seconds(1), isAutomatic: true)
  /// With `auto`, all windows together have this many seconds and operations, up to a share of the run.
  package static let budget = (seconds: 200.0, operations: 100_000.0, share: 0.1)

  /// The share of a run that its windows take at least.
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
