import Foundation
import ProcessIntrinsics
import Raft
import RaftBase

/// The two ends that a driven process has of its driver: orders come on standard input, reports go to standard output.
///
/// The process ends when its driver does, however that ends: the system kills it with the thread that started it, and
/// it ends by itself when its standard input is closed.
package struct DriverPipe: Sendable {
  /// The orders, a line each.
  package let orders: AsyncStream<String>

  /// Begins to listen; to be made once in a process.
  package init() {
    _ = process_dies_with_parent()
    signal(SIGPIPE, SIG_IGN)
    let (stream, continuation) = AsyncStream.makeStream(of: String.self)
    orders = stream
    Thread.detachNewThread {
      while let line = readLine() { continuation.yield(line) }
      // The driver is gone: nobody wants what this process does.
      _exit(0)
    }
  }

  /// Standard output; a driver that is gone ends the process.
  private static let output = ReportPipe(descriptor: STDOUT_FILENO) { _exit(0) }

  /// Writes whole lines to the driver without waiting for it.
  static func write(_ lines: [UInt8]) { output.write(lines) }

  /// Waits until the driver can read all that was written; for a process that is about to exit.
  static func drain() { output.drain() }

  /// Tells the driver something of a node at once.
  package static func say(_ report: NodeReport) {
    var line = ReportLine()
    report.write(to: &line)
    write(line.bytes)
  }

  /// Tells the driver something of a load at once.
  package static func say(_ report: LoadReport) {
    var line = ReportLine()
    report.write(to: &line)
    write(line.bytes)
  }
}
