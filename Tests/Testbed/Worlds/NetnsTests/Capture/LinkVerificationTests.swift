import Foundation
import Raft
import RaftNetworkModel
import RaftTraces
import Testing

@testable import RaftNetns

@Suite("Links are verified against the run's recorded configuration")
struct LinkVerificationTests {
  private static let millisecond: Int64 = 1_000_000

  /// Sends datagrams from the first host to the second, a millisecond apart; `residence` says how long each takes.
  private func send(
    _ count: Int, from start: Int64 = 0, gap: Int64 = millisecond, size: Int = 64, in run: inout FakeRun,
    _ residence: (Int, Int64) -> Int64?
  ) {
    for index in 0..<count {
      let time = start + Int64(index) * gap
      let number = UInt64(time / 1_000)
      run.pass(.datagram(from: 1, to: 2, number: number, size: size), at: time, after: residence(index, time))
    }
  }

  @Test func aLinkWithTheConfiguredDelayPasses() throws {
    var run = try FakeRun()
    run.link("delay=35ms")
    // 1 % is off by 300 us, which is just within the 99th percentile.
    send(1_000, in: &run) { index, _ in 35 * Self.millisecond + (index % 100 == 0 ? 300_000 : Int64(index % 20) * 1_000)
    }
    let row = try run.verify()
    #expect(row.verdict == .ok && row.detail == nil)
    #expect(row.from == "us-east-1.0" && row.to == "us-west-2.0" && row.packets == 1_000)
    #expect(row.delay == .milliseconds(35) && row.loss.millionths == 0 && row.lost == 0)
    // By hand: of the errors 0...19 us, the median is the 500th of 1,000 in order.
    #expect(row.error?.p50 == .microseconds(10) && row.error?.p99 == .microseconds(19))
    #expect(row.measured?.max == .microseconds(35_300))
    #expect(row.bandwidthMeasured != nil && row.bandwidth == nil)
  }

  @Test(arguments: [(Int64(60), Int64(60), LinkVerdict.late), (-60, -60, .early), (0, 900, .late)])
  func aDelayThatIsWrongFails(median: Int64, tail: Int64, verdict: LinkVerdict) throws {
    var run = try FakeRun()
    run.link("delay=35ms")
    send(1_000, in: &run) { index, _ in 35 * Self.millisecond + (index % 20 == 0 ? tail : median) * 1_000 }
    #expect(try run.verify().verdict == verdict)
    #expect(try run.verify(LinkBounds(p50: .milliseconds(1), p99: .milliseconds(1))).verdict == .ok)
  }

  /// 2 % outliers on one link may be chance; across all links they are too many.
  @Test func aFewOutliersCountAgainstTheRunAndNotTheLink() throws {
    for (every, outcome) in [(50, LinkReport.Outcome.wrong), (200, .asConfigured)] {
      var run = try FakeRun()
      run.link("delay=35ms")
      send(1_000, in: &run) { index, _ in 35 * Self.millisecond + (index % every == 0 ? 900_000 : 0) }
      #expect(try run.verify().verdict == .ok)
      let report = try LinkVerification.verify(run: run.path)
      #expect(report.outcome == outcome && report.strays == (1_000 / every, 1_000))
    }
  }

  @Test func theExpectedDelayIsTheOneInEffectAtIngress() throws {
    var run = try FakeRun()
    run.link("delay=10ms")
    run.link("delay=50ms", at: 1_000)
    // The switch read the control command 30 ms late, so packets in between are inconclusive.
    send(3_000, in: &run) { _, time in (time < 1_030 * Self.millisecond ? 10 : 50) * Self.millisecond }
    let row = try run.verify()
    #expect(row.verdict == .ok && row.delay == .milliseconds(50))
    run.capture = CaptureBytes()
    send(3_000, in: &run) { _, time in (time < 1_500 * Self.millisecond ? 10 : 50) * Self.millisecond }
    #expect(try run.verify().verdict == .early)
  }

  @Test func lossPassesOnlyWithinItsInterval() throws {
    func run(losing share: Double) throws -> FakeRun {
      var run = try FakeRun()
      var random = RandomSource(seed: 7)
      send(20_000, gap: 200_000, in: &run) { _, _ in random.nextBool(probability: share) ? nil : 10 * Self.millisecond }
      return run
    }
    func link(_ loss: String) -> String { "delay=10ms loss=\(loss) order=unordered" }
    #expect(try run(losing: 0.01).verdicts(saying: [link("0.01")]) == [.ok])
    #expect(try run(losing: 0.02).verdicts(saying: [link("0.01")]) == [.lossy])
    #expect(try run(losing: 0).verdicts(saying: [link("0.01")]) == [.lossy])
    var few = try run(losing: 0.0002)
    #expect(try few.verdicts(saying: [link("0")]) == [.lossy])
    // The recorder's own drops may explain all missing packets.
    few.report = "recorded packets=1 dropped=50 removed=0 bytes=1"
    #expect(try few.verdicts(saying: [link("0")]) == [.ok])
  }

