import Foundation
import Raft
import Testing

@Suite("An imported load has the length and the requests of its recording")
struct ImportedLengthTests {
  private enum Form: CaseIterable { case rates, values, counts, counter, pods }

  /// The time of the last row, and the requests until then.
  private func totals(_ imported: ImportedFiles) throws -> (length: Double, requests: Double) {
    let rows = imported.table.map { (time: Double($0[0]) ?? .nan, rate: Double($0[1]) ?? .nan) }
    let last = try #require(rows.last, "\(imported.messages)")
    return (last.time, zip(rows, rows.dropFirst()).reduce(0) { $0 + $1.0.rate * ($1.1.time - $1.0.time) })
  }

  @Test(arguments: 1...100 as ClosedRange<UInt64>)
  func drawnLoads(seed: UInt64) throws {
    var random = RandomSource(seed: seed, stream: 1)
    let period = [1, 15, 60, 3_600][Int(random.next(below: 4))]
    // Few distinct rates, so that rows merge. A table in which only the last row repeats would state its end.
    let rates = [7, 7] + (0..<1 + random.next(below: 40)).map { _ in [0, 50, 50, 1_000][Int(random.next(below: 4))] }
    func table(_ header: String, _ rows: [String]) -> String { ([header] + rows).joined(separator: "\n") }
    func rows(_ values: [Int]) -> [String] { values.enumerated().map { "\($0 * period),\($1)" } }
    let (text, options) =
      switch Form.allCases[Int(seed) % Form.allCases.count] {
      case .rates: (table("time_s,rate_per_s", rows(rates)), "")
      case .values: (table("time_s,value", rows(rates)), "--values rate")
      case .counts: (table("time_s,requests", rows(rates.map { $0 * period })), "")
      case .counter:
        (table("time_s,value", rows(rates.reduce([0]) { $0 + [$0[$0.count - 1] + $1 * period] })), "--values counter")
      case .pods:
        (table("time_s,rps,pod", rows(rates).enumerated().map { "\($1),api-\($0 / 2)" } + ["0,0,idle"]), "--sum")
      }
    let step = random.nextBool(probability: 0.5) ? " --step \(period * (1 + Int(random.next(below: 5))))s" : ""
    let imported = try ImportedFiles([text], options + step)
    let requests = Double(rates.reduce(0, +) * period)
    for found in [try totals(imported), try totals(ImportedFiles([imported.text]))] {
      #expect(found.length == Double(rates.count * period))
      #expect(abs(found.requests - requests) <= requests * 1e-6)
    }
  }

  @Test func aLogEndsWithItsLastSecond() throws {
    let found = try totals(ImportedFiles(["time_s\n0.1\n0.2\n7.5"], "--values events --step 3s"))
    #expect(found.length == 8 && abs(found.requests - 3) < 1e-6)
  }

  @Test func aPartEndsWhereItWasCut() throws {
    let found = try totals(ImportedFiles(["time_s,rate_per_s\n0,1\n60,2\n120,3"], "--from 30s --to 100s"))
    #expect(found == (70, 110))
  }

  @Test func aPodCountsOnlyUntilItsLastRow() throws {
    let rows = (0..<12).flatMap { minute in (0..<2).map { "\(60 * minute),api-\(minute / 4)-\($0),300" } }
    try ImportedFiles([(["time_s,pod,rps"] + rows).joined(separator: "\n")], "--sum --values rate").gives("0,600")
  }

  @Test func aRateThatChangesRarelyHoldsToTheEnd() throws {
    let changes = "time_s,region,rate_per_s\n0,a,100\n0,b,50\n600,b,80\n3600,a,200"
    try ImportedFiles([changes], "--sum").gives("0,150 600,180 3600,280")
  }

  @Test func twoImportsWithSomeEqualRowsAreTwoSeries() throws {
    let files = ["time_s,rate_per_s\n0,5\n60,6\n120,7\n180,7", "time_s,rate_per_s\n0,5\n120,7\n180,7"]
    try ImportedFiles(files, "--sum").gives("0,10 60,11 120,14")
  }

  @Test func grafanasUnits() throws {
    try ImportedFiles(["time_s,api\n0,600 req/m\n10,1.2M req/s\n20,1.2K req/m"]).gives("0,10 10,1200000 20,20")
    try ImportedFiles(["time_s,api\n0,600 req/m\n10,1.2m req/s"]).fails(with: "line 3")
  }
}
