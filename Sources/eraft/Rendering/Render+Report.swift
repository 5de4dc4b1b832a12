import RaftTraces
import RaftVerification

extension Render {
  /// One line per check of a run, with what it examined or found; then the remarks, and the verdict line.
  static func report(_ report: CheckReport, remarks: [Remark] = [], isComplete: Bool = true) -> String {
    let remarks = self.remarks(remarks)
    guard !report.items.isEmpty else {
      return (remarks + ["verdict: none, nothing was checked"]).joined(separator: "\n")
    }
    return ([checks(report)] + remarks + [verdict(report.verdict(isComplete: isComplete))]).joined(separator: "\n")
  }

  /// The caveats of a run, one per line, printed with every verdict.
  static func remarks(_ remarks: [Remark]) -> [String] {
    remarks.printed.map { "remark: \($0.text) [\(label(of: $0))]" }
  }

  static func label(of remark: Remark) -> String { "\(remark.severity.rawValue), \(remark.code)" }

  /// The manifest's remarks, and the metrics whose definitions are older than this program's, one per line.
  static func remarks(on manifest: Manifest) -> [String] {
    let older = manifest.format.metricsWithOlderDefinitions
    let heading =
      "remark: made in format \(manifest.format.rawValue), before format \(RunFormat.current.rawValue); older definitions "
      + "hold for"
    return remarks(manifest.remarks) + (older.isEmpty ? [] : [heading] + older.map { "  \($0)" })
  }

  /// The checks without a verdict line.
  static func checks(_ report: CheckReport) -> String {
    let width = CheckReport.Check.allCases.map(\.rawValue.count).max() ?? 0
    return report.items.map { item in
      let name = item.check.rawValue + String(repeating: " ", count: width - item.check.rawValue.count)
      let head = "\(name)  \(item.verdict.rawValue)"
      guard let first = item.details.first else { return head }
      guard item.details.count > 1 else { return "\(head): \(first)" }
      return "\(head)\n\(indented(item.details.joined(separator: "\n")))"
    }.joined(separator: "\n")
  }

  /// The line that says how a run or a check ended.
  static func verdict(_ verdict: Verdict) -> String {
    switch verdict {
    case .pass: "verdict: pass"
    case .fail: "verdict: FAIL"
    case .unknown: "verdict: unknown"
    }
  }
}

extension [Remark] {
  /// Those that need the reader's attention.
  var printed: [Remark] { filter { $0.severity != .info } }
}
