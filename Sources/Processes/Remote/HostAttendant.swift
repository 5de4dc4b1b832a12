import Foundation
import Glibc
import Raft
import RaftBase

/// Looks after a run's processes on a machine that its driver reaches over ssh.
///
/// Orders come on standard input, a line each, and each has one line as its answer. When the input ends, or nothing comes for
/// ``silence``, the driver or the way to it is gone: all processes of the run are killed then, and its directory is removed.
/// Every process stands in a directory of its own below that of the run, with its number in the file `pid`.
package final class HostAttendant {
  /// How long a driver may say nothing.
  static let silence = TimeSpan.seconds(30)
  /// How often a driver says that it is there.
  static let beat = TimeSpan.seconds(5)

  private let directory: String
  private var unread: [UInt8] = []
  /// Where other machines measure the way to this one.
  private var listener: Int32?

  /// Makes the run's directory, which must not be there yet.
  private init(_ directory: String) throws(SystemError) {
    self.directory = directory
    guard mkdir(directory, 0o700) == 0 else { throw SystemError(directory) }
  }

  /// Does what the driver says until it is gone, and then leaves nothing behind.
  package static func run(in directory: String) throws(SystemError) {
    for number in [SIGHUP, SIGPIPE, SIGINT] { signal(number, SIG_IGN) }
    sweep(beside: directory)
    let attendant = try HostAttendant(directory)
    defer { attendant.leave() }
    attendant.write("\(getpid())", to: "attendant")
    guard say("ready") else { return }
    while let order = attendant.nextOrder() {
      if order != "alive", !say(attendant.answer(to: order)) { return }
    }
  }

  private static func say(_ line: String) -> Bool {
    Descriptor.send(Array((line + "\n").utf8), over: STDOUT_FILENO)
  }

  private func nextOrder() -> String? {
    while true {
      if let end = unread.firstIndex(of: UInt8(ascii: "\n")) {
        defer { unread.removeFirst(end + 1) }
        return String(decoding: unread[..<end], as: UTF8.self)
      }
      var input = pollfd(fd: STDIN_FILENO, events: Int16(POLLIN), revents: 0)
      let found = poll(&input, 1, Int32(Self.silence.nanoseconds / 1_000_000))
      if found < 0, errno == EINTR { continue }
      guard found > 0 else { return nil }
      var chunk = [UInt8](repeating: 0, count: 1 << 16)
      let count = read(STDIN_FILENO, &chunk, chunk.count)
      guard count > 0 else { return nil }
      unread += chunk[..<count]
    }
  }

  // MARK: Orders

  private func answer(to order: String) -> String {
    let words = order.split(separator: " ").map(String.init)
    switch (words.first, words.count) {
    case ("clock", 1): return "clock \(MonotonicClock.now.nanoseconds)"
    case ("file", 3):
      guard let bytes = words[2] == "-" ? [] : Hexadecimal.bytes(words[2][...]) else { break }
      return write(bytes, to: words[1]) ? "done" : "failed \(words[1]): \(SystemError.reason())"
    case ("signal", 3):
      if let process = process(in: words[1]), let number = Int32(words[2]) { kill(process, number) }
      return "done"
    case ("end", 2): return end(words[1]) ? "done" : "failed \(words[1]): it does not end"
    case ("port", 2):
      do throws(SystemError) { return "port \(try FreePorts.choose(1, at: words[1])[0])" } catch {
        return "failed \(error)"
      }
    case ("listen", 2): return listen(at: words[1])
    case ("reach", 4):
      guard let port = UInt16(words[2]), let count = Int(words[3]) else { break }
      let times = TCPSocket.roundTrips(to: words[1], port: port, count: count)
      return "reach " + times.map { "\($0.nanoseconds)" }.joined(separator: " ")
    default: break
    }
    return "failed found the order \(words.first ?? ""), which nobody knows"
  }

  private func listen(at host: String) -> String {
    Descriptor.close(&listener)
    do throws(SystemError) {
      let (descriptor, port) = try FreePorts.take(at: host)
      listener = descriptor
      guard Glibc.listen(descriptor, 1_024) == 0 else { throw SystemError(host) }
      return "port \(port)"
    } catch {
      return "failed nobody can listen there: \(error)"
    }
  }

  @discardableResult
  private func write(_ bytes: [UInt8], to name: String) -> Bool {
    let path = URL(fileURLWithPath: directory + "/" + name)
    try? FileManager.default.createDirectory(at: path.deletingLastPathComponent(), withIntermediateDirectories: true)
    return FileManager.default.createFile(
      atPath: path.path, contents: Data(bytes), attributes: [.posixPermissions: 0o600])
  }

  @discardableResult
  private func write(_ text: String, to name: String) -> Bool { write(Array(text.utf8), to: name) }

  // MARK: Processes

  /// The number of the process that stands in a directory; nil when none does.
  private func process(in place: String) -> pid_t? { Self.process(in: "\(directory)/\(place)", called: "pid") }

  /// The process that a file names, if it still stands in the file's directory: numbers are given out again.
  private static func process(in directory: String, called name: String) -> pid_t? {
    guard let text = try? String(contentsOfFile: "\(directory)/\(name)", encoding: .utf8),
      let number = pid_t(text.trimmingCharacters(in: .whitespacesAndNewlines)), number > 1,
      let place = try? FileManager.default.destinationOfSymbolicLink(atPath: "/proc/\(number)/cwd"),
      place == URL(fileURLWithPath: directory).resolvingSymlinksInPath().path
    else { return nil }
    return number
  }

  /// Kills what stands in a directory, and waits until it is gone; false when it is not, after a time.
  private func end(_ place: String) -> Bool {
    let deadline = MonotonicClock.now + .seconds(10)
    while let process = process(in: place) {
      kill(process, SIGKILL)
      if MonotonicClock.now > deadline { return false }
      usleep(1_000)
    }
    return true
  }

  /// Ends all that the run has here.
  private func leave() {
    Descriptor.close(&listener)
    for place in (try? FileManager.default.contentsOfDirectory(atPath: directory)) ?? [] { _ = end(place) }
    try? FileManager.default.removeItem(atPath: directory)
  }

  /// Removes the directories of runs whose attendants are gone without having done it, after the machine lost power.
  private static func sweep(beside directory: String) {
    let parent = URL(fileURLWithPath: directory).deletingLastPathComponent().path
    for name in (try? FileManager.default.contentsOfDirectory(atPath: parent)) ?? [] where name.hasPrefix("run-") {
      var facts = stat()
      // One that has just been made may not say yet whose it is.
      guard stat("\(parent)/\(name)/attendant", &facts) == 0 || stat("\(parent)/\(name)", &facts) == 0,
        time(nil) - facts.st_mtim.tv_sec > 60,
        let text = try? String(contentsOfFile: "\(parent)/\(name)/attendant", encoding: .utf8),
        let number = pid_t(text), kill(number, 0) != 0, errno == ESRCH
      else { continue }
      try? FileManager.default.removeItem(atPath: "\(parent)/\(name)")
    }
  }
}
