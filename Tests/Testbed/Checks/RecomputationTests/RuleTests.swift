import RaftBase
import RaftCloud
import RaftTraces
import Testing

@testable import RaftRecomputation

/// Rules that span several rows: budgets, busy ratios of at most 1, and the manifest's summary.
@Suite struct RuleTests {
  private func difference(_ run: TinyRun, _ file: String) throws -> Difference? {
    for item in try run.audit().items where item.file == file {
      if case .differs(let difference) = item.finding { return difference }
    }
    return nil
  }

  @Test(arguments: ["cpu_busy_ratio", "nic_busy_ratio", "disk_busy_ratio"])
  func aBusyRatioIsAtMostOne(_ column: String) throws {
    let run = try TinyRun.sampled()
    var table = run.table("traffic.csv")
    table[3][try #require(table[0].firstIndex(of: column))] = "1.000001"
    run.replace("traffic.csv", with: table)
    let found = try #require(try difference(run, "traffic.csv"))
    #expect(found.line == 4 && found.column == column && found.expected == "at most 1.000000")
  }

  @Test func sentBytesAreOnTheBill() throws {
    let run = try TinyRun.sampled()
    var table = run.table("cost.csv")
    table.removeLast()
    run.replace("cost.csv", with: table)
    #expect(try difference(run, "cost.csv")?.expected == "900000 more bytes from us-west-2")
  }

  @Test(arguments: [
    ("\"elections\": 2", "\"elections\": 3", "summary.elections", 4),
    ("\"unavailable_ms\": 2000.0", "\"unavailable_ms\": 2001.0", "summary.unavailable_ms", 5),
    ("\"good\": 2", "\"good\": 1", "summary.operations[0].good", 8),
    ("\"goodput_per_s\": 0.000", "\"goodput_per_s\": 0.001", "summary.operations[1].goodput_per_s", 9),
    ("\"max_ms\": 250.0", "\"max_ms\": 251.0", "summary.operations[1].max_ms", 9),
  ])
  func theSummaryIsThatOfTheFiles(_ right: String, _ wrong: String, _ column: String, _ line: Int) throws {
    let run = try TinyRun.plain()
    run.files["manifest.json"] = run.files["manifest.json"]?.replacing(right, with: wrong)
    let found = try #require(try difference(run, "manifest.json"))
    #expect(found.column == column && found.line == line)
  }

  /// The audit has its own table, so that a wrong price in either one is detected.
  @Test func bothTablesOfTransferPricesAgree() throws {
    for tariff in Provider.allCases.map(\.profile.transfer) {
      for source in tariff.regions.map(\.name) {
        for destination in tariff.regions.map(\.name) {
          let rate = try tariff.rate(from: source, to: destination)
          #expect(
            TransferPrices.price(from: source, to: destination) == rate.nanoUSDPerGigabyte, "\(source) \(destination)")
        }
      }
    }
    #expect(TransferPrices.price(from: "mars", to: "us-east-1") == nil)
  }
}
