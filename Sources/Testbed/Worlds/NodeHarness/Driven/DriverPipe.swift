import Foundation
import ProcessIntrinsics
import Raft
import RaftBase

/// A driven process's pipes to its driver: commands arrive on standard input, and reports go to standard output.
///
/// The process exits with its driver, however that ends: the kernel kills it when the thread that started it exits, and
/// it exits by itself when its standard input is closed.
package struct DriverPipe: Sendable {
  /// The control commands, one per line.
  package let orders: AsyncStream<String>

  /// Starts reading; create only one per process.
  package init() {
    _ = process_dies_with_parent()
    signal(SIGPIPE, SIG_IGN)
    let (stream, continuation) = AsyncStream.makeStream(of: String.self)
    orders = stream
    HostDelay.startProbe()
    Thread.detachNewThread {
      while let line = readLine() { continuation.yield(line) }
      // The driver is gone, so this process's work is no longer needed.
      _exit(0)
    }
  }

  /// Standard output; the process exits if the driver has closed it.
  private static let output = ReportPipe(descriptor: STDOUT_FILENO) { _exit(0) }

  /// Writes whole lines to the driver without waiting for it.
  static func write(_ lines: [UInt8]) { output.write(lines) }

  /// Waits until the driver can read all that was written; for a process that is about to exit.
  static func drain() { output.drain() }

  /// Sends a node's report immediately.
  package static func say(_ report: NodeReport) {
    var line = ReportLine()
    report.write(to: &line)
    write(line.bytes)
  }

  /// Sends a load process's report immediately.
  package static func say(_ report: LoadReport) {
    var line = ReportLine()
    report.write(to: &line)
    write(line.bytes)
  }
}
