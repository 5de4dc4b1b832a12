import Raft
import RaftBase

@testable import RaftPolicies

/// Shows a sample to a baseline once per period.
struct TimedPolicy {
  var sample: Sample
  var roundTrip = TimeSpan.milliseconds(50)
  private var policy: any MembershipPolicy
  private let period: TimeSpan

  init(_ policy: TunablePolicy, every seconds: Double, _ parameters: String = "", sample: Sample = Sample()) throws {
    guard case .object(let members) = try JSONValue(parsing: Array("{\(parameters)}".utf8)) else {
      throw CancellationError()
    }
    (self.policy, self.sample, period) = (
      policy.makePolicy(PolicyParameters(members)), sample, TimeSpan(seconds: seconds)
    )
  }

  mutating func decide(_ change: (inout Observation) -> Void = { _ in }) -> [ProposedAction] {
    var observation = sample.observation
    sample.epoch += 1
    (observation.at, observation.epochLength) = (.zero + period * Int64(sample.epoch), period)
    observation.decision = sample.epoch
    for index in observation.sites.indices {
      for site in Sample.sites { observation.sites[index].roundTrips[site] = roundTrip }
    }
    change(&observation)
    return policy.decide(observation)
  }

  /// How many decisions it takes until something is proposed; nil if more than 200.
  mutating func decisionsUntilAction() -> Int? { (1...200).first { _ in !decide().isEmpty } }

  /// Spreads reads over the serving replicas at `b`, each of which can serve 1,000 per second.
  mutating func offer(reads: Double) {
    sample.reads[1] = reads
    let replicas = sample.nodes.filter { $0.site == Sample.sites[1] && $0.isServing }
    let each = min(1_000, reads / Double(replicas.count))
    for replica in replicas {
      sample.change(replica.id) { ($0.readsPerSecond, $0.cpuBusyRatio) = (each, each / 1_000) }
    }
  }

  mutating func setLag(_ lag: Int, of node: NodeID) {
    sample.change(node) { $0.health = MemberHealth(isHealthy: true, lag: lag, lastContact: .zero) }
  }
}
