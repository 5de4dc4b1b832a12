import Foundation
import RaftExperiment
import Testing

@Suite("Importing tables and price lists")
struct ImportTableTests {
  private func spec(_ keys: String, in scratch: Scratch) throws -> ExperimentSpec {
    let common = "name: t\nsystem: geo-raft\nsites: [us-east1]\nlinks: {matrix: {us-east1: {us-east1: 1ms}}}\n"
    return try SpecLoader.load(path: scratch.file("spec.yaml", common + keys), overrides: [], seed: nil).spec
  }

  @Test func columnsAreChosenByNameOrNumber() throws {
    let table = ["minute,requests,Hits\n0,1,600\n1,1,120\n"]
    let named = "--time-column minute --value-column hits"
    try ImportedFiles(table, "--kind load").fails(with: "--time-column")
    try ImportedFiles(table, named).fails(with: "--unit")
    try ImportedFiles(table, named + " --unit minutes").fails(with: "--values")
    try ImportedFiles(table, named + " --unit minutes --values count").gives("0,10 60,2", warning: "not used: requests")
    try ImportedFiles(table, named + " --unit hours --kind prices").gives("0,600 3600,120", warning: "USD per hour")
    try ImportedFiles(table, named + " --unit minutes --kind revocations").gives("0,600 60,120", warning: "not used")
    try ImportedFiles(table, "--time-column minute --value-column hit").fails(with: "minute, requests, Hits")
    let numbered = "--time-column 2 --value-column 1 --unit seconds --values rate"
    for header in ["", "a;b\n"] { try ImportedFiles([header + "5;893971817\n7;893971818"], numbered).gives("0,5 1,7") }
    try ImportedFiles(["time_s,bytes\n0,5\n0,6\n1,5"], "--values events").gives("0,2 1,1 2,0", warning: "not used")
  }

