import Raft
import RaftBase
import RaftKeyValue
import RaftNetworkModel
import RaftWorkload
import Testing

@testable import RaftTraces

/// Compares the rows for outages and leaderless time with a slow, independent derivation.
@Suite struct IndependentDerivationTests {
  private static let threshold = 500.0
  private static let horizon = 4_000.0
  private static let length = 60_000.0

  /// A synthetic run, in whole milliseconds.
  private struct Run {
    /// Each leader's tenure; in between there is no leader.
    var reigns: [(node: Int, start: Double, end: Double)] = []
    var operations: [OperationRecord] = []
  }

  private func makeRun(seed: UInt64) -> Run {
    var random = RandomSource(seed: seed)
    var run = Run()
    var now = Double(random.number(2_500))
    while now < Self.length {
      let end = min(now + 1 + Double(random.number(15_000)), Self.length)
      run.reigns.append((random.number(6), now, end))
      now = end + 1 + Double(random.number(5_000))
    }
    var intended = 0.0
    var sequence: UInt64 = 0
    while true {
      intended += random.nextBool(probability: 0.02) ? Double(random.number(8_000)) : Double(random.number(300))
      guard intended < Self.length else { break }
      sequence += 1
      let reign = run.reigns.first { $0.end > intended && $0.start < intended + Self.horizon }
      let served = reign.map { max(intended, $0.start) + 1 + Double(random.number(80)) }
      let isOK = served.map { $0 <= reign!.end && $0 <= intended + Self.horizon } ?? false
      let failure = intended + Double(random.number(Int(Self.horizon)))
      // Some operations hang for unrelated reasons, and end long after others are served again.
      let isSlow = random.nextBool(probability: 0.1)
      let ended = min(isOK && !isSlow ? served! : failure, Self.length)
      run.operations.append(
        operation(
          sequence: sequence, site: UInt16(random.number(3)), isRead: random.nextBool(probability: 0.5),
          intended: intended, ended: ended,
          outcome: isSlow
            ? random.pick([.ok, .failed, .unknown, .unknown])
            : isOK && served! <= Self.length ? .ok : random.pick([.failed, .unknown])))
    }
    run.operations.sort { ($0.ended, $0.sequence) < ($1.ended, $1.sequence) }
    return run
  }

  private func record(_ run: Run) throws -> (rows: TraceRows, summary: Summary) {
    var recorder = Recorder(
      names: threeSites(),
      settings: try RecorderSettings(
        horizon: TimeSpan(milliseconds: Self.horizon), outageThreshold: TimeSpan(milliseconds: Self.threshold)))
    var happenings: [(at: Double, apply: (inout Recorder) -> Void)] = []
    for (index, reign) in run.reigns.enumerated() {
      let (node, term) = (NodeID(UInt32(reign.node)), Term(UInt64(index + 1)))
      happenings.append(
        (
          reign.start,
          {
            $0.campaignStarted(node: node, term: term, at: at(reign.start - 1), campaign: .election)
            $0.leaderElected(node: node, term: term, at: at(reign.start))
          }
        ))
      if reign.end < Self.length {
        happenings.append((reign.end, { $0.leaderLost(node: node, at: at(reign.end), cause: .crash) }))
      }
    }
    var next = 0
    for operation in run.operations {
      while next < happenings.count, at(happenings[next].at) <= operation.ended {
        happenings[next].apply(&recorder)
        next += 1
      }
      recorder.record(operation)
    }
    for happening in happenings[next...] { happening.apply(&recorder) }
    let summary = recorder.finish(at: at(Self.length))
    return (recorder.rows, summary)
  }

  private func milliseconds(_ instant: Instant) -> Int { Int(instant.nanoseconds / 1_000_000) }

