import RaftExperimentEngine
import RaftSimulatedWorld

/// A reason for slow operations that the fuzzer can put into a spec.
package enum PlantedCause: String, CaseIterable, Sendable {
  case partition, pause, revocation, loss
  case leaderCrash = "leader-crash"
  case replicaCrash = "replica-crash"
  case regionOutage = "region-outage"
  case slowDisk = "slow-disk"
  case fullDisk = "full-disk"
  case fullNIC = "full-nic"
  case fullLink = "full-link"
  case slowLink = "slow-link"
  case busyCPU = "busy-cpu"
  case catchUp = "catch-up"

  /// The only result of `eraft explain` that counts as correct.
  package var expected: DelayPart {
    switch self {
    case .partition: .partition
    case .pause: .pause
    case .revocation: .revocation
    case .loss: .loss
    case .leaderCrash, .replicaCrash: .crash
    case .regionOutage: .regionOutage
    case .slowDisk: .fsync
    case .fullDisk: .diskFull
    case .fullNIC: .nicQueue
    case .fullLink: .linkQueue
    case .slowLink: .linkDelay
    case .busyCPU: .cpu
    case .catchUp: .catchUp
    }
  }
}
