import RaftExperiment
import RaftFuzzing

/// A spec that violates a property.
package struct ExperimentFailure: Sendable {
  /// Shrinking keeps these keys: their defaults make a run larger, or change what the properties vary.
  private static let keptKeys = [
    "seed", "duration", "workload[0].think", "workload[0].keys.count", "slo", "warmup", "resources.preset",
  ]

  package let seed: UInt64
  package let property: ExperimentProperty
  let mutant: ExperimentMutant?
  package private(set) var draft: SpecDraft
  package private(set) var violation: Violation

  init(seed: UInt64, property: ExperimentProperty, mutant: ExperimentMutant?, draft: SpecDraft, violation: Violation) {
    (self.seed, self.property, self.mutant, self.draft, self.violation) = (seed, property, mutant, draft, violation)
  }

  /// The spec as a file for `eraft run`.
  package var yaml: String {
    let condition = mutant.map { "\nwith the mutant \($0.rawValue), which eraft run does not have" } ?? ""
    let lines = "\(property.rawValue): \(violation)\(condition)".split(separator: "\n")
    return lines.map { "# \($0)\n" }.joined() + draft.yaml
  }

  /// Leaves out settings and shortens the run while the same kind of violation remains.
  package mutating func shrink(shouldStop: () -> Bool = { false }) {
    let all = draft.settings
    _ = DeltaDebugging.reduce(all.filter { !Self.keptKeys.contains($0.key) }) { rest in
      !shouldStop() && adopt(SpecDraft(all.filter { Self.keptKeys.contains($0.key) || rest.contains($0) }))
    }
    _ = ["10s", "20s", "40s"].first { !shouldStop() && adopt(draft.applying(["duration": $0])) }
  }

  private mutating func adopt(_ candidate: SpecDraft) -> Bool {
    let trial = Trial(candidate, mutant: mutant)
    guard trial.load() != nil, case .failure(let found) = property.result(of: trial), found.kind == violation.kind
    else {
      return false
    }
    (draft, violation) = (candidate, found)
    return true
  }
}
