import Raft
import RaftExperiment
import RaftExperimentEngine
import RaftRecomputation
import RaftTraces
import RaftVerification

/// What must hold for every ordinary spec. `docs/internals/testing.md` states each property with its restrictions.
package enum ExperimentProperty: String, CaseIterable, Sendable {
  case safety
  case noInventedFailures = "no invented failures"
  case progress
  case noHarm = "no harm"
  case conservation
  case passiveObservation = "observation changes nothing"
  case noSilentSetting = "no silent setting"
  case settling = "a fleet settles"
  case healthyVotersStay = "healthy voters stay"
  case exactTolerance = "fault tolerance is exact"
  case noLastingHarm = "no lasting harm"
  case harmlessSteps = "a voluntary step does no harm"
  case goodputReturns = "goodput returns"

  /// A success says whether the property applies to the spec.
  func result(of trial: Trial) -> Result<Bool, Violation> {
    Result { try check(trial) }.mapError { $0 as? Violation ?? Violation("a run ends with an error", "\($0)") }
  }

  private func check(_ trial: Trial) throws -> Bool {
    switch self {
    case .safety: try Self.checkVerdict(trial.run())
    case .noInventedFailures: try Self.checkFailures(trial.run())
    case .progress: try ProgressCheck(trial.run()).check()
    case .noHarm: try MonotonicityCheck(trial).check()
    case .conservation: try Self.checkTraces(trial.run())
    case .passiveObservation: try Self.checkRecording(trial)
    case .noSilentSetting: try SettingCheck(trial).check()
    case .settling: try SettlingCheck(trial: trial).check()
    case .healthyVotersStay: try HealthyVotersCheck(trial: trial).check()
    case .exactTolerance: try ToleranceCheck(trial: trial).check()
    case .noLastingHarm: try AftermathCheck(trial: trial).check()
    case .harmlessSteps: try VoluntaryStepCheck(trial: trial).check()
    case .goodputReturns: try GoodputCheck(trial: trial).check()
    }
  }

  private static func checkVerdict(_ run: FinishedRun) throws -> Bool {
    let report = run.outcome.report
    if report.verdict == .fail { throw Violation("the verdict is fail", report.items.flatMap(\.details).first ?? "") }
    return report.verdict == .pass
  }

  private static func checkFailures(_ run: FinishedRun) throws -> Bool {
    guard run.spec.faults.isEmpty, run.outcome.totals.revocations == 0, try Utilisation(run).hasSpareCapacity else {
      return false
    }
    // Unlike the summary, these rows include the warm-up.
    let failures = try run.rows(LatencyRow.self).filter { $0.outcome != .ok }
    guard let first = failures.first else { return true }
    throw Violation("operations did not succeed", "\(failures.count), the first at \(first.intended.seconds) s")
  }

  private static func checkTraces(_ run: FinishedRun) throws -> Bool {
    for item in DerivedFilesCheck(directory: run.outcome.directory, manifest: run.manifest).run().items {
      switch item.finding {
      case .follows: break
      case .differs(let difference): throw Violation("eraft check rejects \(item.file)", "\(difference)")
      case .partly(let reason), .unknown(let reason): throw Violation("eraft check cannot verify \(item.file)", reason)
      }
    }
    return true
  }

  private static func checkRecording(_ trial: Trial) throws -> Bool {
    let base = try trial.run()
    var random = RandomSource(seed: base.spec.seed, stream: 0x0B5E)
    var changes: SpecDraft = [
      "record.windows": random.pick(["130ms", "250ms", "7s", "10s"]), "record.latency": random.pick(["none", "10%"]),
      "record.history": "false", "record.checks": random.pick(["none", "none", "every-step"]),
    ]
    if base.spec.policy.choice != .none { changes["policy.record"] = "true" }
    let recorded: [TraceFile] = [.latency, .latencyWindows, .availability, .traffic]
    let differences = base.differences(from: try trial.run(changes), except: recorded.map(\.name))
    if differences.isEmpty { return true }
    throw Violation(
      "record settings change results", "\(changes.options) changes \(differences.joined(separator: ", "))")
  }
}

/// How a spec violates a property.
package struct Violation: Error, Hashable, Sendable, CustomStringConvertible {
  /// Without numbers and names, so that shrinking can stay with one kind of violation.
  package let kind: String
  package let detail: String

  init(_ kind: String, _ detail: String) {
    self.kind = kind
    self.detail = detail
  }

  package var description: String { "\(kind): \(detail)" }
}
