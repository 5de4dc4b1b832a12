import Raft
import RaftBase

/// The built-in policies that take their settings from `policy.params`.
package enum TunablePolicy: String, Hashable, Sendable, CaseIterable {
  case onDemand = "on-demand"
  case targetTracking = "target-tracking"
  case spotHedge = "spot-hedge"
  case autopilot
  case followWorkload = "follow-workload"
  case riskAware = "risk-aware"

  var summary: String {
    switch self {
    case .onDemand: "as target-tracking, with every node on demand"
    case .targetTracking: "the Kubernetes HPA rule on the cheapest spot pool, with on-demand fallback"
    case .spotHedge: "SkyServe's SpotHedge: spare spot nodes across zones, and on-demand nodes while any is missing"
    case .autopilot: "as target-tracking, and replaces unhealthy voters as Consul's Autopilot does"
    case .followWorkload: "as autopilot, and moves leadership towards the requests as CockroachDB moves leases"
    case .riskAware:
      "sizes for a load forecast at the lead time of a new node, with spares only where notices are too short"
    }
  }

  /// The keys of `policy.params` that it takes.
  package var parameters: [PolicyParameter] {
    switch self {
    case .onDemand:
      [.target, .minimum, .fanOut, .tolerance, .stabilization, .scaleUpPods, .scaleUpPercent, .algorithm, .unhealthy]
    case .targetTracking: Self.onDemand.parameters + [.retry, .voters]
    case .spotHedge:
      [
        .target, .minimum, .fanOut, .extra, .baseOnDemand, .upscale, .downscale, .rateWindow, .algorithm, .unhealthy,
        .retry, .voters,
      ]
    case .autopilot: Self.targetTracking.parameters + [.lastContact, .maxTrailingLogs, .serverStabilization, .standby]
    case .followWorkload: Self.autopilot.parameters + [.aggressiveness, .minStats, .statsWindow, .requests]
    case .riskAware: [.target, .minimum, .fanOut, .margin, .risk, .retry, .voters]
    }
  }

  func makePolicy(_ values: PolicyParameters) -> any MembershipPolicy {
    let market = self == .onDemand ? .onDemand : VoterMarket(rawValue: values.word(.voters)) ?? .keep
    var keeper = VoterKeeper(market: market, retry: values.span(.retry))
    if self == .autopilot || self == .followWorkload {
      (keeper.lastContact, keeper.standbys) = (values.span(.lastContact), values.count(.standby))
      keeper.health = ServerHealth(values)
    }
    if self == .followWorkload { keeper.workload = WorkloadFollower(values) }
    let avoidsUnhealthy = values.word(.unhealthy) == "avoid"
    keeper.avoidsLaggingHeirs = avoidsUnhealthy || self == .followWorkload
    if self == .riskAware { keeper.lastContact = .zero }
    let fleet: any MembershipPolicy =
      switch self {
      case .onDemand: TargetTrackingPolicy(values, market: .onDemand)
      case .targetTracking, .autopilot, .followWorkload: TargetTrackingPolicy(values, market: .spot)
      case .spotHedge: SpotHedgePolicy(values)
      case .riskAware: RiskAwarePolicy(values)
      }
    let policy = ManagedVoters(fleet, keeper: keeper)
    return avoidsUnhealthy ? CrashAvoidance(policy, retry: values.span(.retry)) : policy
  }
}

extension PolicyParameter {
  /// The utilisation to size for.
  static let target = PolicyParameter("target", .number(0.05...1, default: 0.7))
  /// The fewest observers per site.
  static let minimum = PolicyParameter("minimum", .count(0...64, default: 0))
  /// A site with this many followers and observers has a secretary.
  static let fanOut = PolicyParameter("fan_out", .count(2...1_000, default: 8))
  /// The relative deviation from the target that causes no scaling.
  static let tolerance = PolicyParameter("tolerance", .number(0...1, default: 0.1))
  /// Scaling in uses the highest recommendation of this window.
  static let stabilization = seconds("stabilization", default: 300)
  /// A site grows by at most the larger of these in 15 s; without limit if both are 0.
  static let scaleUpPods = PolicyParameter("scale_up_pods", .count(0...1_000, default: 0))
  static let scaleUpPercent = PolicyParameter("scale_up_percent", .count(0...10_000, default: 0))
  /// Whether an autoscaler follows the original algorithm in the rules that have no parameter of their own.
  static let algorithm = PolicyParameter("algorithm", .word(["simplified", "original"]))
  /// Whether crashed nodes and zones, and lagging candidates for leadership, are avoided.
  static let unhealthy = PolicyParameter("unhealthy", .word(["ignore", "avoid"]))
  /// How long a pool is avoided after a rejection or revocation.
  static let retry = seconds("retry", default: 300)
  static let voters = PolicyParameter("voters", .word(VoterMarket.allCases.map(\.rawValue)))
  /// Spare spot observers at each site that needs any.
  static let extra = PolicyParameter("extra", .count(0...16, default: 1))
  /// Observers per site that are always on demand.
  static let baseOnDemand = PolicyParameter("base_on_demand", .count(0...16, default: 0))
  /// How long the load must stay high, or low, before the fleet is resized.
  static let upscale = seconds("upscale", default: 0)
  static let downscale = seconds("downscale", default: 300)
  /// The request rate is the mean of the epochs that ended within this time.
  static let rateWindow = seconds("rate_window", default: 0)
  /// How long a voter may be silent before it is replaced.
  static let lastContact = seconds("last_contact", default: 0)
  /// The most entries that a healthy member lags by; 0 for no limit.
  static let maxTrailingLogs = PolicyParameter("max_trailing_logs", .count(0...1_000_000_000, default: 0))
  /// How long a learner must be healthy before it is promoted, and a voter must lag before it is replaced.
  static let serverStabilization = seconds("server_stabilization", default: 0)
  /// Scales the score of a leadership transfer.
  static let aggressiveness = PolicyParameter("aggressiveness", .number(0...100, default: 1))
  /// How long a leader counts requests before leadership may move.
  static let minStats = seconds("min_stats", default: 30)
  /// The length of each window of request counts.
  static let statsWindow = seconds("stats_window", default: 300)
  /// The requests that attract leadership.
  static let requests = PolicyParameter("requests", .word(["all", "writes"]))
  /// How many mean errors are added to the load forecast.
  static let margin = PolicyParameter("margin", .number(0...10, default: 1))
  /// The share of time for which revocations may be expected to overload a site.
  static let risk = PolicyParameter("risk", .number(0...1, default: 0.005))
  /// Learners that wait to be promoted in place of a failed voter.
  static let standby = PolicyParameter("standby", .count(0...4, default: 0))
}
