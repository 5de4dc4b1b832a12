import Raft
import RaftBase
import Testing

@testable import RaftNetworkModel

struct LatencyCSVTests {
  private func read(_ text: String) throws(UserFileError) -> LatencyTable {
    try LatencyTable(name: "mine", csv: Array(text.utf8))
  }

  @Test func aFileIsRead() throws {
    let table = try read(
      """
      \u{FEFF}# measured at home
      to, from ,rtt_ms\r

      b,a,10.5\r
      a,b,11
      "c",a,3e1
      b,c,0
      a,a,0.3
      """)
    #expect(table.sites == ["a", "b", "c"])
    // Each direction has its own value. A missing direction uses the reverse one's.
    #expect(table.delay(from: "a", to: "b") == .microseconds(5_250))
    #expect(table.delay(from: "b", to: "a") == .microseconds(5_500))
    #expect(table.delay(from: "c", to: "a") == .milliseconds(15))
    #expect(table.delay(from: "b", to: "c") == .zero)
    // Within a site: the row, or the default.
    #expect(table.delay(from: "a", to: "a") == .microseconds(150))
    #expect(table.delay(from: "b", to: "b") == LatencyTable.defaultWithinSite / 2)
  }

  @Test func oneWayDelaysAreUsedUnchanged() throws {
    let table = try read("from,to,one_way_ms\na,b,7.25\nb,a,3")
    #expect(table.delay(from: "a", to: "b") == .microseconds(7_250))
    #expect(table.delay(from: "b", to: "a") == .milliseconds(3))
  }

