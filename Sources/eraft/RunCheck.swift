import ArgumentParser
import RaftBase
import RaftExperiment
import RaftRecomputation
import RaftTraces
import RaftVerification

/// The check of a run directory from its files alone.
///
/// An incomplete history is inconclusive. A read may return the value of a write whose line was lost, which looks like
/// a violation but is not one, and the lost lines may have contained a real one. So damage makes the verdict unknown,
/// as does a run that ended early.
struct RunCheck {
  /// The run directory.
  let directory: String

  /// Reads and checks the whole directory; `progress` receives the number of operations read, and the total.
  func outcome(progress: (_ read: Int, _ total: Int) -> Void = { _, _ in }) -> CommandOutcome {
    do throws(TraceError) {
      return report(try Manifest(directory: directory), damage: try RunDirectory.verify(directory), progress)
    } catch {
      return CommandOutcome(
        errors: ["\(directory): cannot check this run: \(ErrorText.message(error))"], code: .unusable)
    }
  }

  private func report(
    _ manifest: Manifest, damage: [RunDirectory.Discrepancy], _ progress: (Int, Int) -> Void
  ) -> CommandOutcome {
    var outcome = CommandOutcome()
    outcome.output.append("\(manifest.name): \(manifest.world) world, seed \(manifest.seed)")
    if !manifest.isComplete { outcome.errors.append("\(directory): the run was interrupted: its traces end early") }
    outcome.errors += damage.map { "\(directory): \($0)" }
    var verdicts: [Verdict] = manifest.isComplete ? [] : [.unknown]
    if manifest.files.isEmpty {
      outcome.output.append("files: the manifest lists none")
    } else if damage.isEmpty {
      outcome.output.append("files: \(manifest.files.count) matching the manifest")
    } else {
      outcome.output.append("files: \(damage.count) of \(manifest.files.count) not matching the manifest")
      verdicts.append(.unknown)
    }
    // Before format 6, an incomplete run could record a pass.
    let recorded =
      !manifest.isComplete && manifest.verdict == Verdict.pass.rawValue ? Verdict.unknown.rawValue : manifest.verdict
    outcome.output.append("verdict of the run itself: \(recorded ?? "none")")
    outcome.output += Render.remarks(on: manifest)
    if recorded == Verdict.fail.rawValue || recorded == Manifest.invalid { verdicts.append(.fail) }
    verdicts.append(checkDerivedFiles(manifest, damage: damage, into: &outcome, progress))
    verdicts.append(checkHistory(manifest, damage: damage, into: &outcome))
    let verdict = Verdict.all(verdicts)
    outcome.output.append(Render.verdict(verdict))
    outcome.code = ExitCode(verdict.exitCode)
    return outcome
  }

  /// Recomputes the derived files and compares them with the stored ones; reports any that cannot be recomputed.
  private func checkDerivedFiles(
    _ manifest: Manifest, damage: [RunDirectory.Discrepancy], into outcome: inout CommandOutcome,
    _ progress: (Int, Int) -> Void
  ) -> Verdict {
    // A directory may hold a history and nothing else.
    guard manifest.files.contains(where: { $0.name != TraceFile.history.name }) else { return .pass }
    guard manifest.format == .current else {
      outcome.output.append(
        "derived files: not recomputed, because their metrics use the definitions of an older format")
      return .pass
    }
    let report = DerivedFilesCheck(directory: directory, manifest: manifest, damaged: Set(damage.map(\.name)))
      .run(progress: progress)
    var (right, verdict) = ([String](), Verdict.pass)
    for item in report.items {
      switch item.finding {
      case .follows: right.append(item.file)
      case .partly(let gap): outcome.output.append("not recomputed: \(item.file), \(gap)")
      case .differs(let difference):
        outcome.errors.append("\(directory): \(difference)")
        verdict = .fail
      case .unknown(let reason):
        outcome.errors.append("\(directory): \(item.file) cannot be recomputed: \(reason)")
        if verdict == .pass { verdict = .unknown }
      }
    }
    outcome.output.append("recomputed: \(right.count) of \(report.items.count) files are consistent with the raw data")
    return verdict
  }

  private func checkHistory(
    _ manifest: Manifest, damage: [RunDirectory.Discrepancy], into outcome: inout CommandOutcome
  ) -> Verdict {
    let name = TraceFile.history.name
    let isListed = manifest.files.contains { $0.name == name }
    if !manifest.files.isEmpty, !isListed {
      outcome.errors.append("\(directory): the run recorded no \(name): there is no history to check")
      return .unknown
    }
    let (history, isTruncated): (History, Bool)
    let boundedAge = try? manifest.boundedAge(in: directory)
    do throws(TraceError) {
      (history, isTruncated) = try History.read(
        path: "\(directory)/\(name)", boundedAge: boundedAge)
    } catch {
      outcome.errors.append("\(directory): the history cannot be read: \(ErrorText.message(error))")
      return .unknown
    }
    if isTruncated { outcome.errors.append("\(directory): \(name) is truncated: its last line is incomplete") }
    if boundedAge == nil, history.counts.localReads > 0 {
      outcome.output.append("not checked: any bounded reads, because the manifest's spec cannot be read")
    }
    let isWhole = isListed && !isTruncated && !damage.contains { $0.name == name }
    var report = CheckReport()
    report.add(LinearizabilityChecker().check(history))
    outcome.output.append(Render.checks(report))
    if manifest.remarks.contains(where: { $0.is(.clientsLost) }) {
      outcome.errors.append(
        "\(directory): \(name) lacks the last operations of lost clients, so the check is inconclusive")
      return .unknown
    }
    if isWhole { return report.verdict }
    outcome.errors.append("\(directory): \(name) is not intact, so the check is inconclusive")
    return .unknown
  }
}

extension RunDirectory.Discrepancy {
  /// The name of the file that does not match the manifest.
  fileprivate var name: String {
    switch self {
    case .unreadable(let name, _), .length(let name, _, _), .checksum(let name, _, _): name
    }
  }
}

extension Verdict {
  /// Combines verdicts: fail outweighs unknown, and unknown outweighs pass.
  fileprivate static func all(_ verdicts: [Verdict]) -> Verdict {
    if verdicts.contains(.fail) { return .fail }
    return verdicts.contains(.unknown) ? .unknown : .pass
  }
}
