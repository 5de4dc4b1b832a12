import Glibc
import Raft
import RaftBase

/// A switch in a separate process, `eraft wan`, with control commands on standard input and reports on standard output.
///
/// Create it on a thread in the wide-area namespace, and use it from one thread at a time.
package final class SwitchProcess {
  /// Why a switch in another process cannot be used any more.
  package enum Failure: Error, Hashable, Sendable, CustomStringConvertible {
    /// The program could not be started; the text says why.
    case notStarted(String)
    /// It exited, or did not respond like a switch; its standard error may say why.
    case ended
    /// It did not respond in time.
    case timedOut
    /// It rejected a command; the text says which and why.
    case refused(String)

    /// What went wrong, in one line.
    package var description: String {
      switch self {
      case .notStarted(let text): "the switch could not be started: \(text)"
      case .ended: "the switch ended before its time"
      case .timedOut: "the switch did not answer within \(SwitchProcess.timeout)"
      case .refused(let reason): "the switch refused an order: \(reason)"
      }
    }
  }

  /// The timeout for starting up, and for reporting the counters.
  private static let timeout = TimeSpan.seconds(10)

  private let child: PipedProcess
  private var unread: ArraySlice<SwitchReport> = []
  private var hasToldItsEnd = false

  /// Starts a program, which inherits the network namespace of this thread.
  package init(command: [String], errors: PipedProcess.Errors = .shared) throws(Failure) {
    do { child = try PipedProcess(command, errors: errors) } catch { throw .notStarted("\(error)") }
  }

  /// Sends commands that have no reply. A rejection is thrown by the next call that reads reports.
  package func give(_ orders: [SwitchCommand]) { for order in orders { child.send(order.line) } }

  /// Sends `go` and waits until the switch is forwarding.
  package func go() throws(Failure) -> SchedulingClass {
    give([.go])
    while true { if case .ready(let scheduling) = try next() { return scheduling } }
  }

  /// Sends `count` and waits for the response, by which time all earlier commands have been applied.
  package func count() throws(Failure) -> (links: [(from: Int, to: Int, counters: PairCounters)], totals: SwitchTotals)
  {
    give([.count])
    var links: [(from: Int, to: Int, counters: PairCounters)] = []
    var totals = SwitchTotals()
    while true {
      switch try next() {
      case .link(let from, let to, let counters): links.append((from, to, counters))
      case .total(let counted): totals = counted
      case .end: return (links, totals)
      case .ready, .refused: break
      }
    }
  }

  /// The failures since the last report was read, without blocking. The process's exit is reported only once.
  package func drainFailures() -> [Failure] {
    listen()
    defer { unread = [] }
    var failures = unread.compactMap { if case .refused(let reason) = $0 { Failure.refused(reason) } else { nil } }
    if child.output == nil, !hasToldItsEnd {
      hasToldItsEnd = true
      failures.append(.ended)
    }
    return failures
  }

  /// Stops the process and waits for it to exit. Idempotent. Packets in flight are lost.
  package func stop() { child.end() }

  /// The next report; throws if it is the rejection of a command.
  private func next() throws(Failure) -> SwitchReport {
    let deadline = MonotonicClock.now + Self.timeout
    while unread.isEmpty {
      guard child.output != nil else { throw .ended }
      guard MonotonicClock.now < deadline else { throw .timedOut }
      listen()
      if unread.isEmpty { usleep(1_000) }
    }
    let report = unread.removeFirst()
    if case .refused(let reason) = report { throw .refused(reason) }
    return report
  }

  private func listen() { unread += child.takeLines().compactMap(SwitchReport.init(line:)) }
}
