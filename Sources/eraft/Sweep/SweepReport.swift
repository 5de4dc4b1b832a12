import ArgumentParser
import RaftBase
import RaftSweeps
import RaftTraces
import RaftVerification

/// The summary that `eraft sweep` prints.
struct SweepReport {
  let plan: SweepPlan
  let directory: String
  let results: [SweepResult]

  /// Writes `sweep.csv` and returns the report.
  static func gather(_ plan: SweepPlan, _ results: [SweepResult], in directory: String) throws -> SweepReport {
    try plan.writeTable(results, in: directory)
    return SweepReport(plan: plan, directory: directory, results: results)
  }

  /// The table of runs, errors and exit code. `wallSeconds` is the elapsed time, if the command waited for the runs.
  func outcome(wallSeconds: Double? = nil, wasInterrupted: Bool = false) -> CommandOutcome {
    var outcome = CommandOutcome(output: [table])
    let complete = results.count(where: \.isComplete)
    let time = wallSeconds.map { " in \(Render.number($0, decimals: 1)) s" } ?? ""
    outcome.output.append("\n\(complete) of \(results.count) runs complete\(time)")
    outcome.output.append("table: \(directory)/\(SweepTable.fileName)")
    for case (let task, .failed(let reason)) in zip(plan.tasks, results) {
      outcome.errors.append("eraft: \(task.run): \(reason)")
    }
    outcome.output += remarks + mixedImplementations.map { "remark: \($0)" }
    let missing = zip(plan.tasks, results).filter(\.1.isMissing).map(\.0)
    if !missing.isEmpty {
      if wasInterrupted {
        outcome.output.append(
          "interrupted: \(complete) complete runs and their rows stay; \(missing.count) runs were not made, or only in part"
        )
      }
      outcome.output.append("missing: \(SweepTaskRange.text(missing.map(\.number)))")
      outcome.output.append(
        "eraft sweep --plan \(ShellWord.quoted(directory)) makes them here, and with --slurm as jobs")
    }
    outcome.code = missing.isEmpty ? Self.code(results) : .violation
    return outcome
  }

  /// The exit code for these results.
  static func code(_ results: [SweepResult]) -> ExitCode {
    if results.contains(where: { $0.isBad || $0.isMissing }) { return .violation }
    let isUndecided = results.contains {
      if case .complete(let measures) = $0 { measures.verdict == .unknown } else { false }
    }
    return isUndecided ? .unusable : .success
  }

  /// One line per code, with the first run's text and the number of runs.
  private var remarks: [String] {
    var (firsts, runs): ([Remark], [String: [String]]) = ([], [:])
    // The remarks of runs before format 6 have no code of their own.
    func key(_ remark: Remark) -> String { remark.is(.unclassified) ? remark.text : remark.code }
    for case (let task, .complete(let measures)) in zip(plan.tasks, results) {
      for remark in measures.remarks.printed where runs[key(remark)]?.last != task.run {
        if runs[key(remark)] == nil { firsts.append(remark) }
        runs[key(remark), default: []].append(task.run)
      }
    }
    return firsts.bySeverity.map { remark in
      let names = runs[key(remark)] ?? []
      return
        "remark: \(names[0]): \(remark.text) [\(Render.label(of: remark)), \(names.count) of \(results.count) runs]"
    }
  }

  /// An adapter's system may have been upgraded before the sweep was resumed.
  private var mixedImplementations: [String] {
    var runs: [String: [Int]] = [:]
    for case (let task, .complete(let measures)) in zip(plan.tasks, results) {
      if let name = measures.implementation { runs[name, default: []].append(task.number) }
    }
    let parts = runs.map { "\($0) in \(SweepTaskRange.text($1))" }.sorted()
    return parts.count > 1 ? ["the runs used different systems or versions: \(parts.joined(separator: "; "))"] : []
  }

  private var table: String {
    var table = TextTable(
      [.left("run")] + plan.axes.map { .left($0) } + [
        .right("operations"), .right("failed"), .right("shed"), .right("unknown"), .right("goodput/s"),
        .right("read p95 ms"), .right("write p95 ms"), .right("elections"), .left("verdict"),
      ])
    for (task, result) in zip(plan.tasks, results) {
      table.add([String(task.number)] + task.values + cells(of: result))
    }
    return table.text
  }

  private func cells(of result: SweepResult) -> [String] {
    let noMetrics = [String](repeating: "", count: 8)
    switch result {
    case .complete(let measures):
      let total = measures.summary.total
      return [
        Render.count(total?.offered ?? 0), Render.count(total?.failed ?? 0), total?.shed.map(Render.count) ?? "-",
        Render.count(total?.unknown ?? 0), Render.rate(total?.good ?? 0, in: measures.summary.measured),
        Render.milliseconds(measures.reads?.p95), Render.milliseconds(measures.writes?.p95),
        Render.count(measures.summary.elections),
        measures.verdict.rawValue + (measures.remarks.printed.isEmpty ? "" : ", see remarks"),
      ]
    case .failed: return noMetrics + [SweepTable.error]
    case .missing: return noMetrics + ["missing"]
    }
  }
}
