import RaftTraces
import Testing

@testable import RaftRecomputation

/// Partially recorded runs: the audit reports what it cannot recompute, and still checks the rest.
@Suite struct PartialRunTests {
  private func finding(_ report: DerivedFilesReport, _ file: String) -> DerivedFilesReport.Finding? {
    report.items.first { $0.file == file }?.finding
  }

  private static let files = ["latency_windows.csv", "availability.csv", "outages.csv", "epochs.csv"]

  @Test(arguments: ["plain", "sampled"]) func withoutOperationsNothingPasses(_ name: String) throws {
    let run = name == "plain" ? try TinyRun.plain() : try TinyRun.sampled()
    run.files["latency.csv"] = nil
    let report = try run.audit()
    for file in Self.files where run.files[file] != nil {
      guard case .partly(let gap) = try #require(finding(report, file)) else {
        Issue.record("\(file): \(String(describing: finding(report, file)))")
        continue
      }
      #expect(gap.hasSuffix("the run recorded no latency.csv"))
    }
  }

  @Test func sumsAndRatiosAreCheckedWithoutOperations() throws {
    let run = try TinyRun.plain()
    run.files["latency.csv"] = nil
    let right = run.table("availability.csv")
    for (row, column, value) in [(4, "ok", "1"), (3, "success_ratio", "0.900000"), (9, "start_s", "2.500000")] {
      var table = right
      table[row][try #require(table[0].firstIndex(of: column))] = value
      run.replace("availability.csv", with: table)
      guard case .differs(let difference)? = finding(try run.audit(), "availability.csv") else {
        Issue.record("\(column) in line \(row + 1) was not found")
        continue
      }
      #expect(difference.line == row + 1)
    }
  }

  @Test func withoutPricesTheCostIsLeftOut() throws {
    let run = try TinyRun.sampled()
    run.files["prices.csv"] = nil
    let report = try run.audit()
    for file in ["cost.csv", "epochs.csv"] {
      #expect(finding(report, file) == .partly("cost_usd: the run recorded no prices.csv"))
    }
  }
}
