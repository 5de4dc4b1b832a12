import Foundation
import Raft
import RaftBase
import RaftExperiment
import RaftTraces

/// The live report of a run in progress. The analysis serves it on loopback, from the rows that the run has flushed.
final class RunPage {
  /// How often the run flushes its rows; readers see only complete rows.
  private static let pause = TimeSpan.seconds(1)
  /// How long the analysis may take to start, and to disconnect its readers at the end.
  private static let timeout = TimeSpan.seconds(90)
  /// How many seconds a finished page waits for its first reader when there is no terminal.
  private static let stay = 10

  /// The page's URL. Its path is a secret, since any local user can connect to the port.
  let address: String
  private let server: PipedProcess
  private var traces: RunTraces?
  private var next = Instant.zero

  /// Starts the analysis and waits until it is ready to serve a run directory, which need not exist yet.
  init(of directory: String, on listener: LoopbackListener) throws {
    defer { listener.handOver() }
    guard let analysis = Analysis.installed else { throw CommandProblem(text: Analysis.refusal, code: .unusable) }
    let server = try PipedProcess(
      analysis.command + ["watch", "--socket=3", "--", directory], errors: .shared, listener: listener.descriptor)
    self.server = server
    address = "http://127.0.0.1:\(listener.port)\(try Self.awaitPath(from: server))"
  }

  /// The analysis prints the page's path when it is ready. A pipe, unlike a command line, is hidden from other users.
  private static func awaitPath(from server: PipedProcess) throws -> String {
    let deadline = MonotonicClock.now + timeout
    while true {
      if let path = server.takeLines().first { return path }
      // If the analysis exited, it has already printed the reason.
      guard server.output != nil, MonotonicClock.now < deadline else {
        throw CommandProblem(text: "eraft: cannot serve the live report", code: .unusable)
      }
      usleep(5_000)
    }
  }

  /// Tells the analysis that the directory holds this run from here on.
  func begin(_ traces: RunTraces) {
    self.traces = traces
    server.send("begin")
  }

  /// Flushes the recorded rows if a flush is due.
  func update() {
    guard MonotonicClock.now >= next else { return }
    // A write error recurs at the run's own next write, which ends the run.
    try? traces?.flush()
    next = MonotonicClock.now + Self.pause
  }

  /// Ends the page of a run that is over, once its readers have seen the end.
  ///
  /// On a terminal, serves until Ctrl-C; otherwise until a reader has loaded the page or the wait times out. After an
  /// interruption, waits only for connected readers.
  func end(isInterrupted: () -> Bool) {
    guard traces != nil else { return server.end() }
    if isInterrupted() {
      server.send("end 0")
      server.finish(within: Self.timeout)
      return
    }
    if isatty(STDERR_FILENO) == 1 {
      server.send("end")
      try? CommandOutcome(errors: ["The page stays at \(address) until Ctrl-C."]).deliver()
    } else {
      server.send("end \(Self.stay)")
    }
    while !isInterrupted(), server.output != nil {
      _ = server.takeLines()
      usleep(20_000)
    }
    server.finish(within: .seconds(1))
  }
}