  /// The group's outages of a kind.
  private func outages(_ run: Run, _ kind: OutageKind, discountsSites: Bool = true) -> [[Double]] {
    let operations = run.operations.filter { $0.kind.isRead == (kind == .read) }
    let margin = 3 * Int(Self.threshold)
    let found = gaps(of: operations).flatMap { gap in
      let exceeding = Dictionary(grouping: run.operations, by: \.site).mapValues { all in
        [all.filter { $0.kind.isRead == (kind == .read) }, all].flatMap { outages(of: $0, near: gap) }
          .filter { $0.lowerBound < gap.lowerBound - margin || $0.upperBound > gap.upperBound + margin }
      }
      let isStaggered =
        exceeding.values.joined().contains { gap.contains($0.lowerBound) }
        && exceeding.values.joined().contains { gap.contains($0.upperBound - 1) }
      var moments: Set<Int> = []
      for (site, own) in Dictionary(grouping: operations, by: \.site) {
        let cutOff = discountsSites && !isStaggered ? exceeding[site] ?? [] : []
        moments.formUnion(
          waits(of: own, in: gap).joined().filter { moment in !cutOff.contains { $0.contains(moment) } })
      }
      return merged(moments).filter { Double($0.count) > Self.threshold }
    }
    return found.map { [Double($0.lowerBound), Double($0.upperBound)] }
  }

  private func gaps(of operations: [OperationRecord]) -> [Range<Int>] {
    let successes = operations.filter { OutcomeWord($0.outcome) == .ok }.map { milliseconds($0.ended) }
    return zip([0] + successes, successes + [Int(Self.length)]).map { $0..<$1 }.filter {
      Double($0.count) > Self.threshold
    }
  }

  private func outages(of operations: [OperationRecord], near span: Range<Int>) -> [Range<Int>] {
    gaps(of: operations).filter { $0.overlaps(span) }.flatMap { waits(of: operations, in: $0) }
  }

  /// From the definition, millisecond by millisecond.
  private func waits(of operations: [OperationRecord], in gap: Range<Int>) -> [Range<Int>] {
    merged(Set(operations.flatMap { (milliseconds($0.intended)..<milliseconds($0.ended)).clamped(to: gap) }))
  }

  private func merged(_ moments: Set<Int>) -> [Range<Int>] {
    var intervals: [Range<Int>] = []
    for moment in moments.sorted() {
      let continues = intervals.last.map { Double(moment - $0.upperBound) <= Self.threshold } ?? false
      intervals.append((continues ? intervals.removeLast().lowerBound : moment)..<moment + 1)
    }
    return intervals
  }

  @Test(arguments: Array(UInt64(1)...12)) func outagesAndLeaderlessTimeMatchTheHistory(seed: UInt64) throws {
    let run = makeRun(seed: seed)
    let (rows, summary) = try record(run)
    let expected = OutageKind.allCases.map { outages(run, $0) }
    for (kind, outages) in zip(OutageKind.allCases, expected) {
      let recorded = rows.outages.filter { $0.kind == kind }.map { [$0.start.seconds * 1e3, $0.end.seconds * 1e3] }
      #expect(recorded.map { $0.map { $0.rounded() } } == outages)
    }
    var leads = [Bool](repeating: false, count: Int(Self.length))
    for reign in run.reigns { for moment in Int(reign.start)..<Int(reign.end) { leads[moment] = true } }
    #expect(summary.leaderless == .milliseconds(Int64(leads.count { !$0 })))
    #expect(rows.elections.count == run.reigns.count)
    let gaps = zip([0] + run.reigns.map(\.end), run.reigns.map(\.start)).map { $1 - $0 }
    #expect(rows.elections.map { $0.leaderless.milliseconds } == gaps)
    var isOut = [Bool](repeating: false, count: Int(Self.length))
    for outage in expected.joined() { for moment in Int(outage[0])..<Int(outage[1]) { isOut[moment] = true } }
    #expect(summary.unavailable == .milliseconds(Int64(isOut.count { $0 })))
  }

  @Test func thereAreOutagesToCompare() throws {
    let counts = (UInt64(1)...12).map { seed in outages(makeRun(seed: seed), .write).count }
    #expect(counts.reduce(0, +) > 30)
    let runs = (UInt64(1)...12).map(makeRun)
    #expect(runs.contains { outages($0, .write) != outages($0, .write, discountsSites: false) })
  }
}
