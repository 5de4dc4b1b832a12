import Foundation
import Raft
import RaftBase

/// Writes a driven process's reports to its driver without blocking the event loop that is being measured.
///
/// Bytes go straight into the pipe while it has space, so that they survive SIGKILL. The rest waits in a backlog, which a thread
/// writes. No report may be lost, so a full backlog does block the caller; a `stalled` line then tells the driver for how long.
final class ReportPipe: @unchecked Sendable {
  private let descriptor: Int32
  private let isSocket: Bool
  private let backlogLimit: Int
  private let onClosed: @Sendable () -> Void
  /// Guards the properties below.
  private let condition = NSCondition()
  private var backlog: [UInt8] = []
  /// Whether the thread exists; it ends when the backlog is written.
  private var isFlushing = false
  private var blockedWriters = 0

  /// Takes ownership of a pipe or socket. `onClosed` is called, on any thread, when the reader is gone.
  init(descriptor: Int32, backlogLimit: Int = 32 << 20, onClosed: @escaping @Sendable () -> Void) {
    self.descriptor = descriptor
    self.backlogLimit = backlogLimit
    self.onClosed = onClosed
    var status = stat()
    let kind = fstat(descriptor, &status) == 0 ? status.st_mode & S_IFMT : 0
    // A socket or a terminal may also be standard input, which must keep blocking.
    isSocket = kind == S_IFSOCK
    if kind == S_IFIFO { Descriptor.makeNonBlocking(descriptor) }
  }

  /// Whether a caller waits for space in the backlog.
  var isStalled: Bool { condition.withLock { blockedWriters > 0 } }

  /// Writes whole lines.
  func write(_ lines: [UInt8]) {
    condition.lock()
    defer { condition.unlock() }
    if backlog.count >= backlogLimit { waitForSpace() }
    let written = isFlushing ? 0 : writeAvailable(lines[...])
    guard written < lines.count else { return }
    backlog.append(contentsOf: lines[written...])
    startFlushing()
  }

  /// Waits until all lines are in the pipe; for a process that is about to exit.
  func drain() {
    condition.lock()
    defer { condition.unlock() }
    while isFlushing { condition.wait() }
  }

  private func waitForSpace() {
    let start = MonotonicClock.now
    blockedWriters += 1
    while backlog.count >= backlogLimit { condition.wait() }
    blockedWriters -= 1
    var line = ReportLine()
    NodeReport.stalled(MonotonicClock.now - start).write(to: &line)
    backlog += line.bytes
    startFlushing()
  }

  private func startFlushing() {
    guard !isFlushing else { return }
    isFlushing = true
    Thread.detachNewThread { self.flushBacklog() }
  }

  private func flushBacklog() {
    var batch: [UInt8] = []
    while takeBacklog(into: &batch) {
      var rest = batch[...]
      while !rest.isEmpty {
        var request = pollfd(fd: descriptor, events: Int16(POLLOUT), revents: 0)
        poll(&request, 1, -1)
        rest = rest.dropFirst(writeAvailable(rest))
      }
    }
  }

  private func takeBacklog(into batch: inout [UInt8]) -> Bool {
    condition.lock()
    defer { condition.unlock() }
    batch.removeAll(keepingCapacity: true)
    swap(&batch, &backlog)
    isFlushing = !batch.isEmpty
    condition.broadcast()
    return isFlushing
  }

  /// Writes as much as possible without blocking, and returns the count. If the reader is gone, all bytes count as
  /// written.
  private func writeAvailable(_ bytes: ArraySlice<UInt8>) -> Int {
    let count = bytes.withUnsafeBytes {
      isSocket
        ? send(descriptor, $0.baseAddress, $0.count, Int32(MSG_DONTWAIT))
        : Glibc.write(descriptor, $0.baseAddress, $0.count)
    }
    if count >= 0 { return count }
    if errno == EAGAIN || errno == EINTR { return 0 }
    onClosed()
    return bytes.count
  }
}
