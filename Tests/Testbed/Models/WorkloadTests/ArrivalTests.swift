import Raft
import RaftBase
import Testing

@testable import RaftWorkload

@Suite("Arrivals")
struct ArrivalTests {
  func arrivals(_ arrival: Arrival, place: SitePlace = SitePlace(index: 0, of: 1), until end: Instant) -> [Instant] {
    var clock = ArrivalClock(arrival, phaseStart: .zero, place: place)
    var random = RandomSource(seed: 9)
    var times: [Instant] = []
    var time = clock.next(after: .zero, &random)
    while time < end {
      times.append(time)
      time = clock.next(after: time, &random)
    }
    return times
  }

  @Test("Poisson: the rate, and the spread of exponential gaps")
  func poisson() {
    let times = arrivals(.poisson(rate: 2_000), place: SitePlace(index: 1, of: 2), until: milliseconds(10_000))
    #expect(abs(Double(times.count) - 10_000) < 400)
    let gaps = zip(times.dropFirst(), times).map { ($0 - $1).milliseconds }
    let mean = gaps.reduce(0, +) / Double(gaps.count)
    let variance = gaps.reduce(0) { $0 + ($1 - mean) * ($1 - mean) } / Double(gaps.count)
    #expect(abs(mean - 1) < 0.04)
    #expect(abs(variance.squareRoot() - 1) < 0.06)
  }

  @Test("Constant: sites are interleaved at equal gaps, without drift")
  func constant() {
    var all: [Instant] = []
    for site in 0..<3 {
      all += arrivals(.constant(rate: 300), place: SitePlace(index: site, of: 3), until: milliseconds(100_000))
    }
    all.sort()
    #expect(all.count == 30_000)
    #expect(all[3] == milliseconds(10))
    #expect(all[29_997] == milliseconds(99_990))
    #expect(Set(zip(all.dropFirst(), all).map { ($0 - $1).nanoseconds / 1_000 }) == [3_333])
  }

  @Test("A rate trace: each segment has its own rate, which may be zero, and the last one continues")
  func trace() {
    let points = [
      RatePoint(time: .seconds(1), rate: 1_000), RatePoint(time: .seconds(2), rate: 0),
      RatePoint(time: .seconds(3), rate: 4_000),
    ]
    let times = arrivals(.trace(points: points), until: milliseconds(5_000))
    let counts = (0..<5).map { second in
      times.count { $0 >= milliseconds(second * 1_000) && $0 < milliseconds((second + 1) * 1_000) }
    }
    #expect(counts[0] == 0)
    #expect(abs(counts[1] - 1_000) < 130)
    #expect(counts[2] == 0)
    #expect(abs(counts[3] - 4_000) < 260)
    #expect(abs(counts[4] - 4_000) < 260)
    #expect(arrivals(.trace(points: [RatePoint(time: .zero, rate: 0)]), until: .distantFuture).isEmpty)
    #expect(arrivals(.poisson(rate: 1e-12), until: .distantFuture).count < 2)
  }

  @Test("A rate trace is read from CSV")
  func csv() throws {
    let points = try RateTrace.points(csv: "time_s,rate_per_s\n0,100\r\n1.5,2e3\n".utf8)
    #expect(points == [RatePoint(time: .zero, rate: 100), RatePoint(time: .milliseconds(1_500), rate: 2_000)])
  }

  @Test(
    "A load of 100/s, and 250/s an hour later, is read from every form, and what is assumed is reported",
    arguments: [
      ("time,rate\n0,100\n3600,250", 2), ("time,rate\n0s,100/s\n1 h,15000/min", 0),
      ("time_s,rate_per_s\n1735689600,100\n1735693200,250", 0), ("time_s,rate_per_s\n3600,250\n0,100", 0),
      ("timestamp,rps\n2025-01-01 00:00:00+00:00,100\n2025-01-01 01:00:00+00:00,250", 0),
      ("timestamp,requests\n2026030123,360000\n2026030200,900000", 0),
      ("date,time_s,rate,requests,rate_per_s\nMay,0,1,1,100\nMay,3600,2,2,250", 1),
    ])
  func forms(text: String, noteCount: Int) throws {
    var notes: [TableNote] = []
    let points = try RateTrace.points(csv: text.utf8) { notes.append($0) }
    #expect(points == [RatePoint(time: .zero, rate: 100), RatePoint(time: .seconds(3_600), rate: 250)])
    #expect(notes.count == noteCount)
  }

