import Foundation
import Raft
import RaftExperiment
import RaftExperimentEngine
import RaftLinkPlans
import RaftNetworkModel
import RaftPolicies
import RaftSimulatedWorld
import RaftTraces
import RaftWorkload

/// A planted bug that a property must catch. It is applied around the engine, which has no code for it.
package enum ExperimentMutant: String, CaseIterable, Sendable {
  case hiddenSessionCap = "hidden-session-cap"
  case noReplacement = "no-replacement"
  case busyLooksIdle = "busy-looks-idle"
  case unrecordedRevocation = "unrecorded-revocation"
  case unrecordedNotice = "unrecorded-notice"
  case epochFollowsWindows = "epoch-follows-windows"
  case ignoredLoss = "ignored-loss"
  case secretariesLookIdle = "secretaries-look-idle"
  case electionCountsAsSilence = "election-counts-as-silence"
  case failedVotersCount = "failed-voters-count"
  case loadForgotten = "load-forgotten"
  case noOverloadControl = "no-overload-control"

  package var summary: String {
    switch self {
    case .hiddenSessionCap: "the load generator has one session per site, and drops the arrivals that find it busy"
    case .noReplacement: "no instance can be added, so a revoked voter is not replaced"
    case .busyLooksIdle: "a policy takes saturated nodes for idle, and scales in"
    case .unrecordedRevocation: "revocations.csv misses the instances that were booting"
    case .unrecordedNotice: "revocations.csv misses the instances that were released after a notice"
    case .epochFollowsWindows: "a policy decides no more often than a window closes"
    case .ignoredLoss: "links.loss has no effect"
    case .secretariesLookIdle: "a policy does not see the work that a secretary's dismissal returns to the leader"
    case .electionCountsAsSilence: "after an election, all members count as unhealthy"
    case .failedVotersCount: "fault tolerance counts every configured voter"
    case .loadForgotten: "from the first fault on, a policy takes all nodes for idle"
    case .noOverloadControl: "neither nodes nor clients bound a queue"
    }
  }

  package var property: ExperimentProperty {
    switch self {
    case .hiddenSessionCap: .noInventedFailures
    case .noReplacement: .progress
    case .busyLooksIdle: .noHarm
    case .unrecordedRevocation, .unrecordedNotice: .conservation
    case .epochFollowsWindows: .passiveObservation
    case .ignoredLoss: .noSilentSetting
    case .secretariesLookIdle: .settling
    case .electionCountsAsSilence: .healthyVotersStay
    case .failedVotersCount: .exactTolerance
    case .loadForgotten: .noLastingHarm
    case .noOverloadControl: .goodputReturns
    }
  }

  func run(_ spec: ExperimentSpec, directory: String) throws -> RunOutcome {
    var spec = spec
    var dropped: (file: TraceFile, isDropped: ([Substring]) -> Bool)?
    var policies = PolicyRegistry()
    switch self {
    case .hiddenSessionCap: (spec.clients.openLoopSessions, spec.clients.queueLimit) = (1, 1)
    case .noReplacement: spec.policy.instances = 1
    case .busyLooksIdle where spec.policy.choice == .none: break
    case .busyLooksIdle:
      spec.policy.choice = .shipped(
        spec.system == .multiRaft ? .multiRaft(.init(high: 100, low: 100)) : .reactive(.init(high: 100, low: 100)))
    case .epochFollowsWindows: spec.policy.epoch = max(spec.policy.epoch, spec.record.windows)
    case .ignoredLoss: spec.links.loss = 0
    case .noOverloadControl: (spec.clients.maximumQueueing, spec.group.maximumQueueing) = (nil, nil)
    case .unrecordedRevocation: dropped = (.revocations, { $0.contains("booting") })
    case .unrecordedNotice: dropped = (.revocations, { $0.contains("user") })
    // The names of ineffective voters are the last cell, and have a point.
    case .failedVotersCount: dropped = (.tolerance, { $0.last?.contains(".") == true })
    case .secretariesLookIdle:
      policies = try MisinformedPolicy.install(in: &spec) { node, _ in
        if node.role == .secretary { (node.cpuBusyRatio, node.egressBusyRatio, node.egressBytesPerSecond) = (0, 0, 0) }
      }
    case .loadForgotten:
      policies = try MisinformedPolicy.install(in: &spec) { node, observation in
        guard observation.at.seconds >= Double(AftermathCheck.faultStart) else { return }
        (node.cpuBusyRatio, node.cpuSlackRatio, node.egressBusyRatio) = (0.01, 0, 0.01)
      }
    case .electionCountsAsSilence:
      policies = try MisinformedPolicy.install(in: &spec) { node, observation in
        if observation.events.contains(where: { $0.kind == .leaderChange }) { node.health?.isHealthy = false }
      }
    }
    let outcome = try ExperimentRun(spec, directory: directory, policies: policies).run()
    if let (file, isDropped) = dropped {
      let path = "\(directory)/\(file.name)"
      let lines = try String(contentsOfFile: path, encoding: .utf8).split(separator: "\n")
      try lines.filter { !isDropped($0.split(separator: ",")) }.map { $0 + "\n" }.joined().write(
        toFile: path, atomically: false, encoding: .utf8)
    }
    return outcome
  }
}