  @Test func aMissingPairIsNamedWhenItIsSelected() throws {
    let table = try read("from,to,rtt_ms\na,b,10\nb,c,20")
    #expect(try table.matrix(of: ["b", "c"]).sites == ["b", "c"])
    #expect(throws: LatencyError.missingPair(from: "a", to: "c", table: "mine")) {
      try table.matrix(of: ["a", "b", "c"])
    }
  }

  @Test func unusedColumnsAreReported() throws {
    var notes: [String] = []
    let bytes = Array("id;Origin;Target;RTT (ms);Remarks\n1;a;b;10,5;checked".utf8)
    let table = try LatencyTable(name: "mine", csv: bytes) { notes.append($0.description(of: "f")) }
    #expect(table.delay(from: "a", to: "b") == .microseconds(5_250))
    #expect(notes == ["found columns in f that are not used: id, Remarks"])
  }

  @Test(
    "A round trip of 41.5 ms is read from every form, and what is assumed is reported",
    arguments: [
      ("from,to,rtt_ms\nNorth Coast,b,41.5ms", nil), ("from;to;RTT\nNorth Coast;b;0,0415 s", nil),
      ("from,to,rtt,unit\nNorth Coast,b,41500,us", nil),
      ("from,to,latency_ms\nNorth Coast,b,41.5", "the column latency_ms in f, read as round trips; name it"),
      ("from,to,rtt\nNorth Coast,b,41.5", "the column rtt in f, read as round trips in ms; name it"),
      ("rtt_ms,North Coast,b\nNorth Coast,-,41.5\nIsles,130,152\nb,43,", nil),
      ("Round trips in ms,,\n,North Coast,b\nNorth Coast,0.2,41.5\nb,n/a,0.2", nil),
      ("One-way delay (µs), every 10 s\n;North Coast;b\nNorth Coast;;20750\nb;;", nil),
      ("Region(s),North Coast,b\nNorth Coast,,41.5\nb,,", "a matrix in f, read as round trips in ms; label"),
      ("\"North Coast\" \"b\"\n\"North Coast\" NA 41.5\n\"b\" 43 NA", "a matrix in f"),
      ("rtt_ms,North Coast,b\nNorth Coast,0,41.5\nb,0,0", "0 from b to North-Coast in f, read as no delay"),
    ] as [(String, String?)])
  func forms(text: String, note: String?) throws {
    var notes: [String] = []
    let table = try LatencyTable(name: "f", csv: text.utf8) { notes.append($0.description(of: "f")) }
    #expect(table.delay(from: "North-Coast", to: "b") == .microseconds(20_750))
    #expect(notes.map { $0.hasPrefix("found \(note ?? "")") } == (note == nil ? [] : [true]), "\(notes)")
  }

  @Test func numbersInAMatrixFollowTheRulesOfTables() throws {
    let proven = try read("ms\ta\tb\na\t\t1,020\nb\t1,030.5\t")
    #expect(proven.delay(from: "a", to: "b") == .milliseconds(510))
    #expect(throws: UserFileError.self) { try read("a,b,10\nb,c,20\na,c,30") }
  }

  @Test(arguments: [
    ("", "the file: found nothing, expected a header line with the columns from, to, rtt_ms or one_way_ms"),
    ("from,to,rtt_ms", "the file: found no row, expected a row per pair of sites"),
    ("from,to\na,b", "line 1: found the columns from, to, expected from, to, rtt_ms or one_way_ms"),
    ("from,to,avg\na,b,1", "line 1: found the columns from, to, avg, expected from, to, rtt_ms or one_way_ms"),
    ("ms\ta\tb\na\t\t1,020\nb\t30.5\t", "line 2, column b: found '1,020', expected 1020 or 1.02, whichever is meant"),
    ("ms,a,b\na,,9,5\nb,1,", "line 2: found 4 fields, expected 3"),
    ("One-way delays\nrtt,a,b\na,,1\nb,1,", "found a heading with two meanings"),
    ("from,to,rtt_ms\na,b,5 km", "found '5 km'"),
    ("from,to,rtt_ms\na b,c,1\na-b,d,1", "line 3, column from: found 'a-b', expected one spelling of the site a-b"),
    ("from,from,to,rtt_ms", "line 1, column from: found the column twice, as number 1 and 2, expected one"),
    ("from,to,rtt_ms,one_way_ms", "line 1: found rtt_ms and one_way_ms, expected one of them"),
    ("from,to,rtt_ms\na,b", "line 2: found 2 fields, expected 3"),
    ("from,to,rtt_ms\na,b,9,5", "line 2: found 4 fields, expected 3; a number with a decimal comma needs quotes"),
    ("from,to,rtt_ms\n\na,b,fast", "line 3, column rtt_ms: found 'fast', expected milliseconds in 0 ... 120000"),
    ("from,to,one_way_ms\na,b,-1", "line 2, column one_way_ms: found '-1', expected milliseconds in 0 ... 60000"),
    ("from,to,rtt_ms\na,b,nan", "found 'nan'"), ("from,to,rtt_ms\na,b,0x10", "found '0x10'"),
    ("from,to,rtt_ms\na,b,", "found ''"), ("from,to,rtt_ms\na,b,120001", "found '120001'"),
    ("from,to,rtt_ms\n?,b,1", "line 2, column from: found '?', expected a site's name"),
    ("from,to,rtt_ms\na,,1", "line 2, column to: found ''"),
    ("from,to,rtt_ms\na,b,1\nb,a,1\na,b,2", "line 4: found a to b again (first on line 2), expected one row"),
    ("from,to,rtt_ms\n\"a,b,1", "line 2: found an unterminated quote, expected a closing quote"),
    ("from,to,rtt_ms\n\"a\"x,b,1", "line 2: found 'x' after a closing quote, expected a separator"),
  ])
  func aFaultIsNamedWithItsPlace(text: String, message: String) {
    do {
      _ = try read(text)
      Issue.record("accepted")
    } catch { #expect(error.description.contains(message), "\(error)") }
  }

  @Test func sizesAreBounded() {
    func fault(_ bytes: [UInt8]) -> String {
      do {
        _ = try LatencyTable(name: "big", csv: bytes)
        return "accepted"
      } catch { return error.description }
    }
    #expect(fault([UInt8](repeating: 10, count: LatencyTable.mostBytes + 1)).contains("expected at most 16777216"))
    #expect(fault(Array("from,to,rtt_ms\n".utf8) + [0x61, 0xFF, 0x2C]).contains("line 2: found bytes that are not"))
    #expect(fault([UInt8](repeating: 0x61, count: 200_000)).contains("a line of more than 65536 bytes"))
    let many = (0...LatencyTable.mostSites).map { "s,s\($0),1" }.joined(separator: "\n")
    #expect(fault(Array("from,to,rtt_ms\n\(many)".utf8)).contains("at most 512 sites"))
  }
}
