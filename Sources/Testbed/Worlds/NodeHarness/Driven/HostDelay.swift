import Foundation
import Raft
import RaftBase

/// Time that a driven process lost to its host or to the harness, which would pass for the latency of the system under test.
package struct HostDelay: Hashable, Sendable {
  package enum Cause: String, Sendable, CaseIterable {
    /// A timer fired late: the process was stopped or throttled, or its machine's CPU was stolen.
    case stall
    /// A thread was runnable, and waited for a core.
    case contention
    /// The clients' adapter was slow to reply to a ping.
    case adapter
    /// Retries to the leader were held back, to protect the adapter.
    case retries
  }

  /// A timer or a ping that is later than this counts.
  package static let threshold = TimeSpan.milliseconds(10)

  package var cause: Cause
  package var span: TimeSpan
  /// When it was noticed, on the machine's clock.
  package var end: Instant

  package init(_ cause: Cause, _ span: TimeSpan, end: Instant) {
    (self.cause, self.span, self.end) = (cause, span, end)
  }

  package init?(line: String, clockAhead: TimeSpan) {
    var words = ReportWords(line, clockAhead: clockAhead)
    guard words.next() == "delay", let cause = words.next().flatMap({ Cause(rawValue: String($0)) }),
      let span = words.number(), let end = words.instant()
    else { return nil }
    self.init(cause, .nanoseconds(Int64(clamping: span)), end: end)
  }

  func report() { DriverPipe.write(Array("delay \(cause.rawValue) \(span.nanoseconds) \(end.nanoseconds)\n".utf8)) }

  /// Starts a thread that reports this process's stalls and contention.
  static func startProbe() {
    Thread.detachNewThread {
      var meter = RunQueueMeter()
      meter.takeWait(of: [getpid()])
      var last = MonotonicClock.now
      while true {
        for _ in 0..<100 {
          usleep(UInt32(threshold.nanoseconds / 1_000))
          let now = MonotonicClock.now
          if now - last > threshold * 2 { HostDelay(.stall, now - last - threshold, end: now).report() }
          last = now
        }
        HostDelay(.contention, meter.takeWait(of: [getpid()]), end: last).report()
      }
    }
  }
}

/// Measures how long threads wait for a CPU core.
package struct RunQueueMeter {
  /// Nanoseconds by thread; empty if the kernel does not count them.
  private var waits: [String: Int64] = [:]

  package init() {}

  /// The longest total wait of any thread of the processes since the last call.
  @discardableResult
  package mutating func takeWait(of processes: [Int32]) -> TimeSpan {
    let before = exchange(&waits, with: [:])
    for folder in processes.map({ "/proc/\($0)/task" }) {
      for thread in (try? FileManager.default.contentsOfDirectory(atPath: folder)) ?? [] {
        let text = try? String(contentsOfFile: "\(folder)/\(thread)/schedstat", encoding: .utf8)
        waits[thread] = text?.split(separator: " ").dropFirst().first.flatMap { Int64($0) }
      }
    }
    return .nanoseconds(waits.reduce(0) { max($0, $1.value - before[$1.key, default: 0]) })
  }
}
