import Foundation
import Raft
import RaftBase
import RaftExperiment
import RaftExperimentEngine
import RaftSimulatedWorld
import RaftTraces
import RaftVerification

/// One run of a sweep.
///
/// The run is written to a temporary directory and renamed when complete. Readers therefore never see a partial run, executing
/// a task twice is harmless, and a killed task blocks nothing.
package struct SweepTask: Hashable, Sendable {
  /// Its index among the combinations, from 1.
  package var number: Int
  /// The name of the run's directory.
  package var run: String
  /// The values of the run, one per axis.
  package var values: [String]
  var seed: UInt64
  /// The checksum of its spec and of the files that the spec's commands depend on.
  var checksum: String
  /// The checksum of its spec alone; nil before format 3.
  var specChecksum: String?
  /// Zero before format 3.
  var needs: RunNeeds

  /// Ends the name under which the traces of a failed attempt stay in `unfinished/`.
  static let failedSuffix = ".failed"

  /// The path of its spec, relative to the sweep's directory.
  var specName: String { "\(SweepPlan.specs)/\(run).yaml" }

  func spec(in directory: String) -> String { "\(directory)/\(specName)" }

  /// Throws unless the file has the spec that was planned.
  func load(from directory: String) throws -> LoadedSpec {
    let text = try String(contentsOfFile: spec(in: directory), encoding: .utf8)
    guard SweepPlan.checksum(text) == specChecksum else {
      throw SweepError(
        "\(spec(in: directory)) is not the spec that was planned; eraft sweep SPEC --plan \(ShellWord.quoted(directory)) rewrites it"
      )
    }
    return try SpecLoader.parse(stored: text, in: "\(directory)/\(SweepPlan.specs)", source: spec(in: directory))
  }

  /// Whether the file has the spec that was planned.
  func hasSpec(in directory: String) -> Bool {
    guard let text = try? String(contentsOfFile: spec(in: directory), encoding: .utf8) else { return false }
    return SweepPlan.checksum(text) == specChecksum
  }

  private func reasonPath(in directory: String) -> String { "\(directory)/\(SweepPlan.unfinished)/\(run).error" }

  /// Distinguishes its results from those of another spec or binary.
  func identity(in plan: SweepPlan) -> String { "\(checksum)-\(plan.program)" }

  /// Its current result; `isPresent` says whether its directory exists.
  func result(of plan: SweepPlan, in directory: String, isPresent: Bool = true) -> SweepResult {
    if isPresent, let measures = SweepMeasures(run: "\(directory)/\(run)", identity: identity(in: plan)) {
      return .complete(measures)
    }
    guard let data = FileManager.default.contents(atPath: reasonPath(in: directory)) else { return .missing }
    let parts = String(decoding: data, as: UTF8.self).split(separator: "\n", maxSplits: 1)
    guard parts.count == 2, parts[0] == identity(in: plan) else { return .missing }
    return .failed(reason: String(parts[1].reversed().drop(while: \.isWhitespace).reversed()))
  }

  /// Executes the task unless it is complete. `passed` receives the progress, from 0 to 1.
  package func make(
    of plan: SweepPlan, in directory: String, realRun: any RealRunner, isInterrupted: () -> Bool,
    passed: (_ share: Double) -> Void
  ) -> SweepResult {
    if case .complete(let measures) = result(of: plan, in: directory) { return .complete(measures) }
    let own = unfinishedPath(in: directory)
    // What is left there by then is part of a run, or a duplicate.
    defer { try? FileManager.default.removeItem(atPath: own) }
    do {
      try FileManager.default.createDirectory(
        atPath: "\(directory)/\(SweepPlan.unfinished)", withIntermediateDirectories: true)
      try refuseForeignDirectory("\(directory)/\(run)")
      let loaded = try load(from: directory)
      func progress(_ step: RunProgress) { passed(step.total > .zero ? step.done.seconds / step.total.seconds : 1) }
      let lock = loaded.spec.world.isReal ? try awaitTurn(in: directory, unless: isInterrupted) : nil
      defer { try? lock?.close() }
      if case .complete(let measures) = result(of: plan, in: directory) { return .complete(measures) }
      let outcome =
        loaded.spec.world.isReal
        ? try realRun.run(loaded.spec, in: own, isInterrupted: isInterrupted, progress: progress)
        : try ExperimentRun(loaded.spec, directory: own).run(isInterrupted: isInterrupted, progress: progress)
      guard outcome.isComplete || outcome.report.verdict == .fail else { return .missing }
      try SweepMeasures.write(outcome.totals, identity: identity(in: plan), to: own)
      try publish(own, of: plan, in: directory)
      try? FileManager.default.removeItem(atPath: reasonPath(in: directory))
      return result(of: plan, in: directory)
    } catch {
      // Another process may have completed the task and removed the temporary directory.
      if case .complete(let measures) = result(of: plan, in: directory) { return .complete(measures) }
      if isInterrupted() { return .missing }
      let reason = (error as? SpecError).map { $0.problems.map(\.description).joined(separator: "; ") }
      let text = (reason ?? ErrorText.message(error)) + keepTraces(own, in: directory)
      try? Data("\(identity(in: plan))\n\(text)\n".utf8)
        .write(to: URL(fileURLWithPath: reasonPath(in: directory)), options: .atomic)
      return .failed(reason: text)
    }
  }

  /// Waits until no other process executes a real task of the plan on this host. Returns the file that holds the lock.
  private func awaitTurn(in directory: String, unless isInterrupted: () -> Bool) throws -> OpenFile<TraceError> {
    let path = "\(directory)/\(SweepPlan.unfinished)/\(Self.host).lock"
    // NFS grants an exclusive lock only on a file that is open for writing.
    let descriptor = open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0o666)
    guard descriptor >= 0 else { throw SystemError(path) }
    let lock = OpenFile<TraceError>(descriptor: descriptor, path: path)
    while try !lock.tryLock() {
      if isInterrupted() { throw CancellationError() }
      usleep(100_000)
    }
    return lock
  }

  /// Keeps what a failed run has written, and returns a clause that says where.
  private func keepTraces(_ own: String, in directory: String) -> String {
    guard FileManager.default.fileExists(atPath: own) else { return "" }
    let name = "\(SweepPlan.unfinished)/\(run)\(Self.failedSuffix)"
    do {
      let folder = try ResultFolder(directory)
      defer { folder.close() }
      let earlier = try folder.setAside([name])
      guard rename(own, "\(directory)/\(name)") == 0 else { throw SystemError(own) }
      if let earlier { try folder.discardIfRepeated(earlier, marker: "\(name)/\(Manifest.fileName)") }
      return " (its traces are in \(name))"
    } catch {
      return " (its traces cannot be kept: \(ErrorText.message(error)))"
    }
  }

  /// A temporary directory for the run. Its name is new even if a killed process had the same PID, as happens in containers.
  private func unfinishedPath(in directory: String) -> String {
    "\(directory)/\(SweepPlan.unfinished)/\(run).\(Self.host)-\(getpid())-\(UUID().uuidString.prefix(8))"
  }

  /// Distinguishes processes with the same PID on different hosts.
  private static let host: String = {
    var name = [CChar](repeating: 0, count: 256)
    gethostname(&name, name.count - 1)
    return String(decoding: name.prefix { $0 != 0 && $0 != 0x2F }.map { UInt8(bitPattern: $0) }, as: UTF8.self)
  }()

  /// Only run directories may be replaced.
  private func refuseForeignDirectory(_ path: String) throws {
    guard let content = try? FileManager.default.contentsOfDirectory(atPath: path) else { return }
    guard content.isEmpty || (try? Manifest(directory: path)) != nil else {
      throw TraceError.notARunDirectory(path: path)
    }
  }

  /// Renames a complete run to its final name.
  private func publish(_ own: String, of plan: SweepPlan, in directory: String) throws {
    let target = "\(directory)/\(run)"
    guard rename(own, target) != 0 else { return }
    guard errno == ENOTEMPTY || errno == EEXIST else { throw SystemError(target) }
    let folder = try ResultFolder(directory)
    defer { folder.close() }
    // Another process finished first.
    if case .complete = result(of: plan, in: directory) { return }
    // Planning has set outdated runs aside, so this one is damaged, or that of a later plan.
    _ = try load(from: directory)
    try refuseForeignDirectory(target)
    try folder.setAside([run])
    guard rename(own, target) == 0 else { throw SystemError(target) }
  }
}

/// The state of a task.
package enum SweepResult: Sendable {
  case complete(SweepMeasures)
  case failed(reason: String)
  /// The run has not started or was interrupted.
  case missing

  package var isComplete: Bool { if case .complete = self { true } else { false } }

  package var isMissing: Bool { if case .missing = self { true } else { false } }

  /// Whether the run could not execute or failed a check.
  package var isBad: Bool {
    switch self {
    case .complete(let measures): measures.verdict == .fail
    case .failed: true
    case .missing: false
    }
  }

  /// Its row in `sweep.csv`; a missing run has none.
  func row(of task: SweepTask) -> SweepTable.Row? {
    switch self {
    case .complete(let measures): SweepTable.Row(run: task.run, values: task.values, measures: measures)
    case .failed(let reason): SweepTable.Row(run: task.run, values: task.values, failure: reason)
    case .missing: nil
    }
  }
}
