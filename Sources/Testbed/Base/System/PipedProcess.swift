import Glibc
import Raft

/// A child process with pipes to its standard input and output, usually for a line-based protocol.
///
/// It has its own process group, so Ctrl-C reaches only this process, which then shuts down the child and its
/// descendants gracefully.
package final class PipedProcess {
  /// Where a program's standard error goes.
  package enum Errors {
    /// Inherited from this process.
    case shared
    /// Appended to a file.
    case file(String)
    /// Sent to a pipe, like standard output.
    case pipe
  }

  /// The parent's ends of the child's standard input, output and error; nil once closed. Reads are non-blocking.
  package private(set) var input: Int32?
  package private(set) var output: Int32?
  package private(set) var errors: Int32?
  private let child: ChildProcess
  private var unread: [UInt8] = []
  private var chunk = [UInt8](repeating: 0, count: 1 << 16)
  private var ending: ProcessEnd?

  /// Twice the pipe's size.
  private static let mostBytesPerCall = 2 << 20
  /// `F_SETPIPE_SZ`, which Swift does not import.
  private static let setPipeSize: Int32 = 1_031

  /// Starts a program as ``ChildProcess`` does.
  package init(
    _ command: [String], errors destination: Errors, listener: Int32? = nil,
    usualSignals: [Int32]? = [SIGINT, SIGTERM, SIGPIPE]
  ) throws(SystemError) {
    var theirs: [Int32?] = [nil, nil, nil]
    var ours: [Int32?] = [nil, nil, nil]
    defer { for place in 0..<3 { Descriptor.close(&theirs[place]) } }
    do throws(SystemError) {
      let orders = try PipeEnds()
      (theirs[0], ours[0]) = (orders.read, orders.write)
      let reports = try PipeEnds()
      (theirs[1], ours[1]) = (reports.write, reports.read)
      switch destination {
      case .shared: break
      case .file(let path):
        let log = open(path, O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0o644)
        guard log >= 0 else { throw SystemError(path) }
        theirs[2] = log
      case .pipe:
        let errors = try PipeEnds()
        (theirs[2], ours[2]) = (errors.write, errors.read)
      }
      child = try ChildProcess(
        command, input: theirs[0], output: theirs[1], errors: theirs[2], listener: listener,
        usualSignals: usualSignals)
    } catch {
      for place in 0..<3 { Descriptor.close(&ours[place]) }
      throw error
    }
    (input, output, errors) = (ours[0], ours[1], ours[2])
    for case let descriptor? in [output, errors] { Descriptor.makeNonBlocking(descriptor) }
    if let output { _ = fcntl(output, Self.setPipeSize, 1 << 20) }
  }

  deinit { end() }

  // MARK: Lines

  /// Writes a line, blocking until the pipe accepts it. The line is dropped if the child has exited.
  package func send(_ line: String) {
    if let input { Descriptor.send(Array((line + "\n").utf8), over: input) }
  }

  /// Returns the complete lines received so far. Stops reading at ``mostBytesPerCall``, so that a fast writer cannot
  /// stall the caller.
  package func takeLines() -> [String] {
    let known = unread.count
    while unread.count - known < Self.mostBytesPerCall, let chunk = readOutput() { unread += chunk }
    var lines: [String] = []
    var start = 0
    unread.withUnsafeBytes { bytes in
      var searched = known
      while searched < bytes.count, let base = bytes.baseAddress,
        let lineFeed = memchr(base + searched, Int32(UInt8(ascii: "\n")), bytes.count - searched)
      {
        let end = UnsafeRawPointer(lineFeed) - base
        if end > start {
          lines.append(String(decoding: UnsafeRawBufferPointer(rebasing: bytes[start..<end]), as: UTF8.self))
        }
        start = end + 1
        searched = start
      }
    }
    unread.removeFirst(start)
    return lines
  }

  /// Reads up to one buffer of output; nil if none is available.
  private func readOutput() -> ArraySlice<UInt8>? {
    guard let output else { return nil }
    switch chunk.withUnsafeMutableBytes({ Descriptor.read(output, into: $0) }) {
    case .bytes(let count): return chunk[..<count]
    case .wouldWait: return nil
    case .closed:
      Descriptor.close(&self.output)
      return nil
    }
  }

  // MARK: Lifecycle

  /// Closes the child's standard input, so that it reads EOF.
  package func closeInput() { Descriptor.close(&input) }

  /// Closes this end of the child's standard error, after EOF.
  package func closeErrors() { Descriptor.close(&errors) }

  /// The child's process ID, which is also that of its process group.
  package var processID: Int32 { child.number }

  /// Sends a signal, unless the child has already been reaped.
  package func signal(_ number: Int32, toGroup: Bool = false) {
    if ending == nil { kill(toGroup ? -child.number : child.number, number) }
  }

  /// Immediately kills the child, if it is still running, and its process group.
  package func end() { finish(within: .zero) }

  /// Closes the child's standard input, waits up to `span` (nil: indefinitely) for it to exit, then kills its process
  /// group. Returns the exit status.
  @discardableResult
  package func finish(within span: TimeSpan?) -> ProcessEnd {
    if let ending { return ending }
    closeInput()
    let deadline = span.map { MonotonicClock.now + $0 } ?? .distantFuture
    while MonotonicClock.now < deadline, !child.hasEnded {
      // Drain the output, so that the child does not block on a full pipe.
      if readOutput() == nil { usleep(1_000) }
    }
    // Kill before reaping: until then its pid, which is also its process group ID, cannot be reused.
    kill(-child.number, SIGKILL)
    let found = child.wait()
    ending = found
    Descriptor.close(&output)
    closeErrors()
    return found
  }
}