  @Test("Rows that are requests are counted per second, or per step of a coarser clock")
  func requestLogs() throws {
    func rates(_ text: String) throws -> [[Double]] {
      try RateTrace.points(csv: text.utf8).map { [$0.time.seconds, $0.rate] }
    }
    #expect(try rates("time_s,path\n0.1,/a\n1.5,/a\n0.7,/b\n4.2,/c") == [[0, 2], [1, 1], [2, 0], [4, 1], [5, 0]])
    #expect(try rates("time\n2025-01-01 10:00\n2025-01-01 10:01") == [[0, 1 / 60.0], [60, 1 / 60.0], [120, 0]])
    // With irregular times each row is a request; with regular times the numbers are the load.
    let irregular = (0..<200).map { "\(Double($0 * $0) / 100),512" }.joined(separator: "\n")
    #expect(try rates("time_s,bytes\n" + irregular).reduce(0) { $0 + $1[1] } == 200)
    let regular = (0..<200).map { "\($0 * 300 + $0 % 3),512" }.joined(separator: "\n")
    let error = #expect(throws: UserFileError.self) { try rates("time_s,value\n" + regular) }
    #expect(error?.found == "times and the numbers value")
  }

  @Test(
    "An error in a rate trace names its line and column",
    arguments: [
      (
        "",
        "the file: found nothing, expected a header line with the columns time_s or timestamp, rate_per_s or requests"
      ),
      ("time_s,rate_per_s\n", "the file: found no row, expected a row or more"),
      (
        "time_s,rate_per_s,Region\n0,1,east\n5,9,west\n",
        "line 3, column Region: found 'west', expected 'east' as above: keep the rows of one series, or delete the "
          + "column if all rows are one series"
      ),
      (
        "date,rate_per_s\n45658,1\n45659,2\n",
        "the file: found numbers without a unit in the column date, expected times such as 2025-01-31T18:00:00Z, or "
          + "seconds in a column named time_s"
      ),
      (
        "time_s,rate_per_s\n2026030122,1\n",
        "line 2, column time_s: found '2026030122', expected a column named timestamp for times of the form YYYYMMDDHH"
      ),
      (
        "time_s,rate_per_s\n9,1\n8,1\n10,1\n",
        "line 4, column time_s: found '10', expected a time earlier than the row before"
      ),
      ("time_s,rate_per_s\n0,1\n1\n", "line 3: found 1 fields, expected 2"),
      (
        "time_s,rate_per_s\n0,1,2\n",
        "line 2: found 3 fields, expected 2; a number with a decimal comma needs quotes"
      ),
      (
        "time_s,rate_per_s\n0,nan\n",
        "line 2, column rate_per_s: found 'nan', expected operations per second in 0 ... 1e9"
      ),
      (
        "time_s,rate_per_s\n0x1,1\n",
        "line 2, column time_s: found '0x1', expected a decimal number of at most 9,000,000,000 seconds"
      ),
      (
        "time_s,rate_per_s\n,1\n",
        "line 2, column time_s: found '', expected a decimal number of at most 9,000,000,000 seconds"
      ),
      (
        "time_s,rate_per_s\n0,-1\n",
        "line 2, column rate_per_s: found '-1', expected operations per second in 0 ... 1e9"
      ),
      (
        "time_s,rate_per_s\n1e10,1\n",
        "line 2, column time_s: found '1e10', expected a decimal number of at most 9,000,000,000 seconds"
      ),
      (
        "time_s,rate_per_s\n1.5,1\n1.5,2\n",
        "line 3, column time_s: found '1.5', expected a time later than the row before"
      ),
    ])
  func badCSV(text: String, message: String) {
    let error = #expect(throws: UserFileError.self) { try RateTrace.points(csv: text.utf8) }
    #expect(error?.description == message)
  }
}
