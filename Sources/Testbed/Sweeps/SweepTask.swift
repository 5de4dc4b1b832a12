import Foundation
import Raft
import RaftBase
import RaftExperiment
import RaftExperimentEngine
import RaftTraces
import RaftVerification

/// One run of a sweep.
///
/// It is made in a directory of its own, which is renamed to the run's when all is written. So whoever looks sees a whole run
/// or none, a task that is carried out twice leaves the same as once, and one that was killed holds up nobody.
package struct SweepTask: Hashable, Sendable {
  /// Its place among the combinations, from 1.
  package var number: Int
  /// The name of the run's directory.
  package var run: String
  /// The values of the run, one per axis.
  package var values: [String]
  /// The seed.
  var seed: UInt64
  /// The checksum of its spec.
  var checksum: String

  /// The path of its spec.
  func spec(in directory: String) -> String { "\(directory)/\(SweepPlan.specs)/\(run).yaml" }

  /// Whether its spec is there.
  func hasSpec(in directory: String) -> Bool { FileManager.default.fileExists(atPath: spec(in: directory)) }

  private func reasonPath(in directory: String) -> String { "\(directory)/\(SweepPlan.unfinished)/\(run).error" }

  /// What the results of this task are known by: those of another spec or program are not its own.
  func identity(in plan: SweepPlan) -> String { "\(checksum)-\(plan.program)" }

  /// What became of it so far; `isPresent` says whether there is a directory of its name.
  func result(of plan: SweepPlan, in directory: String, isPresent: Bool = true) -> SweepResult {
    if isPresent, let measures = SweepMeasures(run: "\(directory)/\(run)", identity: identity(in: plan)) {
      return .complete(measures)
    }
    guard let data = FileManager.default.contents(atPath: reasonPath(in: directory)) else { return .missing }
    let parts = String(decoding: data, as: UTF8.self).split(separator: "\n", maxSplits: 1)
    guard parts.count == 2, parts[0] == identity(in: plan) else { return .missing }
    return .failed(reason: String(parts[1].reversed().drop(while: \.isWhitespace).reversed()))
  }

  /// Carries it out, unless that was done; `passed` is told how much of the run has been made, as a share of one.
  package func make(
    of plan: SweepPlan, in directory: String, isInterrupted: () -> Bool, passed: (_ share: Double) -> Void
  ) -> SweepResult {
    if case .complete(let measures) = result(of: plan, in: directory) { return .complete(measures) }
    let own = unfinishedPath(in: directory)
    defer { try? FileManager.default.removeItem(atPath: own) }
    do {
      try FileManager.default.createDirectory(
        atPath: "\(directory)/\(SweepPlan.unfinished)", withIntermediateDirectories: true)
      try refuseForeignDirectory("\(directory)/\(run)")
      let text = try String(contentsOfFile: spec(in: directory), encoding: .utf8)
      let run = try ExperimentRun(SpecLoader.parse(text, source: spec(in: directory)).spec, directory: own)
      let outcome = try run.run(
        isInterrupted: isInterrupted, progress: { passed($0.total > .zero ? $0.done.seconds / $0.total.seconds : 1) })
      guard outcome.isComplete || outcome.report.verdict == .fail else { return .missing }
      try SweepMeasures.write(outcome.totals, identity: identity(in: plan), to: own)
      try publish(own, of: plan, in: directory)
      try? FileManager.default.removeItem(atPath: reasonPath(in: directory))
      return result(of: plan, in: directory)
    } catch {
      // Somebody else may have completed it meanwhile and tidied up.
      if case .complete(let measures) = result(of: plan, in: directory) { return .complete(measures) }
      let reason = (error as? SpecRefusal).map { $0.problems.map(\.description).joined(separator: "; ") }
      let text = reason ?? ErrorText.message(error)
      try? Data("\(identity(in: plan))\n\(text)\n".utf8)
        .write(to: URL(fileURLWithPath: reasonPath(in: directory)), options: .atomic)
      return .failed(reason: text)
    }
  }

  /// Where this process makes the run.
  func unfinishedPath(in directory: String) -> String {
    "\(directory)/\(SweepPlan.unfinished)/\(run).\(Self.host)-\(getpid())"
  }

  /// The name of this machine, by which directories of equal processes on several of them differ.
  private static let host: String = {
    var name = [CChar](repeating: 0, count: 256)
    gethostname(&name, name.count - 1)
    return String(decoding: name.prefix { $0 != 0 && $0 != 0x2F }.map { UInt8(bitPattern: $0) }, as: UTF8.self)
  }()

  /// Refuses to replace a directory that no run made.
  private func refuseForeignDirectory(_ path: String) throws {
    guard let content = try? FileManager.default.contentsOfDirectory(atPath: path) else { return }
    guard content.isEmpty || content.contains(Manifest.fileName) else { throw TraceError.notARunDirectory(path: path) }
  }

  /// Gives a run that is whole its name.
  private func publish(_ own: String, of plan: SweepPlan, in directory: String) throws {
    let target = "\(directory)/\(run)"
    while rename(own, target) != 0 {
      let code = errno
      guard code == ENOTEMPTY || code == EEXIST else { throw SystemError(target, code) }
      // Somebody else was first, with the same bytes.
      if case .complete = result(of: plan, in: directory) { return }
      // The run of an earlier plan is moved away in one step, so that nobody finds half of it.
      let old = "\(own).old"
      // One is left where a process of the same number was killed here, as happens in containers.
      try? FileManager.default.removeItem(atPath: old)
      guard rename(target, old) == 0 || errno == ENOENT else { throw SystemError(target) }
      try? FileManager.default.removeItem(atPath: old)
    }
  }
}

/// What became of one task of a sweep.
package enum SweepResult: Sendable {
  /// The run went on to its end.
  case complete(SweepMeasures)
  /// The run could not be made.
  case failed(reason: String)
  /// The run was not made, or only in part.
  case missing

  /// Whether the run went on to its end.
  package var isComplete: Bool { if case .complete = self { true } else { false } }

  /// Whether there is no run, nor a reason why there can be none.
  package var isMissing: Bool { if case .missing = self { true } else { false } }

  /// Whether the run failed or broke a check.
  package var isBad: Bool {
    switch self {
    case .complete(let measures): measures.verdict == .fail
    case .failed: true
    case .missing: false
    }
  }

  /// The row of the table; only runs that say something about their values have one.
  func row(of task: SweepTask) -> SweepTable.Row? {
    switch self {
    case .complete(let measures): SweepTable.Row(run: task.run, values: task.values, measures: measures)
    case .failed: SweepTable.Row(run: task.run, values: task.values, measures: nil)
    case .missing: nil
    }
  }
}