  @Test func missingCountsAreNotAveragedAway() throws {
    let counts = ["time_s,requests\n0,600\n60,600\n120,600\n420,60\n480,60"]
    try ImportedFiles(counts).gives("0,10 180,0 420,1", warning: "no value for 4 of 9 periods of 60s")
    try ImportedFiles(counts, "--gaps zero").gives("0,10 180,0 420,1")
    try ImportedFiles(counts, "--gaps hold").gives("0,10 420,1")
    try ImportedFiles(counts, "--gaps spread").gives("0,10 120,2 420,1")
    try ImportedFiles(counts, "--gaps zero --step 5min").gives("0,6 300,0.5")
    try ImportedFiles(counts, "--period 5min").fails(with: "values 60s apart")
    let sparse = ["time_s,requests\n0,600\n60,600\n360,600"]
    try ImportedFiles(sparse).gives("0,10 60,2", warning: "--period")
    try ImportedFiles(sparse, "--gaps zero").fails(with: "--period")
    try ImportedFiles(sparse, "--gaps zero --period 60s").gives("0,10 120,0 360,10")
    let scratch = try Scratch()
    _ = try scratch.file("counts.csv", counts[0])
    let group = "group: {voters: {us-east1: 3}}\n"
    let steps = "[[0s, 10/s], [60s, 10/s], [120s, 10/s], [180s, 0/s], [420s, 1/s], [480s, 1/s]]"
    #expect(
      try spec(group + "workload: [{trace: counts.csv}]", in: scratch).canonicalYAML
        == spec(group + "workload: [{trace: \(steps)}]", in: scratch).canonicalYAML)
  }

  @Test func severalSeriesAreSelectedOrSummed() throws {
    let long = ["time_s,pod,rps\n0,a,1\n0,b,2\n0,Total,3\n9,a,4\n9,b,5\n9,Total,9"]
    try ImportedFiles(long).fails(with: "--where pod=VALUE")
    try ImportedFiles(long, "--where pod=b").gives("0,2 9,5")
    try ImportedFiles(long, "--where pod=c").fails(with: "--where")
    try ImportedFiles(long, "--sum").gives("0,3 9,9", warning: "'Total'")
    let files = ["time_s,rps\n0,1\n9,2", "time_s,rps\n0,5\n9,2"]
    try ImportedFiles(files).fails(with: "--sum")
    try ImportedFiles(files, "--sum").gives("0,6 9,4")
    try ImportedFiles(["time_s,rps\n0,1\n0,2"], "--sum").fails(with: "two values at 0s")
  }

  @Test(arguments: ["from,to,rtt_ms\na,b,7\nTotal,,7", "rtt_ms,a,b,Total\na,,7,7\nb,7,,7\nTOTAL,7,7,14"])
  func aTotalIsNoSite(table: String) throws {
    try ImportedFiles([table]).gives("a,a,0.2 a,b,7 b,b,0.2", warning: "'Total'")
  }

  @Test func aTotalIsNoZone() throws {
    try ImportedFiles(["timestamp,zone,usd_per_hour\n1772359200,a,1\n1772359200,Total,1"])
      .gives("2026-03-01T10:00:00Z,a,unspecified,Linux/UNIX,1", warning: "'Total'")
  }

  @Test(arguments: [",", ";", "\t"]) func sitesMayHaveSpaces(separator: String) throws {
    let pairs = "from,to,rtt_ms\nNew York,London,70\nNew York,Tokyo,180\nLondon,Tokyo,210\n"
    #expect(try ImportedFiles([pairs.replacing(",", with: separator)]).rows.contains("New-York,Tokyo,180"))
  }

  @Test func computedFloatsAreRounded() throws {
    try ImportedFiles(["at_s,usd_per_hour\n0,0.036500000000000005\n0.30000000000000004,0.037"]).gives(
      "0,0.0365 0.3,0.037")
    try ImportedFiles(["timestamp,count\n1772359200000.0,3.0000000000000004\n1772359201000.0,2"]).gives("0,3 1,2")
  }

  @Test func booleansHaveAnyCase() throws {
    let scratch = try Scratch()
    let texts = try ["TRUE", "true", "False", "false"].map {
      try spec("group: {voters: {us-east1: 3}, pre_vote: \($0)}\nworkload: [{rate: 1/s}]", in: scratch).canonicalYAML
    }
    #expect(texts[0] == texts[1] && texts[2] == texts[3] && texts[0] != texts[2])
  }

  @Test func googlesPartsAreJoinedAcrossPages() throws {
    func page(_ part: String, _ nanos: Int, day: Int = 1) -> String {
      """
      {"skus": [{"description": "Spot Preemptible N2 Instance \(part) running in Americas", "serviceRegions": ["us-east1"],
        "pricingInfo": [{"effectiveTime": "2026-03-0\(day)T00:00:00Z",
          "pricingExpression": {"tieredRates": [{"unitPrice": {"units": "0", "nanos": \(nanos)}}]}}]}]}
      """
    }
    let pages = [page("Core", 8_000_000), page("GPU", 1), page("Ram", 1_000_000), page("Core", 9_000_000, day: 2)]
    let pool = "T00:00:00Z,us-east1,n2-standard-2,Linux/UNIX"
    try ImportedFiles(pages, "--instance n2-standard-2").gives("2026-03-01\(pool),0.024 2026-03-02\(pool),0.026")
    #expect(try ImportedFiles(pages + [pages[0].replacing("N2", with: "E2")]).messages.contains("of e2 (us-east1)"))
    let scratch = try Scratch()
    let paths = try pages.enumerated().map { try scratch.file("\($0).json", $1) }
    let keys = """
      group: {voters: {us-east1: 3}}
      workload: [{rate: 1/s}]
      spot: {price: {model: recorded, instance: n2-standard-2, file: \(paths)}}
      """
    #expect(try spec(keys, in: scratch).canonicalYAML.contains("0.026"))
  }
}
