import ArgumentParser
import Foundation
import Raft
import RaftBase
import RaftCloud
import RaftExperiment
import RaftNetworkModel
import RaftWorkload
import Testing

@testable import RaftTraceImport
@testable import eraft

@Suite("Importing recorded traces")
struct ImportCommandTests {
  private func run(_ arguments: [String]) throws -> CommandOutcome { try ImportCommand.parse(arguments).outcome() }

  private func text(_ path: String) throws -> String { try String(contentsOfFile: path, encoding: .utf8) }

  /// The lines of a trace after its header.
  private func rows(_ path: String) throws -> [String] {
    try text(path).split(separator: "\n").filter { !$0.hasPrefix("#") }.map(String.init)
  }

  private static func page(_ records: [(time: String, zone: String, price: String)]) -> String {
    let list = records.map { record in
      """
      {"Timestamp": "2026-03-02T\(record.time):00.000Z", "AvailabilityZone": "\(record.zone)",
       "InstanceType": "c5.large", "ProductDescription": "Linux/UNIX", "SpotPrice": "\(record.price)"}
      """
    }
    return "{\"SpotPriceHistory\": [\(list.joined(separator: ","))]}"
  }

  @Test("Pages of prices become one sorted table that a spec reads as it reads the pages")
  func prices() throws {
    let scratch = try Scratch()
    let first = try scratch.file(
      "1.json", Self.page([("12:00", "us-east-1b", "0.0412"), ("11:00", "us-east-1b", "0.036500")]))
    let second = try scratch.file(
      "2.json",
      Self.page([("11:00", "us-east-1b", "0.0365"), ("10:00", "us-east-1b", "0.0365"), ("10:30", "us-west-2a", "0.03")])
    )
    let out = "\(scratch.path)/prices.csv"
    let outcome = try run([second, first, "--out", out, "--source", "a test", "--licence", "CC0"])
    #expect(outcome.code == .success)
    #expect(outcome.errors.isEmpty)
    #expect(
      try rows(out) == [
        "timestamp,zone,instance,product,usd_per_hour", "2026-03-02T10:00:00Z,us-east-1b,c5.large,Linux/UNIX,0.0365",
        "2026-03-02T10:30:00Z,us-west-2a,c5.large,Linux/UNIX,0.03",
        "2026-03-02T12:00:00Z,us-east-1b,c5.large,Linux/UNIX,0.0412",
      ])
    let head = try text(out).split(separator: "\n").filter { $0.hasPrefix("#") }.map(String.init)
    #expect(head.prefix(3) == ["# eraft trace: prices", "# source: a test", "# licence: CC0"])
    #expect(head.contains("# period: 2026-03-02T10:00:00Z to 2026-03-02T12:00:00Z"))
    let table = try rows(out).map { $0 + "\n" }.joined()
    #expect(head.last == "# sha256 of the lines below: \(sha256Hex(Array(table.utf8)))")
    func spot(_ files: String) throws -> SpotPlan {
      let spec = try scratch.file(
        "spec.yaml",
        """
        name: import
        system: geo-raft
        sites: [us-east-1, us-west-2]
        group: {voters: {us-east-1: 2, us-west-2: 1}}
        workload: [{rate: 100/s}]
        spot: {price: {model: recorded, file: \(files)}}
        """)
      return try SpecLoader.load(path: spec, overrides: [], seed: nil).spec.spot
    }
    #expect(try spot("prices.csv") == spot("[1.json, 2.json]"))
  }

  @Test("The same files give the same bytes, and nothing is overwritten")
  func deterministic() throws {
    let scratch = try Scratch()
    let page = try scratch.file("1.json", Self.page([("12:00", "us-east-1b", "0.0412")]))
    let (one, two) = ("\(scratch.path)/one.csv", "\(scratch.path)/two.csv")
    #expect(try run([page, "--out", one]).code == .success)
    #expect(try run([page, "--out", two]).code == .success)
    #expect(try text(one) == text(two))
    let again = try run([page, "--out", one, "--source", "other"])
    #expect(again.code == .unusable)
    #expect(again.errors == ["--out: \(one): cannot be created: file exists, expected an unused file name"])
    #expect(try text(one) == text(two))
  }

  @Test("Equal round trips all stay, so that the recording keeps its length", arguments: [200, 40])
  func roundTrips(first: Int) throws {
    let scratch = try Scratch()
    let lines = [first, 40, 40, 40].enumerated().map { "64 bytes from a: icmp_seq=\($0) ttl=50 time=\($1) ms" }
    let (ping, out) = (try scratch.file("ping.txt", lines.joined(separator: "\n")), "\(scratch.path)/rtt.csv")
    #expect(try run([ping, "--out", out]).code == .success)
    #expect(try rows(out) == ["at_s,rtt_ms", "0,\(first)", "1,40", "2,40", "3,40"])
  }

  @Test("Contradictions are named, and the first price is kept")
  func contradictions() throws {
    let scratch = try Scratch()
    let first = try scratch.file("1.json", Self.page([("12:00", "us-east-1b", "0.04")]))
    let second = try scratch.file("2.json", Self.page([("12:00", "us-east-1b", "0.05")]))
    let out = "\(scratch.path)/prices.csv"
    let outcome = try run([first, second, "--out", out])
    #expect(
      outcome.errors == [
        "the files together: two prices of c5.large with Linux/UNIX in us-east-1b at 2026-03-02T12:00:00Z: 0.040000000 "
          + "USD/h and 0.050000000 USD/h; the first one is kept"
      ])
    #expect(try rows(out).last == "2026-03-02T12:00:00Z,us-east-1b,c5.large,Linux/UNIX,0.04")
  }

  @Test("Availability and counts read back to the same series, repeating or not")
  func revocations() throws {
    let scratch = try Scratch()
    let sources = [
      ("zone.json", #"{"metadata": {"gap_seconds": 600}, "data": [4, 4, 1, 0, 0]}"#, [String]()),
      ("one.json", #"{"metadata": {"gap_seconds": 60}, "data": [0, 1]}"#, []),
      ("fleet.csv", "0,1\n0,2\n1500,3\n2000,3\n", ["--kind", "revocations", "--unit", "milliseconds"]),
    ]
    for (name, content, options) in sources {
      let out = "\(scratch.path)/\(name).out.csv"
      let outcome = try run([try scratch.file(name, content), "--out", out] + options)
      #expect(outcome.code == .success, "\(outcome.errors)")
      for repeats in [false, true] {
        let unit: TraceReplay.TimeUnit = options.isEmpty ? .seconds : .milliseconds
        #expect(
          try TraceReplay.counts(text(out).utf8, repeats: repeats)
            == TraceReplay.counts(content.utf8, unit: unit, repeats: repeats), "\(name)")
      }
    }
    #expect(try rows("\(scratch.path)/zone.json.out.csv") == ["at_s,count", "0,4", "1200,1", "1800,0", "3000,0"])
    #expect(try rows("\(scratch.path)/fleet.csv.out.csv") == ["at_s,count", "0,2", "1.5,3", "2,3"])
  }

  @Test("A part of a trace begins at zero and ends where it is cut")
  func parts() throws {
    let scratch = try Scratch()
    let zone = try scratch.file("zone.json", #"{"metadata": {"gap_seconds": 600}, "data": [4, 4, 1, 0, 0]}"#)
    let out = "\(scratch.path)/part.csv"
    #expect(try run([zone, "--out", out, "--from", "10min", "--to", "25min"]).code == .success)
    #expect(try rows(out) == ["at_s,count", "0,4", "600,1", "900,1"])
    let late = try run([zone, "--out", out + ".csv", "--from", "2h"])
    #expect(late.errors == ["--from, --to: found 2h to the end, expected a part of 0s to 3000s"])
  }

  @Test("Operations go to the analysis with their options, and no kind takes the options of another")
  func operations() throws {
    let arguments = ["--kind", "operations", "--out", "run", "--ok", "200", "--slo", "read=5ms"]
    #expect(
      try ImportCommand.parse(arguments + ["--", "-a.csv"]).analysisArguments == [
        "import", "--out=run", "--ok=200", "--slo=read=5ms", "--", "-a.csv",
      ])
    let described = ["--end-column=b", "--decimal-mark=comma", "--operation=get", "--site=x", "--site=y", "--read=g*"]
    #expect(
      try ImportCommand.parse(described + ["--kind=operations", "--out=run", "a", "b"]).analysisArguments
        == ["import", "--out=run"] + described + ["--", "a", "b"])
    #expect(try ImportCommand.parse(arguments + ["--rows=operations", "a"]).operations.rows == "operations")
    #expect(try run(arguments + ["--sum", "a.csv"]).errors == ["--sum: does not apply to operations"])
    #expect(try run(["a.csv", "--out", "b.csv", "--ok", "200"]).errors == ["--ok: applies only to --kind operations"])
  }

  @Test("An import that cannot be written leaves no file, and replaces none")
  func noPartialFile() throws {
    let scratch = try Scratch()
    let (source, taken) = (
      try scratch.file("a.csv", "time_s,rate_per_s\n0,1\n1,2\n"), try scratch.file("b.csv", "mine")
    )
    #expect(try run([source, "--out", taken]).code == .unusable && text(taken) == "mine")
    #expect(try FileManager.default.contentsOfDirectory(atPath: scratch.path).sorted() == ["a.csv", "b.csv"])
  }

  @Test("Loads are rates, given as such or as requests until the next row")
  func load() throws {
    let scratch = try Scratch()
    let rates = "\(scratch.path)/rates.csv"
    #expect(
      try run([try scratch.file("a.csv", "time_s,rate_per_s\n0,100\n10,250.5\n"), "--out", rates]).code == .success)
    #expect(try rows(rates) == ["time_s,rate_per_s", "0,100", "10,250.5", "20,250.5"])
    let requests = "\(scratch.path)/requests.csv"
    let source = "timestamp,requests\n2014-04-10 00:04:00,300\n2014-04-10 00:09:00,60\n2014-04-10 00:14:00,600\n"
    let outcome = try run([try scratch.file("b.csv", source), "--out", requests])
    #expect(outcome.code == .success, "\(outcome.errors)")
    #expect(try rows(requests) == ["time_s,rate_per_s", "0,1", "300,0.2", "600,2", "900,2"])
    let spec = try scratch.file(
      "spec.yaml",
      """
      name: load
      sites: [here]
      links: {matrix: {here: {here: 1ms}}}
      group: {voters: {here: 3}}
      workload: [{trace: requests.csv}]
      """)
    let plan = try SpecLoader.load(path: spec, overrides: [], seed: nil).spec
    #expect(plan.canonicalYAML.contains("0.2/s"))
  }

  @Test("A latency matrix becomes pairs that a spec accepts")
  func latencies() throws {
    let scratch = try Scratch()
    let matrix = try scratch.file(
      "pings.csv", "ms;Oslo;Paris;Rome\nOslo;0,3;31,25;45\nParis;31,25;0,3;-\nRome;46;-;0,3\n")
    let out = "\(scratch.path)/rtt.csv"
    let outcome = try run([matrix, "--out", out])
    #expect(outcome.code == .success, "\(outcome.errors)")
    #expect(
      try rows(out) == [
        "from,to,rtt_ms", "Oslo,Oslo,0.3", "Oslo,Paris,31.25", "Oslo,Rome,45", "Paris,Paris,0.3", "Rome,Oslo,46",
        "Rome,Rome,0.3",
      ])
    let table = try LatencyTable(name: "rtt", csv: Array(text(out).utf8))
    #expect(table.delay(from: "Rome", to: "Oslo") == .milliseconds(23))
    #expect(table.delay(from: "Paris", to: "Rome") == nil)
  }

  @Test(
    "The kind is inferred from common names, and assumptions are reported",
    arguments: [
      ("time rate\n0 100\n", "0,100", 2), ("from,to,latency_ms\na,b,9.5\n", "a,b,9.5", 1),
      ("timestamp,requests,latency_ms\n2026030122,360000,5\n2026030123,0,5\n", "0,100", 1),
      ("RTT (ms),North Coast,b\nNorth Coast,,41\nIsles,130,152\n", "Isles,North-Coast,130", 0),
      (
        "Time,InstanceType,Region,SpotPrice\n2026-03-01T00:00:00Z,c5.large,east,0.03\n2026-03-01T00:00:00Z,c5.large,west,0.09",
        "2026-03-01T00:00:00Z,west,c5.large,Linux/UNIX,0.09", 0
      ),
    ])
  func commonForms(content: String, row: String, warnings: Int) throws {
    let scratch = try Scratch()
    let out = "\(scratch.path)/out.csv"
    let outcome = try run([try scratch.file("in.txt", content), "--out", out])
    #expect(outcome.code == .success && outcome.errors.count == warnings, "\(outcome.errors)")
    #expect(try rows(out).contains(row))
  }

  @Test("Import errors name the file and suggest a fix")
  func errors() throws {
    let scratch = try Scratch()
    let prices = try scratch.file("p.json", Self.page([("12:00", "us-east-1b", "0.04")]))
    let plain = try scratch.file("plain.csv", "0,8\n5,7\n")
    let empty = try scratch.file("empty.json", #"{"SpotPriceHistory": []}"#)
    let zone = try scratch.file("zone.json", #"{"metadata": {"gap_seconds": 600}, "data": [1]}"#)
    let out = "\(scratch.path)/out.csv"
    let holdings =
      "type c5.large; product Linux/UNIX; zone us-east-1b; from 2026-03-02T12:00:00Z to 2026-03-02T12:00:00Z"
    let cases: [([String], String)] = [
      (
        [plain],
        "\(plain): found nothing that says what it holds, expected --kind with one of prices, revocations, load, latencies, round-trips"
      ),
      (
        [empty],
        "found no price, expected one or more: a provider answers so for a region, type, product or time of which it has "
          + "none"
      ),
      (
        [prices, "--instance", "c5.lage"],
        "--instance: found no price for c5.lage, expected one that there is: \(holdings); did you mean c5.large?"
      ),
      (
        [prices, "--to", "2026-03-01T00:00:00Z"],
        "--from, --to: found no price in that time, expected a part of what there is: \(holdings)"
      ),
      ([prices, zone], "\(zone): found revocations, expected prices as before it"),
      ([zone, "--zone", "a"], "--zone: found for revocations, expected for prices only"),
      ([zone, zone], "found 2 files of revocations, expected one: only prices and loads can have several"),
    ]
    for (arguments, message) in cases {
      let outcome = try run(arguments + ["--out", out])
      #expect(outcome.code == .unusable)
      #expect(outcome.errors == [message])
    }
    #expect(!FileManager.default.fileExists(atPath: out))
  }
}
