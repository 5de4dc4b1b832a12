import Raft
import RaftPolicies
import RaftTraces

/// Finds the decisions that a full run may make differently, by showing two copies of a policy a lower and a higher load.
///
/// The copies decide nothing, so a built-in policy and an external one, which cannot be copied, get the same run.
struct DecisionSensitivity {
  private var copies: [(policy: any MembershipPolicy, sign: Double)]
  private var marginal: (count: Int, first: Instant)?

  /// `policy` must have value semantics.
  init(_ policy: any MembershipPolicy) { copies = [(policy, -1), (policy, 1)] }

  /// `proposals` are the reply that `policy` has just given to `observation`.
  mutating func compare(_ proposals: [ProposedAction], of policy: any MembershipPolicy, in observation: Observation) {
    let (margin, actions) = (Self.margin(of: observation), proposals.map(\.action))
    var differs = false
    for index in copies.indices {
      let varied = observation.scalingLoad(by: 1 + copies[index].sign * margin)
      guard copies[index].policy.answer(varied).map(\.action) != actions else { continue }
      differs = true
      copies[index].policy = policy
    }
    if differs { marginal = ((marginal?.count ?? 0) + 1, marginal?.first ?? observation.at) }
  }

  var remarks: [Remark] {
    guard let (count, first) = marginal else { return [] }
    return [Remark(.sampledThreshold, ["count": count, "at_s": Int(first.seconds)])]
  }

  /// Two standard errors of the relative difference from a full run's load.
  private static func margin(of observation: Observation) -> Double {
    let rate = observation.sites.map { $0.reads.offeredPerSecond + $0.writes.offeredPerSecond }.max() ?? 0
    let variance = 2 / (rate * observation.epochLength.seconds) + SteadyLoad.tolerance * SteadyLoad.tolerance
    return min(0.5, 2 * variance.squareRoot())
  }
}

extension MembershipPolicy {
  /// The proposals at the end of an epoch, or after the event that triggered the observation.
  mutating func answer(_ observation: Observation) -> [ProposedAction] {
    observation.trigger == nil ? decide(observation) : react(to: observation)
  }
}

extension Observation {
  fileprivate func scalingLoad(by factor: Double) -> Observation {
    var scaled = self
    for index in sites.indices {
      scaled.sites[index].reads.scale(by: factor)
      scaled.sites[index].writes.scale(by: factor)
    }
    for index in nodes.indices { scaled.nodes[index].scaleLoad(by: min(factor, 1 / nodes[index].utilisation)) }
    return scaled
  }
}

extension OperationObservation {
  fileprivate mutating func scale(by factor: Double) {
    offeredPerSecond *= factor
    okPerSecond *= factor
    failedPerSecond *= factor
    goodputPerSecond *= factor
  }
}

extension NodeObservation {
  fileprivate mutating func scaleLoad(by factor: Double) {
    cpuBusyRatio *= factor
    cpuSlackRatio *= factor
    egressBusyRatio *= factor
    egressBytesPerSecond *= factor
    readsPerSecond *= factor
  }
}