  @Test func oneLostPacketThatShouldHaveComeThroughFails() throws {
    var run = try FakeRun()
    run.link("delay=10ms")
    send(500, in: &run) { index, _ in index == 250 ? nil : 10 * Self.millisecond }
    let row = try run.verify()
    #expect(row.verdict == .lossy && row.lost == 1 && row.lossMeasured == Ratio(1, of: 500))
    // Packets in flight when the capture ends do not count as lost.
    run.capture = CaptureBytes()
    send(500, in: &run) { index, _ in index > 480 ? nil : 10 * Self.millisecond }
    #expect(try run.verify().verdict == .ok)
  }

  @Test func aPartitionBlocksAllPacketsAndHeals() throws {
    func row(leakAt leak: Int64?) throws -> LinkRow {
      var run = try FakeRun()
      run.link("delay=300ms")
      run.orders += [(1_000, "cut 0 1"), (2_000, "join 0 1")]
      send(3_000, in: &run) { _, time in
        let moment = time / Self.millisecond
        // Packets in flight are dropped when they are due.
        let isCut = (700..<2_000).contains(moment)
        return isCut && moment != leak ? nil : 300 * Self.millisecond
      }
      return try run.verify()
    }
    let sound = try row(leakAt: nil)
    #expect(sound.verdict == .ok && sound.lost == 1_300 && sound.lossMeasured?.millionths == 0)
    #expect(try row(leakAt: 1_500).verdict == .leaky)
    // The packet entered during the partition and left after it healed.
    #expect(try row(leakAt: 1_900).verdict == .leaky)
  }

  @Test func lossesAroundAPartitionAreInconclusive() throws {
    var run = try FakeRun()
    run.link("delay=40ms")
    run.orders += [(1_000, "cut 0 1"), (1_010, "join 0 1")]
    send(3_000, in: &run) { _, time in
      (960..<1_100).contains(time / Self.millisecond) && time % 2 == 0 ? nil : 40 * Self.millisecond
    }
    #expect(try run.verify().verdict == .ok)
  }

  @Test func randomDelaysAreComparedByTheirQuantiles() throws {
    func verdicts(_ said: [String], drawing jitter: Jitter) throws -> [LinkVerdict] {
      var run = try FakeRun()
      var random = RandomSource(seed: 9)
      send(20_000, in: &run) { _, _ in 10 * Self.millisecond + jitter.sample(&random).nanoseconds }
      return try run.verdicts(saying: said.map { "delay=10ms order=unordered jitter=\($0)" })
    }
    let normal = Jitter.normal(deviation: .milliseconds(2))
    let said = ["normal:2ms", "normal:1ms", "normal:4ms", "none"]
    #expect(try verdicts(said, drawing: normal) == [.ok, .late, .early, .late])
    let pareto = Jitter.pareto(shape: 2, scale: .microseconds(500))
    #expect(try verdicts(["pareto:2:500us"], drawing: pareto) == [.ok])
  }

  /// At 1 Mbit/s a byte takes 8 us, so the packets of a burst queue behind each other.
  @Test func packetsQueueForASharedLink() throws {
    func row(_ nanosecondsPerByte: Int64, queue: Int = 1_000_000) throws -> LinkRow {
      var run = try FakeRun()
      run.link("delay=10ms bandwidth=1000000 queue=\(queue)")
      var free: Int64 = 0
      for burst in 0..<40 {
        for index in 0..<10 {
          let time = Int64(burst) * 100 * Self.millisecond + Int64(index) * 10_000
          let packet = PacketBytes.datagram(from: 1, to: 2, number: UInt64(burst * 10 + index), size: 972)
          // 1,000 bytes from the IPv4 header on.
          let waits = max(free - time, 0) / nanosecondsPerByte
          if waits + 1_000 > queue {
            run.pass(packet, at: time, after: nil)
          } else {
            free = max(free, time) + 1_000 * nanosecondsPerByte
            run.pass(packet, at: time, after: free - time + 10 * Self.millisecond)
          }
        }
      }
      return try run.verify()
    }
    let sound = try row(8_000)
    #expect(sound.verdict == .ok && sound.bandwidth == Bandwidth(bitsPerSecond: 1_000_000))
    // Ten packets of 1,000 bytes ten times a second.
    #expect((0.79...0.81).contains(Double(sound.bandwidthMeasured?.bitsPerSecond ?? 0) / 1e6))
    #expect(try row(9_000).verdict == .late)
    #expect(try row(7_000).verdict == .early)
    // Drops at a full queue are expected.
    let overflowing = try row(8_000, queue: 5_500)
    #expect(overflowing.verdict == .ok && overflowing.lost == 200)
  }

