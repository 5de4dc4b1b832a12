import Foundation
import Glibc
import RaftBase
import RaftTraces

extension SweepPlan {
  /// Renames the runs of earlier plans to their names in this plan: a name contains the run's number, which changes
  /// when an axis gets more values. `specs` are the tasks' specs.
  ///
  /// An outdated run with a task's values is renamed too, so that the new run replaces it. Runs of dropped values stay.
  func renameRuns(in directory: String, specs: [String], after old: SweepPlan?) throws {
    let files = FileManager.default
    let results = results(in: directory)
    let open = tasks.indices.filter { !results[$0].isComplete }
    guard !open.isEmpty else { return }
    let complete = Set(tasks.indices.filter { results[$0].isComplete }.map { tasks[$0].run })
    // Keyed by the whole spec, because checksums can collide among thousands of runs.
    var runsBySpec: [String: [String]] = [:]
    for name in try files.contentsOfDirectory(atPath: directory).sorted()
    where name.prefixMatch(of: /\d+-/) != nil && !complete.contains(name) {
      if let manifest = try? Manifest(directory: "\(directory)/\(name)") {
        runsBySpec[manifest.spec, default: []].append(name)
      }
    }
    let runs = Set(runsBySpec.values.joined())
    // Never replace a path that is not a run directory.
    let movable = open.filter {
      runs.contains(tasks[$0].run) || !files.fileExists(atPath: "\(directory)/\(tasks[$0].run)")
    }
    var unused = runs
    var sources: [Int: String] = [:]
    for place in movable {
      let identity = tasks[place].identity(in: self)
      let found = runsBySpec[specs[place]]?.first {
        unused.contains($0) && SweepMeasures(run: "\(directory)/\($0)", identity: identity) != nil
      }
      sources[place] = found.flatMap { unused.remove($0) }
    }
    let outdated = Dictionary((old?.axes == axes ? old?.tasks ?? [] : []).map { ($0.values, $0.run) }) { first, _ in
      first
    }
    for place in movable where sources[place] == nil {
      sources[place] = outdated[tasks[place].values].flatMap { unused.remove($0) }
    }
    // In two steps, because one run's new name may be another's old one. After a crash, the runs are found under either.
    let moves = sources.filter { tasks[$0.key].run != $0.value }
    let suffix = ".renaming-\(UUID().uuidString.prefix(8))"
    for source in moves.values { try Self.rename(source, to: source + suffix, in: directory) }
    for (place, source) in moves {
      try? files.removeItem(atPath: "\(directory)/\(tasks[place].run)")
      try Self.rename(source + suffix, to: tasks[place].run, in: directory)
    }
  }

  private static func rename(_ source: String, to target: String, in directory: String) throws {
    guard Glibc.rename("\(directory)/\(source)", "\(directory)/\(target)") == 0 else {
      throw SystemError("\(directory)/\(source)")
    }
  }
}
