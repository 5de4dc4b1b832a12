import Raft
import Testing

@testable import RaftRuntime

@Suite("When an event loop busy-polls instead of sleeping") struct PollingWindowTests {
  /// A loop whose turns take 20 µs and whose windows are 500 µs long.
  private struct Loop {
    var window = PollingWindow(length: .microseconds(500))
    var now = Instant.zero + .seconds(1)

    /// Runs a turn after a wait, and returns whether the loop then polls.
    @discardableResult
    mutating func turn(after wait: TimeSpan = .microseconds(100), operations: Int = 1, isBlockedOnIO: Bool = false)
      -> Bool
    {
      let began = now + wait
      now = began + .microseconds(20)
      window.recordTurn(from: began, to: now, operations: operations, isBlockedOnIO: isBlockedOnIO)
      return window.isOpen(at: now)
    }

    mutating func yield(for span: TimeSpan) {
      window.recordYield(from: now, to: now + span)
      now = now + span
    }

    /// Runs turns until the loop polls again, and returns the elapsed milliseconds.
    mutating func pause() -> Int64 {
      let began = now
      while !turn(), now < began + .seconds(10) {}
      return (now - began).nanoseconds / 1_000_000
    }
  }

  private var busy: Loop {
    var loop = Loop()
    loop.turn()
    loop.turn()
    return loop
  }

  @Test func aWindowOpensAfterAShortWaitAndExpires() {
    var loop = Loop()
    let opened = [100, 499, 500, 100].map { loop.turn(after: .microseconds($0)) }
    #expect(opened == [false, true, false, true])
    #expect(loop.window.isOpen(at: loop.now + .microseconds(499)))
    #expect(!loop.window.isOpen(at: loop.now + .microseconds(500)))
  }

  @Test func noWindowOpensBetweenBatches() {
    var loop = busy
    let opened = [4, 5].map { loop.turn(operations: $0) }
    #expect(opened == [true, false])
    #expect(loop.pause() == 10)
  }

  @Test func aWindowOpensBetweenBatchesWhileBlockedOnIO() {
    var loop = busy
    let opened = [true, false, true].map { loop.turn(operations: 50, isBlockedOnIO: $0) }
    #expect(opened == [true, false, true])
  }

  @Test func aBlockedLoopDoesNotPollAfterALongWaitOrUnderCPUContention() {
    var loop = busy
    let afterLongWait = loop.turn(after: .milliseconds(5), isBlockedOnIO: true)
    loop.yield(for: .milliseconds(3))
    // So that the next wait is short again.
    loop.turn()
    let besideOtherWork = loop.turn(isBlockedOnIO: true)
    #expect(!afterLongWait && !besideOtherWork)
  }

  @Test func shortYieldsDoNotPausePolling() {
    var loop = busy
    loop.yield(for: .microseconds(300))
    #expect(loop.pause() == 0)
  }

  @Test func underCPUContentionPausesGrowToASecond() {
    var loop = busy
    let pauses = (0..<10).map { _ in
      loop.yield(for: .milliseconds(3))
      return loop.pause()
    }
    #expect(pauses == [3, 9, 21, 45, 93, 189, 381, 765, 1_000, 1_000])
  }

  @Test func rareLongYieldsKeepThePauseShort() {
    var loop = busy
    let pauses = (0..<10).map { _ in
      for _ in 0..<50 { loop.turn() }
      loop.yield(for: .milliseconds(3))
      return loop.pause()
    }
    #expect(pauses.allSatisfy { $0 == 3 })
  }
}