  @Test func extremeLinkSettingsDoNotBreakVerification() throws {
    for values in [
      "delay=60s bandwidth=1000 queue=9223372036854775807", "delay=0s bandwidth=18446744073709551615 queue=0",
      "delay=60s routes=100:60s:1s:1:link jitter=pareto:0.01:60s",
    ] {
      var run = try FakeRun()
      run.link(values)
      send(200, in: &run) { index, _ in index % 2 == 0 ? Self.millisecond : nil }
      _ = try run.verify()
    }
  }

  @Test func aLinkThatLetsTooMuchThroughIsTooFast() throws {
    var run = try FakeRun()
    run.link("delay=10ms bandwidth=1000000")
    send(1_000, size: 472, in: &run) { _, _ in 10 * Self.millisecond }
    let row = try run.verify(LinkBounds(p50: .seconds(60), p99: .seconds(60)))
    #expect(row.verdict == .fast)
  }

  @Test func onlyTheDelaysOfConfiguredRoutesPass() throws {
    func verdict(_ delays: [Int64]) throws -> LinkVerdict {
      var run = try FakeRun()
      run.link("delay=100ms order=unordered routes=1:0s:120s:4:link;1.2:0s:10s:1:link")
      send(2_000, in: &run) { _, time in delays[Int(time / 1_000_000_000) % delays.count] * Self.millisecond }
      return try run.verify().verdict
    }
    #expect(try verdict([100, 120]) == .ok)
    #expect(try verdict([100, 110]) != .ok)
  }

  @Test func reorderingAndDuplicationAreCheckedAgainstTheModel() throws {
    func verdict(_ order: String, _ change: (inout FakeRun) -> Void) throws -> LinkVerdict {
      var run = try FakeRun()
      run.link("delay=10ms \(order)")
      send(1_000, in: &run) { _, _ in 10 * Self.millisecond }
      change(&run)
      return try run.verify().verdict
    }
    let overtakes: (inout FakeRun) -> Void = {
      $0.pass(.datagram(from: 1, to: 2, number: 1_000_001), at: 1_500_000_000, after: 10_050_000)
      $0.pass(.datagram(from: 1, to: 2, number: 1_000_002), at: 1_500_010_000, after: 10_000_000)
    }
    #expect(try verdict("order=ordered", overtakes) == .disordered)
    #expect(try verdict("order=unordered", overtakes) == .ok)
    let repeats: (inout FakeRun) -> Void = {
      $0.capture.add(PacketBytes.datagram(from: 1, to: 2, number: 5_000).exit, at: FakeRun.origin + 20_000_000)
    }
    #expect(try verdict("order=ordered", repeats) == .repeating)
    #expect(try verdict("order=unordered duplication=0.001", repeats) == .ok)
  }

  @Test func tooFewPacketsAreInconclusive() throws {
    var run = try FakeRun()
    run.link("delay=10ms")
    send(10, in: &run) { _, _ in 10 * Self.millisecond }
    try run.write()
    let report = try LinkVerification.verify(run: run.path)
    #expect(report.outcome == .unchecked && report.rows.first?.verdict == .unchecked)
    #expect(try report.write(to: try RunDirectory(ended: run.path)).verdict == "pass")
  }

  @Test func theRunIsInvalidUntilItsLinksPass() throws {
    var run = try FakeRun()
    run.link("delay=10ms")
    send(500, in: &run) { _, _ in 11 * Self.millisecond }
    try run.write()
    for (bounds, verdict) in [(LinkBounds(), "invalid"), (LinkBounds(p50: .seconds(1), p99: .seconds(1)), "pass")] {
      let report = try LinkVerification.verify(run: run.path, bounds: bounds)
      #expect(try report.write(to: try RunDirectory(ended: run.path)).verdict == verdict)
      #expect(
        try CSVReader<LinkRow>.readAll(path: "\(run.path)/links.csv").rows.map(\.error) == report.rows.map(\.error))
      #expect(try RunDirectory.verify(run.path) == [])
    }
  }

  @Test func unreadableInputIsReported() throws {
    var run = try FakeRun()
    try run.write()
    #expect(try LinkVerification.verify(run: run.path).outcome == .unchecked)
    try FileManager.default.removeItem(atPath: "\(run.path)/capture")
    #expect(throws: CaptureError.noCapture(directory: run.path)) { try LinkVerification.verify(run: run.path) }
    run.orders.append((0, "dance 1 2"))
    try run.write()
    #expect(throws: CaptureError.unknownSwitchCommand(line: 7, order: "dance 1 2")) {
      try LinkVerification.verify(run: run.path)
    }
    run.orders = [(0, "go")]
    try run.write()
    #expect(throws: CaptureError.noOrigin) { try LinkVerification.verify(run: run.path) }
  }
}
