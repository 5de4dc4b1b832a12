import Glibc
import ProcessIntrinsics

/// The two ends of a close-on-exec pipe.
package struct PipeEnds {
  /// The read end.
  package let read: Int32
  /// The write end.
  package let write: Int32

  /// Opens a pipe.
  package init() throws(SystemError) {
    var ends: [Int32] = [-1, -1]
    guard pipe_make(&ends) == 0 else { throw SystemError("cannot create a pipe") }
    read = Descriptor.aboveStandard(ends[0])
    write = Descriptor.aboveStandard(ends[1])
  }
}

/// System calls on pipes.
extension Descriptor {
  /// The same open file under a number above 2, so that setting up a child's standard streams cannot overwrite it.
  static func aboveStandard(_ descriptor: Int32) -> Int32 {
    guard descriptor >= 0, descriptor <= 2 else { return descriptor }
    let copy = fcntl(descriptor, F_DUPFD_CLOEXEC, 3)
    Glibc.close(descriptor)
    return copy
  }

  /// Makes the descriptor non-blocking.
  package static func makeNonBlocking(_ descriptor: Int32) {
    let flags = fcntl(descriptor, F_GETFL)
    if flags >= 0 { _ = fcntl(descriptor, F_SETFL, flags | O_NONBLOCK) }
  }

  /// Closes an open file, if there is one, and forgets it.
  package static func close(_ descriptor: inout Int32?) {
    if let open = descriptor { Glibc.close(open) }
    descriptor = nil
  }

  /// The result of a read or a write.
  package enum Progress: Hashable, Sendable {
    /// This many bytes were transferred.
    case bytes(Int)
    /// The call would block.
    case wouldWait
    /// The other end is closed, or the descriptor has failed.
    case closed
  }

  /// Reads the available bytes, up to the size of the buffer.
  package static func read(_ descriptor: Int32, into buffer: UnsafeMutableRawBufferPointer) -> Progress {
    do throws(SystemError) {
      let count = try readSome(descriptor, into: buffer)
      return count > 0 ? .bytes(count) : .closed
    } catch {
      return error.code == EAGAIN || error.code == EWOULDBLOCK ? .wouldWait : .closed
    }
  }

  /// Writes all the bytes to a pipe, as ``write(_:_:)`` does, and waits until it accepts them; false if the reader is
  /// gone.
  @discardableResult
  package static func send(_ bytes: [UInt8], over descriptor: Int32) -> Bool {
    var sent = 0
    while sent < bytes.count {
      guard case .bytes(let count) = bytes[sent...].withUnsafeBytes({ write(descriptor, $0) }) else { return false }
      sent += count
    }
    return true
  }

  /// Writes what the pipe accepts now. If the reader is gone, the result is `closed` and no SIGPIPE is delivered.
  package static func write(_ descriptor: Int32, _ bytes: UnsafeRawBufferPointer) -> Progress {
    // SIGPIPE goes to the writing thread, so it is blocked here, and consumed if this write raised it. The process-wide
    // disposition is left to the application.
    var brokenPipe = sigset_t()
    sigemptyset(&brokenPipe)
    sigaddset(&brokenPipe, SIGPIPE)
    let wasPending = isPending(SIGPIPE)
    var before = sigset_t()
    pthread_sigmask(SIG_BLOCK, &brokenPipe, &before)
    defer { pthread_sigmask(SIG_SETMASK, &before, nil) }
    while true {
      let count = Glibc.write(descriptor, bytes.baseAddress, bytes.count)
      if count >= 0 { return .bytes(count) }
      if errno == EINTR { continue }
      if errno == EAGAIN || errno == EWOULDBLOCK { return .wouldWait }
      if errno == EPIPE, !wasPending, isPending(SIGPIPE) {
        var number: Int32 = 0
        sigwait(&brokenPipe, &number)
      }
      return .closed
    }
  }

  private static func isPending(_ number: Int32) -> Bool {
    var pending = sigset_t()
    sigemptyset(&pending)
    sigpending(&pending)
    return sigismember(&pending, number) == 1
  }
}
