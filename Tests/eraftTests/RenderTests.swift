import Foundation
import Raft
import RaftBase
import RaftExperiment
import RaftTraces
import RaftVerification
import Testing

@testable import RaftTraces
@testable import eraft

@Suite("Rendering")
struct RenderTests {
  @Test("Tables align text at the left and numbers at the right")
  func tables() {
    var table = TextTable([.left("site"), .right("count"), .left("note")])
    table.add(["us-east-1", "7", "first"])
    table.addRule()
    table.add(["x", "1,234"])
    #expect(
      table.text == """
        site       count  note
        -----------------------
        us-east-1      7  first
        -----------------------
        x          1,234
        """)
  }

  @Test("Errors of files say which file it was and why")
  func fileErrors() {
    let path = "/dev/null/a b"
    let error = #expect(throws: CocoaError.self) {
      try FileManager.default.createDirectory(atPath: path, withIntermediateDirectories: true)
    }
    #expect(error.map(ErrorText.message) == "\(path): not a directory")
    #expect(error.map(ErrorText.reason) == "not a directory")
    #expect(ErrorText.message(POSIXError(.ENOSPC)) == "no space left on device")
  }

  @Test("A table without rows is its headings")
  func emptyTable() {
    #expect(TextTable([.left("a"), .right("b")]).text == "a  b")
  }

  @Test(
    "Counts have groups of three digits",
    arguments: [(0, "0"), (999, "999"), (1_000, "1,000"), (1_002_003, "1,002,003"), (-45_006, "-45,006")])
  func counts(_ value: Int, _ text: String) { #expect(Render.count(value) == text) }

  @Test(
    "Fractions are rounded once, halves away from zero",
    arguments: [
      (151_496, 10_000, 1, "15.1"), (15_149_999, 1_000_000, 1, "15.1"), (151_500, 10_000, 1, "15.2"),
      (25, 100, 1, "0.3"), (-25, 100, 1, "-0.3"), (-4, 100, 1, "0.0"), (1, 3, 3, "0.333"), (199, 100, 0, "2"),
      (1_005, 1_000, 2, "1.01"), (7, 1, 2, "7.00"),
    ] as [(Int128, Int128, Int, String)])
  func fractions(_ amount: Int128, _ unit: Int128, _ decimals: Int, _ text: String) {
    #expect(Render.fraction(amount, of: unit, decimals: decimals) == text)
  }

  @Test("A metric that is rounded in its trace is not rounded again")
  func roundedOnce() {
    #expect(Rate(151_496, in: .seconds(10_000)) == Rate(thousandths: 15_150))
    #expect(Render.rate(151_496, in: .seconds(10_000)) == "15.1")
    #expect(Render.rate(1, in: .zero) == "-" && Render.milliseconds(nil) == "-")
    #expect(Render.milliseconds(.nanoseconds(15_149_600)) == "15.1")
  }

  @Test("Words are wrapped at the width")
  func wrapping() {
    #expect(Render.wrapped(["one", "two", "three"], separator: ",", width: 9) == "one, two,\nthree")
    #expect(Render.wrapped(["longer-than-all"], separator: ",", width: 4) == "longer-than-all")
    #expect(Render.wrapped([], separator: ",", width: 4) == "")
  }

  @Test("Control characters from files do not reach the terminal")
  func control() {
    #expect(Render.printable("a\u{1B}[2J\r\nb\u{9B}") == "a\\u{1b}[2J\\u{d}\nb\\u{9b}")
    #expect(Render.printable("Zürich\nok") == "Zürich\nok")
  }

  @Test("The final table has the metrics of the summary")
  func summary() {
    func line(_ site: String, _ operation: String, _ ok: Int, _ failed: Int = 0, _ unknown: Int = 0) -> Summary.Line {
      let span = TimeSpan.microseconds(12_340)
      return Summary.Line(
        site: site, operation: operation, ok: ok, failed: failed, unknown: unknown, good: ok,
        latencies: ok == 0
          ? nil : .init(p50: span, p90: span * 2, p95: span * 3, p99: span * 4, p999: span * 5, max: span * 6),
        shed: failed / 2)
    }
    let summary = Summary(
      start: .zero + .seconds(5), loadEnd: .zero + .seconds(15), end: .zero + .seconds(21),
      lines: [
        line("us-east-1", "read", 1_500), line("us-east-1", "scan", 0), line("us-east-1", "all", 1_500),
        line("eu-west-1", "read", 0, 2, 3), line("eu-west-1", "all", 0, 2, 3), line("all", "read", 1_500, 2, 3),
        line("all", "all", 1_500, 2, 3),
      ],
      elections: 2, leaderless: .milliseconds(1_250), readsUnavailable: .seconds(1), writesUnavailable: .seconds(2),
      unavailable: .seconds(3), late: 0, readsFoundValues: true, stragglers: [])
    #expect(
      Render.summary(summary) == """
        site       operation  operations     ok  failed  shed  unknown  goodput/s  p50 ms  p95 ms  p99 ms
        -------------------------------------------------------------------------------------------------
        us-east-1  read            1,500  1,500       0     0        0      150.0    12.3    37.0    49.4
                   all             1,500  1,500       0     0        0      150.0    12.3    37.0    49.4
        -------------------------------------------------------------------------------------------------
        eu-west-1  read                5      0       2     1        3        0.0       -       -       -
                   all                 5      0       2     1        3        0.0       -       -       -
        -------------------------------------------------------------------------------------------------
        all        read            1,505  1,500       2     1        3      150.0    12.3    37.0    49.4
                   all             1,505  1,500       2     1        3      150.0    12.3    37.0    49.4

        measured     10.000 s of load after the warm-up of 5.000 s
        elections    2 won in the whole run; without a leader for 1.250 s
        unavailable  3.000 s (reads 1.000 s, writes 2.000 s)
        shed         1 of the failed operations, which the load generator never sent
        """)
  }

  @Test("One line gives the time to ready of new nodes")
  func readiness() {
    func node(ready: Int64?) -> InstanceRow {
      var row = InstanceRow.blank
      (row.requested, row.started) = (.zero + .seconds(10), .zero + .seconds(40))
      (row.ready, row.bytesReceived) = (ready.map { .zero + .seconds($0) }, ready.map { Int($0) * 100_000 })
      return row
    }
    #expect(Render.readiness([]) == [])
    #expect(Render.readiness([node(ready: nil)]) == ["ready        0 of 1 new node"])
    #expect(
      Render.readiness([45, nil, 41, 52].map(node))
        == ["ready        3 of 4 new nodes; time to ready: median 35.0 s, max 42.0 s; catch-up: max 12.0 s, 5.2 MB"])
  }

  @Test("A run that ended in its warm-up has a table too")
  func emptySummary() {
    let all = Summary.Line(
      site: "all", operation: "all", ok: 0, failed: 0, unknown: 0, good: 0, latencies: nil)
    let summary = Summary(
      start: .zero + .seconds(5), loadEnd: .zero + .seconds(1), end: .zero + .seconds(1), lines: [all], elections: 0,
      leaderless: .zero,
      readsUnavailable: .zero, writesUnavailable: .zero, unavailable: .zero, late: 4, readsFoundValues: false,
      stragglers: [])
    let text = Render.summary(summary)
    #expect(text.contains("measured     0.000 s of load after the warm-up of 5.000 s"))
    #expect(text.contains("late         4 operations"))
    #expect(text.split(separator: "\n").contains { $0.hasPrefix("all") && $0.hasSuffix("-       -       -") })
  }

  @Test("A report has a line per check and ends with the verdict")
  func report() {
    var report = CheckReport()
    #expect(Render.report(report) == "verdict: none, nothing was checked")
    report.add(.invariants, .pass)
    report.add(.linearizability, .unknown, details: ["gave up", "12 operations"])
    report.add(.durability, .pass, details: ["5 writes"])
    #expect(
      Render.report(report) == """
        invariants       pass
        linearizability  unknown
          gave up
          12 operations
        durability       pass: 5 writes
        verdict: unknown
        """)
    report.add(.digests, .fail)
    #expect(Render.report(report).hasSuffix("verdict: FAIL"))
    #expect(
      Render.report(report, remarks: [Remark(.policyNotAsked), Remark(.clockOffsets, ["offsets": "0"])]).hasSuffix(
        "digests          fail\nremark: \(Remark(.policyNotAsked).text) [warning, policy-not-asked]\nverdict: FAIL"))
  }
}
