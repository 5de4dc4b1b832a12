import Foundation
import RaftBase
import RaftExperiment
import RaftTraces

/// What becomes of the runs in a sweep's directory under a new plan.
struct EarlierRuns {
  /// The runs that are the result of a task: the task's name, by the run's present name. A name contains the run's number, which
  /// changes when an axis gets more values.
  private(set) var reused: [String: String] = [:]
  /// The runs that a task with their name or their values replaces.
  private(set) var replaced: [String] = []
  /// The runs of the old plan whose values the new one does not have. They stay.
  private(set) var dropped: [String] = []
  /// One example per key in which the replaced runs differ from their tasks.
  private(set) var differences: [SpecDifference] = []

  /// `specs` are the specs of the plan's tasks, and `repeated` the numbers of those that may reuse no run.
  init(in directory: String, plan: SweepPlan, specs: [String], repeated: Set<Int>, after old: SweepPlan?) throws {
    let names = Set(try FileManager.default.contentsOfDirectory(atPath: directory))
    var open: [(task: SweepTask, spec: String)] = []
    func isResult(_ name: String, of task: SweepTask) -> Bool {
      !repeated.contains(task.number)
        && SweepMeasures(run: "\(directory)/\(name)", identity: task.identity(in: plan)) != nil
    }
    for (task, spec) in zip(plan.tasks, specs) {
      if isResult(task.run, of: task) { reused[task.run] = task.run } else { open.append((task, spec)) }
    }
    var manifests: [String: Manifest] = [:]
    for name in names where name.first?.isNumber == true && reused[name] == nil {
      // Whatever has no manifest of eraft's is no run, and is left alone.
      manifests[name] = try? Manifest(directory: "\(directory)/\(name)")
    }
    // Keyed by the whole spec, because checksums can collide among thousands of runs.
    let runsBySpec = Dictionary(grouping: manifests.sorted { $0.key < $1.key }, by: \.value.spec)
    for (task, spec) in open where manifests[task.run] != nil || !names.contains(task.run) {
      let found = runsBySpec[spec]?.first { reused[$0.key] == nil && isResult($0.key, of: task) }
      if let found { reused[found.key] = task.run }
    }

    var successors = Dictionary(uniqueKeysWithValues: zip(plan.tasks.map(\.run), specs))
    let specsByValues = Dictionary(zip(plan.tasks.map(\.values), specs)) { first, _ in first }
    for task in old?.tasks ?? [] where old?.axes == plan.axes {
      if let spec = specsByValues[task.values] { successors[task.run] = spec }
    }
    let oldRuns = Set(old?.tasks.map(\.run) ?? [])
    for (name, manifest) in manifests.sorted(by: { $0.key < $1.key }) where reused[name] == nil {
      if let spec = successors[name] {
        replaced.append(name)
        let known = Set(differences.map(\.key))
        differences += KeptResults.differences(from: manifest, to: spec).filter { !known.contains($0.key) }
      } else if oldRuns.contains(name) {
        dropped.append(name)
      }
    }
  }

  /// Gives the reused runs their new names, once the replaced ones are gone.
  func rename(in directory: String) throws {
    // In two steps, because one run's new name may be another's old one. After a crash, the runs are found under either.
    let moves = reused.filter { $0.key != $0.value }
    let suffix = ".renaming-\(UUID().uuidString.prefix(8))"
    func move(_ source: String, to target: String) throws {
      guard Glibc.rename("\(directory)/\(source)", "\(directory)/\(target)") == 0 else {
        throw SystemError("\(directory)/\(source)")
      }
    }
    for source in moves.keys { try move(source, to: source + suffix) }
    for (source, target) in moves { try move(source + suffix, to: target) }
  }
}
