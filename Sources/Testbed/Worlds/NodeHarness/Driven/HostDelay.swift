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
      var (waits, last) = (runQueueWaits(), MonotonicClock.now)
      while true {
        for _ in 0..<100 {
          usleep(UInt32(threshold.nanoseconds / 1_000))
          let now = MonotonicClock.now
          if now - last > threshold * 2 { HostDelay(.stall, now - last - threshold, end: now).report() }
          last = now
        }
        let before = exchange(&waits, with: runQueueWaits())
        let longest = waits.map { $1 - before[$0, default: 0] }.max() ?? 0
        HostDelay(.contention, .nanoseconds(max(0, longest)), end: last).report()
      }
    }
  }

  /// The nanoseconds that each thread has waited for a core; empty if the kernel does not count them.
  private static func runQueueWaits() -> [String: Int64] {
    let threads = (try? FileManager.default.contentsOfDirectory(atPath: "/proc/self/task")) ?? []
    return threads.reduce(into: [:]) { waits, thread in
      let text = try? String(contentsOfFile: "/proc/self/task/\(thread)/schedstat", encoding: .utf8)
      waits[thread] = text?.split(separator: " ").dropFirst().first.flatMap { Int64($0) }
    }
  }
}
