import Foundation
import Raft
import RaftExperiment
import RaftExperimentEngine
import RaftSimulatedWorld
import RaftTraces

/// The runs of one spec and its variants, in a temporary directory.
final class Trial {
  let draft: SpecDraft
  private let mutant: ExperimentMutant?
  private let directory = FileManager.default.temporaryDirectory.path + "/eraft-fuzz-\(UUID().uuidString)"
  private var runs: [SpecDraft: FinishedRun] = [:]
  private weak var parent: Trial?
  /// With those of its siblings.
  private(set) var runCount = 0

  init(_ draft: SpecDraft, mutant: ExperimentMutant?) {
    self.draft = draft
    self.mutant = mutant
  }

  // The directory does not exist if the spec was invalid.
  deinit { try? FileManager.default.removeItem(atPath: directory) }

  /// The runs of another spec, with the same mutant.
  func sibling(_ draft: SpecDraft) -> Trial {
    let sibling = Trial(draft, mutant: mutant)
    sibling.parent = parent ?? self
    return sibling
  }

  /// Nil if the changes make the spec invalid.
  func load(_ changes: SpecDraft = [:]) -> LoadedSpec? { try? SpecLoader.parse(draft.applying(changes).yaml) }

  /// Runs the spec with some changes, once.
  func run(_ changes: SpecDraft = [:]) throws -> FinishedRun {
    let variant = draft.applying(changes)
    if let known = runs[variant] { return known }
    let (spec, path) = (try SpecLoader.parse(variant.yaml).spec, "\(directory)/\(runs.count)")
    let outcome = try mutant?.run(spec, directory: path) ?? ExperimentRun(spec, directory: path).run()
    let run = FinishedRun(spec: spec, outcome: outcome, manifest: try Manifest(directory: path))
    runs[variant] = run
    (parent ?? self).runCount += 1
    return run
  }
}
