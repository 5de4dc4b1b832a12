import Foundation
import RaftExperiment
import RaftExperimentEngine
import RaftTraces

extension SweepPlan {
  /// Backs up the sweep in `directory` if this plan replaces any of its runs with other settings. Returns a note for the user if
  /// it does, or if runs merely drop out of the table. `specs` are the tasks' specs.
  func keepPreviousSweep(in directory: String, specs: [String], after old: SweepPlan?) throws -> String? {
    let names = try FileManager.default.contentsOfDirectory(atPath: directory).sorted()
    let wanted = Set(specs)
    // A run is replaced by the task with its values, or else by the one with its name.
    var successors = Dictionary(uniqueKeysWithValues: zip(tasks.map(\.run), specs))
    let specsByValues = Dictionary(zip(tasks.map(\.values), specs)) { first, _ in first }
    for task in old?.tasks ?? [] where old?.axes == axes {
      if let spec = specsByValues[task.values] { successors[task.run] = spec }
    }
    let oldRuns = Set(old?.tasks.map(\.run) ?? [])
    var (replaced, dropped) = ([String](), 0)
    var differences: [SpecDifference] = []
    for name in names where oldRuns.contains(name) || successors[name] != nil {
      guard let manifest = try? Manifest(directory: "\(directory)/\(name)"),
        !wanted.contains(manifest.spec) || manifest.version != Version.current
      else { continue }
      guard let spec = successors[name] else {
        dropped += 1
        continue
      }
      replaced.append(name)
      // One example per key: its values may differ from run to run.
      let known = Set(differences.map(\.key))
      differences += PreviousResults.differences(from: manifest, to: spec).filter { !known.contains($0.key) }
    }
    guard !replaced.isEmpty else {
      guard dropped > 0 else { return nil }
      return "eraft: note: this sweep omits \(dropped) of the earlier runs in \(directory); "
        + "their directories stay, but \(SweepTable.fileName) and the figures no longer include them"
    }
    let previous = PreviousResults(
      directory: directory, isComplete: old?.results(in: directory).contains(where: \.isMissing) != true)
    let figures = names.filter { $0.contains("-against-") }
    let files = [Self.fileName, Self.specs, SweepTable.fileName] + PreviousResults.derived + figures
    try previous.keep(files + oldRuns.union(replaced))
    return previous.note(on: "sweep", differences)
  }
}
