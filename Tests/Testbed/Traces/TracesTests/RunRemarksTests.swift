import Raft
import Testing

@testable import RaftTraces

@Suite("Run remarks")
struct RunRemarksTests {
  private func texts(_ summary: Summary) -> [String] { RunRemarks.on(summary).map(\.text) }

  private struct Counts {
    var ok = 0
    var failed = 0
    var unknown = 0
  }

  private func summary(
    _ kinds: KeyValuePairs<String, Counts>, readsFoundValues: Bool = true, stragglers: [Summary.Straggler] = []
  ) -> Summary {
    func line(_ site: String, _ operation: String, _ counts: [Counts]) -> Summary.Line {
      Summary.Line(
        site: site, operation: operation, ok: counts.reduce(0) { $0 + $1.ok },
        failed: counts.reduce(0) { $0 + $1.failed },
        unknown: counts.reduce(0) { $0 + $1.unknown }, good: 0, latencies: nil)
    }
    return Summary(
      start: .zero, loadEnd: .zero + .seconds(1), end: .zero + .seconds(1),
      lines: ["here", "all"].flatMap { site in
        kinds.map { line(site, $0.key, [$0.value]) } + [line(site, "all", kinds.map { $0.value })]
      },
      elections: 1, leaderless: .zero, readsUnavailable: .zero, writesUnavailable: .zero, unavailable: .zero, late: 0,
      readsFoundValues: readsFoundValues, stragglers: stragglers)
  }

  @Test("A run without caveats has none")
  func none() {
    #expect(texts(summary(["read": Counts(ok: 91, failed: 9), "update": Counts(ok: 1)])) == [])
    #expect(texts(summary(["update": Counts(ok: 5), "scan": Counts()], readsFoundValues: false)) == [])
  }

  @Test("No operations were scheduled, or some did not succeed")
  func operations() {
    #expect(
      texts(summary(["read": Counts()]))
        == ["no operation was scheduled after the warm-up: there is nothing to measure"])
    #expect(
      texts(summary(["read": Counts(failed: 3), "update": Counts(unknown: 2)]))
        == ["none of the 5 operations succeeded"])
    #expect(
      texts(summary(["read": Counts(ok: 99), "update": Counts(unknown: 2)]))
        == ["none of the 2 update operations succeeded"])
    #expect(
      texts(summary(["read": Counts(ok: 90, failed: 6, unknown: 4)]))
        == ["10 of 100 operations did not succeed"])
  }

  @Test("Reads that never found a value")
  func reads() {
    let kinds: KeyValuePairs = ["read": Counts(ok: 50), "scan": Counts(ok: 7), "increment": Counts(ok: 9)]
    #expect(
      texts(summary(kinds, readsFoundValues: false))
        == ["none of the 57 reads found a value: the keys had never been written"])
  }

  @Test("Voters that never caught up")
  func voters() {
    let straggler = Summary.Straggler(node: "us-west-2.0", applied: LogIndex(7), committed: LogIndex(900))
    #expect(
      texts(summary(["update": Counts(ok: 1)], stragglers: [straggler]))
        == ["us-west-2.0 never caught up: it had applied 7 of 900 entries at the end"])
  }
}
