import Foundation
import RaftBase
import RaftExperiment
import RaftTraces

/// A sweep's directory while a command works in it. Any number of commands may work on one plan, and none can replace it meanwhile.
///
/// Machines that share a directory may not share its lock. There, the checksums of a plan keep its runs from passing for another's.
package final class SweepDirectory {
  package let path: String
  package let plan: SweepPlan
  private let lock: DirectoryLock
  /// Where the sweep that this command has replaced is kept.
  private var earlier: String?

  /// Opens the plan in a directory.
  package init(_ path: String) throws {
    self.path = path
    // Before waiting for the lock, which a run in progress would hold for long.
    _ = try SweepPlan(directory: path)
    lock = try DirectoryLock(path)
    _ = lock.acquire(LOCK_SH)
    plan = try SweepPlan(directory: path)
  }

  /// Writes the plan of a sweep. It reuses the complete runs that have the same spec and binary, and sets aside what it replaces.
  ///
  /// With `fresh`, all runs are repeated, and otherwise those of policies with unknown inputs.
  package init(
    _ path: String, planning sweep: LoadedSweep, fresh: Bool, kept: KeptResults, warn: (String) -> Void
  ) throws {
    self.path = path
    guard (try? Manifest(directory: path)) == nil else {
      throw SweepError("\(path) holds a single run, expected a sweep's directory or a new one")
    }
    let stored = StoredSpec.all(sweep.runs.map(\.spec))
    var inputs = PolicyInputs()
    let policies = sweep.runs.map { inputs.fingerprint(of: $0.spec) }
    plan = try SweepPlan(sweep, specs: stored.map(\.yaml), policies: policies)
    let folder = try ResultFolder(path)
    defer { folder.close() }
    lock = try DirectoryLock(path)
    let hasPlan = FileManager.default.fileExists(atPath: "\(path)/\(SweepPlan.fileName)")
    let old = hasPlan ? try SweepPlan(directory: path) : nil
    let unknown = zip(plan.tasks, policies).filter { !$1.isComplete }.map(\.0)
    let repeated = fresh ? plan.tasks : try tasksToRepeat(among: unknown, warn: warn)
    let isAlone = lock.acquire(LOCK_EX | LOCK_NB)
    guard isAlone || (old == plan && repeated.isEmpty), lock.acquire(LOCK_SH | LOCK_NB) else {
      throw SweepError("\(TraceError.inUse(path: path)); wait for it, or choose another directory")
    }
    guard isAlone else { return }

    let runs = try EarlierRuns(
      in: path, plan: plan, specs: stored.map(\.yaml), repeated: Set(repeated.map(\.number)), after: old)
    kept.differences = runs.differences
    if !runs.dropped.isEmpty {
      warn(
        "eraft: note: this sweep omits \(runs.dropped.count) of the earlier runs in \(path); "
          + "their directories stay, but \(SweepTable.fileName) and the figures no longer include them")
    }
    if old != plan || !runs.replaced.isEmpty { try setAside(old, runs, in: folder) }
    try runs.rename(in: path)
    try write(stored, after: old, in: folder)
  }

  /// Call it once the table is written. If the sweep has repeated the one that it replaced exactly, one copy is enough.
  package func finish() throws {
    guard let earlier else { return }
    let folder = try ResultFolder(path)
    defer { folder.close() }
    try folder.discardIfRepeated(earlier, marker: SweepTable.fileName)
  }

  /// Keeps the old sweep as a whole, unless the new one merely adds runs to it.
  private func setAside(_ old: SweepPlan?, _ runs: EarlierRuns, in folder: ResultFolder) throws {
    let derived = old == nil ? [] : try DerivedOutputs.names(in: path)
    let table = FileManager.default.contents(atPath: "\(path)/\(SweepTable.fileName)")
    let isTableCurrent = table == nil || table == old.map { Data($0.table($0.results(in: path)).utf8) }
    let leaving = [SweepTable.fileName] + derived + runs.replaced
    if !isTableCurrent || !(derived + runs.replaced + runs.dropped).isEmpty {
      let staying = old.map { [SweepPlan.fileName, SweepPlan.specs] + $0.tasks.map(\.run) } ?? []
      earlier = try folder.keep(leaving + staying)
    }
    try folder.remove(leaving)
  }

  /// The specs come first, so that a reader of the plan always finds them.
  private func write(_ stored: [StoredSpec], after old: SweepPlan?, in folder: ResultFolder) throws {
    let specs = "\(path)/\(SweepPlan.specs)"
    let outdated = zip(plan.tasks, stored).filter { !$0.0.hasSpec(in: path) }
    let current = Set(plan.tasks.map(\.run))
    let obsolete = old?.tasks.filter { !current.contains($0.run) } ?? []
    let names = outdated.map(\.0.specName) + obsolete.map(\.specName)
    // A spec that no plan vouches for may be the user's, or have been edited.
    let intact = Set(old?.tasks.filter { $0.hasSpec(in: path) }.map(\.specName) ?? [])
    _ = try folder.keep(names.filter { !intact.contains($0) && !isKept($0) })
    try FileManager.default.createDirectory(atPath: specs, withIntermediateDirectories: true)
    let inputs = stored.flatMap(\.inputs)
    try inputs.write(to: specs)
    for (task, spec) in outdated { try folder.put(Array(spec.yaml.utf8), as: task.specName) }
    guard old != plan else { return }
    try folder.put(Array(plan.json.utf8), as: SweepPlan.fileName)
    try folder.remove(obsolete.map(\.specName))
    try inputs.removeOthers(from: specs)
  }

  private func isKept(_ name: String) -> Bool {
    earlier.map { FileManager.default.fileExists(atPath: "\($0)/\(name)") } ?? false
  }

  /// The tasks whose policy may have changed unnoticed, unless the command is repeated to collect a job array.
  private func tasksToRepeat(among unknown: [SweepTask], warn: (String) -> Void) throws -> [SweepTask] {
    guard let first = unknown.first else { return [] }
    let problem = "eraft: warning: cannot tell which files policy.command depends on (\(first.run))"
    if try SlurmSubmission(plan: plan, directory: path, limit: nil, options: [], program: "").isOutstanding() {
      warn("\(problem); the runs of the submitted Slurm jobs are kept, so use --fresh if the policy has changed")
      return []
    }
    warn(
      "\(problem), so this command always repeats its runs; eraft sweep --plan \(ShellWord.quoted(path)) resumes them")
    return unknown
  }
}

/// The `flock` of a directory, which a run and an evaluation hold exclusively.
private final class DirectoryLock {
  private let descriptor: Int32

  init(_ path: String) throws {
    descriptor = open(path, O_RDONLY | O_CLOEXEC)
    guard descriptor >= 0 else { throw SystemError(path) }
  }

  deinit {
    // A child process that is being started has a copy of the descriptor.
    flock(descriptor, LOCK_UN)
    close(descriptor)
  }

  /// False if another process is in the way. A file system without locks must not prevent a sweep.
  func acquire(_ operation: Int32) -> Bool { flock(descriptor, operation) == 0 || errno != EWOULDBLOCK }
}
