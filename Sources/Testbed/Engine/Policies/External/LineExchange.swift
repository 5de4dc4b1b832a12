import Glibc
import Raft
import RaftBase

/// A line-based request-reply protocol with a child process, with a timeout per request.
///
/// A late reply is discarded on arrival, so that it is not mistaken for the reply to a later observation. Unsolicited
/// output before an observation is discarded too.
final class LineExchange {
  /// How many trailing bytes of standard error are kept.
  static let mostLastWords = 2_048
  /// How long a command that has closed its output may take to exit.
  static let grace = TimeSpan.milliseconds(200)

  private let child: PipedProcess
  private let longestLine: Int
  private let errorSink: (ArraySlice<UInt8>) -> Void
  private var outgoing: [UInt8] = []
  private var incoming: [UInt8] = []
  private var lastWords: [UInt8] = []
  /// The number of outstanding replies.
  private var owed = 0

  /// Starts the command. Replies are limited to `longestLine` bytes.
  init(_ command: [String], longestLine: Int, errorSink: @escaping (ArraySlice<UInt8>) -> Void) throws(PolicyFault) {
    self.longestLine = longestLine
    self.errorSink = errorSink
    guard let name = command.first, !name.isEmpty else { throw .notStarted("the command is empty; expected a name") }
    do throws(SystemError) {
      child = try PipedProcess(command, errors: .pipe, usualSignals: [SIGPIPE])
    } catch {
      guard [ENOENT, EACCES, ENOEXEC].contains(error.code), name.hasSuffix(".py"), access(name, R_OK) == 0 else {
        throw .notStarted("\(error)")
      }
      throw .notStarted("\(name) cannot be executed; name its interpreter, as in \"python3 \(name)\"")
    }
    if let input = child.input { Descriptor.makeNonBlocking(input) }
  }

  /// Ends the command, and reads what it prints to standard error as it exits.
  @discardableResult
  func end() -> ProcessEnd {
    child.closeInput()
    let deadline = ContinuousClock.now + .nanoseconds(Self.grace.nanoseconds)
    while let errors = child.errors, ContinuousClock.now < deadline {
      var polled = pollfd(fd: errors, events: Int16(POLLIN), revents: 0)
      _ = poll(&polled, 1, 10)
      readErrors()
    }
    return child.finish(within: Self.grace)
  }

  /// Sends nothing, and throws if the command exits within this time.
  func requireRunning(milliseconds: Int) throws(PolicyFault) {
    let deadline = ContinuousClock.now + .milliseconds(milliseconds)
    while ContinuousClock.now < deadline {
      wait(milliseconds: 10)
      readErrors()
      if !readOutput() { throw endOfChild() }
      incoming.removeAll()
    }
  }

  /// Sends a line and waits for the reply.
  func ask(_ line: [UInt8], milliseconds: Int) throws(PolicyFault) -> [UInt8] {
    let clock = ContinuousClock()
    let deadline = clock.now + .milliseconds(milliseconds)
    if owed == 0 {
      // Discard all unsolicited output. The deadline ends the loop if the command never stops writing.
      repeat {
        incoming.removeAll()
        if !readOutput() { throw endOfChild() }
      } while !incoming.isEmpty && clock.now < deadline
      incoming.removeAll()
    }
    outgoing += line
    outgoing.append(UInt8(ascii: "\n"))
    owed += 1
    while true {
      send()
      let isOpen = readOutput()
      readErrors()
      if let answer = try nextAnswer() { return answer }
      if !isOpen { throw endOfChild() }
      let left = clock.now.duration(to: deadline)
      guard left > .zero else { throw .timedOut(milliseconds: milliseconds) }
      wait(milliseconds: Int(left / .milliseconds(1)) + 1)
    }
  }

  /// The reply to the last request, if it has arrived. Late replies to earlier requests are dropped.
  private func nextAnswer() throws(PolicyFault) -> [UInt8]? {
    while let end = incoming.firstIndex(of: UInt8(ascii: "\n")) {
      let line = Array(incoming[..<end])
      incoming.removeFirst(end + 1)
      owed -= 1
      guard owed == 0 else { continue }
      if line.count > longestLine { throw .answerTooLong(limit: longestLine) }
      return line
    }
    guard incoming.count > longestLine else { return nil }
    incoming.removeAll()
    // The newline is still outstanding, so the rest of this line will be dropped as a late reply.
    if owed == 1 { throw .answerTooLong(limit: longestLine) }
    return nil
  }

  private func send() {
    while !outgoing.isEmpty, let input = child.input {
      switch outgoing.withUnsafeBytes({ Descriptor.write(input, $0) }) {
      case .bytes(let count): outgoing.removeFirst(count)
      case .wouldWait: return
      case .closed: child.closeInput()
      }
    }
  }

  /// Reads the command's available output; returns false at EOF.
  private func readOutput() -> Bool {
    guard let output = child.output else { return false }
    var buffer = [UInt8](repeating: 0, count: 16 << 10)
    // Bounded, so that the timeout is checked even if the command never stops writing.
    for _ in 0..<16 {
      switch buffer.withUnsafeMutableBytes({ Descriptor.read(output, into: $0) }) {
      case .bytes(let count): incoming += buffer[..<count]
      case .wouldWait: return true
      case .closed: return false
      }
    }
    return true
  }

  private func readErrors() {
    guard let errors = child.errors else { return }
    var buffer = [UInt8](repeating: 0, count: 4 << 10)
    for _ in 0..<16 {
      switch buffer.withUnsafeMutableBytes({ Descriptor.read(errors, into: $0) }) {
      case .bytes(let count):
        errorSink(buffer[..<count])
        lastWords += buffer[..<count]
        if lastWords.count > Self.mostLastWords { lastWords.removeFirst(lastWords.count - Self.mostLastWords) }
      case .wouldWait: return
      case .closed:
        child.closeErrors()
        return
      }
    }
  }

  private func endOfChild() -> PolicyFault {
    let end = end()
    let words = String(decoding: lastWords, as: UTF8.self).split(whereSeparator: \.isNewline).last ?? ""
    return .ended(end, lastWords: String(words.suffix(200)))
  }

  /// Waits until a pipe is ready, or until the timeout.
  private func wait(milliseconds: Int) {
    var polled: [pollfd] = []
    if let output = child.output { polled.append(pollfd(fd: output, events: Int16(POLLIN), revents: 0)) }
    if let errors = child.errors { polled.append(pollfd(fd: errors, events: Int16(POLLIN), revents: 0)) }
    if let input = child.input, !outgoing.isEmpty {
      polled.append(pollfd(fd: input, events: Int16(POLLOUT), revents: 0))
    }
    _ = poll(&polled, nfds_t(polled.count), Int32(clamping: max(1, milliseconds)))
  }
}
