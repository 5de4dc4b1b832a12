import Glibc
import Raft
import RaftBase
import RaftExperimentEngine
import RaftRuntime

/// The process that captures the packets of a run.
final class CaptureProcess {
  /// The timeout for starting, and for flushing at the end.
  private static let timeout = TimeSpan.seconds(10)

  private let child: PipedProcess
  private var failures: [String] = []
  private var hasEnded = false

  /// Starts `eraft capture record` in the network namespace of this thread, and waits until it listens.
  init(_ executable: String, into directory: String, errors: String) throws {
    child = try PipedProcess([executable, "capture", "record", directory], errors: .file(errors))
    let deadline = MonotonicClock.now + Self.timeout
    while MonotonicClock.now < deadline {
      if child.takeLines().contains(where: { $0.hasPrefix("ready") }) { return }
      if child.output == nil { throw RunError("the capture could not begin: see \(errors)") }
      usleep(1_000)
    }
    throw RunError("the capture did not begin within \(Self.timeout)")
  }

  /// The failures since the last call.
  func drainFailures() -> [String] {
    if !hasEnded {
      _ = child.takeLines()
      if child.output == nil {
        hasEnded = true
        failures.append("the capture ended before its time")
      }
    }
    defer { failures = [] }
    return failures
  }

  /// Tells the process to flush its capture, and waits for it to exit.
  func end() {
    guard !hasEnded else { return }
    hasEnded = true
    child.finish(within: Self.timeout)
  }
}
