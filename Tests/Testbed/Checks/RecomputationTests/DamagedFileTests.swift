import Raft
import RaftTraces
import Testing

@testable import RaftRecomputation

/// Truncated, mixed-up or hand-edited files: each is reported with its defect, and none causes a crash.
@Suite struct DamagedFileTests {
  private static let runs: [@Sendable () throws -> TinyRun] = [{ try .plain() }, { try .sampled() }]

  @Test(arguments: 0..<2) func aMissingRowIsFound(_ place: Int) throws {
    let run = try Self.runs[place]()
    let derived = ["latency_windows.csv", "availability.csv", "outages.csv", "cost.csv", "epochs.csv"]
    for file in derived where run.files[file] != nil {
      let table = run.table(file)
      for row in table.indices.dropFirst() {
        var shorter = table
        shorter.remove(at: row)
        run.replace(file, with: shorter)
        let item = try #require(try run.audit().items.first { $0.file == file })
        #expect(item.finding != .follows, "line \(row + 1) of \(file) was taken away")
        run.replace(file, with: table)
      }
    }
  }

  @Test(arguments: 0..<2) func aMissingColumnIsNamed(_ place: Int) throws {
    let run = try Self.runs[place]()
    // A tiny run reads its segments only once.
    for file in run.files.keys.sorted() where file.hasSuffix(".csv") && !["prices.csv", "segments.csv"].contains(file) {
      let table = run.table(file)
      run.replace(file, with: table.map { Array($0.dropFirst()) })
      let messages = try run.audit().items.map { "\($0.finding)" }
      #expect(messages.contains { $0.contains("\(file):1: header: found") }, "\(file)")
      run.replace(file, with: table)
    }
  }

  @Test func aTruncatedFileIsNamed() throws {
    let run = try TinyRun.plain()
    run.files["availability.csv"]?.removeLast(3)
    let item = try #require(try run.audit().items.first { $0.file == "availability.csv" })
    #expect("\(item.finding)".contains("availability.csv:19: "))
  }

  @Test func filesDerivedFromADamagedFileAreUnknown() throws {
    let run = try TinyRun.plain()
    let report = try run.audit(damaged: ["latency.csv"])
    for file in ["latency_windows.csv", "availability.csv", "outages.csv"] {
      let item = try #require(report.items.first { $0.file == file })
      #expect(item.finding == .unknown("latency.csv, from which it follows, is not as the manifest says"))
    }
  }

  /// Changes bytes, and removes or swaps rows and columns. Every message must be one line.
  @Test(arguments: 0..<2) func nothingMakesItCrash(_ place: Int) throws {
    var random = RandomSource(seed: UInt64(place) + 1)
    func number(below bound: Int) -> Int { Int(random.next(below: UInt64(bound))) }
    let run = try Self.runs[place]()
    let whole = run.files
    let names = whole.keys.sorted()
    var found = 0
    for _ in 0..<100 {
      run.files = whole
      for _ in 0...number(below: 3) {
        let name = names[number(below: names.count)]
        var bytes = Array((run.files[name] ?? "").utf8)
        guard !bytes.isEmpty else { continue }
        switch number(below: 5) {
        case 0: bytes[number(below: bytes.count)] = UInt8(32 + number(below: 95))
        case 1: bytes.removeLast(number(below: bytes.count))
        case 2: bytes.insert(contentsOf: Array("99999999999999999999".utf8), at: number(below: bytes.count))
        default: break
        }
        run.files[name] = String(decoding: bytes, as: UTF8.self)
        guard name.hasSuffix(".csv") else { continue }
        var table = run.table(name)
        guard table.count > 2 else { continue }
        switch number(below: 4) {
        case 0: table.remove(at: number(below: table.count))
        case 1: table.swapAt(number(below: table.count), number(below: table.count))
        case 2: table = table.map { Array($0.dropLast()) }
        default: break
        }
        run.replace(name, with: table)
      }
      let report = try run.audit()
      #expect(!report.items.isEmpty)
      for item in report.items where item.finding != .follows {
        found += 1
        #expect(!"\(item.finding)".contains("\n"))
      }
    }
    #expect(found > 50)
  }
}
